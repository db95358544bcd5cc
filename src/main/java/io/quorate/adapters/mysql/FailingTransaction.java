package io.quorate.adapters.mysql;

import io.quorate.model.gtid.Gtid;
import java.util.Optional;

/**
 * The transaction that stopped a channel's SQL thread, as the server reports it.
 *
 * @param gtid empty for an anonymous transaction, on MariaDB, and if the server does not report it
 * @param errorNumber the server's error number
 * @param message the server's error message
 */
public record FailingTransaction(Optional<Gtid> gtid, int errorNumber, String message) {}
