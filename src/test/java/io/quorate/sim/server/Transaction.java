package io.quorate.sim.server;

import org.jspecify.annotations.Nullable;

/**
 * A logged transaction.
 *
 * @param write null if the transaction changes no row
 * @param loggedAt when the original server logged it
 * @param isInjected whether it is an empty transaction under a given GTID, whose events carry another server's ID than that GTID
 */
record Transaction(TransactionId id, @Nullable Write write, long loggedAt, boolean isInjected) {

    Transaction(TransactionId id, @Nullable Write write, long loggedAt) {
        this(id, write, loggedAt, /* isInjected= */ false);
    }
}
