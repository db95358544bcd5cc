package io.quorate.adapters.mysql.binlog;

import java.util.Optional;

/**
 * One logged change of one row.
 *
 * @param before empty for an insert
 * @param after empty for a delete
 */
public record RowChange(TableMap table, Optional<RowImage> before, Optional<RowImage> after) {}
