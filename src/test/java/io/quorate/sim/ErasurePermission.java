package io.quorate.sim;

import io.quorate.sim.server.Erasure;
import io.quorate.sim.server.SimServer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * What an operator or a policy has allowed. The simulation keeps this apart from the product's own record.
 *
 * @param server the server itself, and not its address
 * @param allowsRows whether the server may hold data
 * @param earlierWriteCount the number of writes in the whole simulation before this permission
 * @param discardedWrites the IDs of the writes whose loss has been accepted; for a rewind, those whose undo has been
 *     confirmed
 * @param isRequestOpen false once only the record of a copy can keep the permission alive
 */
record ErasurePermission(
        SimServer server,
        ErasureCoverage command,
        boolean allowsRows,
        int earlierWriteCount,
        Predicate<Long> discardedWrites,
        BooleanSupplier isRequestOpen) {

    boolean isAutomatic() {
        return command == ErasureCoverage.AUTOMATIC_REWIND || command == ErasureCoverage.AUTOMATIC_REBUILD;
    }

    boolean isForRewind() {
        return command == ErasureCoverage.REJOIN_BY_REWIND || command == ErasureCoverage.AUTOMATIC_REWIND;
    }

    boolean covers(Erasure erasure) {
        return server == erasure.server()
                && command != ErasureCoverage.REJOIN_BY_REWIND
                && erasure.donor().isEmpty() == (command == ErasureCoverage.BINARY_LOG_RESET);
    }
}
