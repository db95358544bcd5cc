package io.quorate.adapters.mysql.binlog;

import java.util.Optional;

/**
 * One logged change of one row.
 *
 * @param before empty for an insert
 * @param after empty for a delete
 * @param logsCascades whether the log also has the rows that foreign keys have changed, as it can from MySQL 9.6 on
 */
public record RowChange(TableMap table, Optional<RowImage> before, Optional<RowImage> after, boolean logsCascades) {}
