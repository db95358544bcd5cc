package io.quorate.analysis;

import io.quorate.model.Instance;
import io.quorate.model.health.SemiSyncVerdict;

/** Recognises a replica whose applier waits for semi-sync acknowledgements, or will wait at its next transaction. */
public final class SemiSyncWait {

    private SemiSyncWait() {}

    /**
     * Whether the server is a replica that writes applied transactions to its binary log, has source-side semi-sync
     * enabled, and has too few semi-sync replicas of its own to acknowledge those transactions.
     */
    public static boolean blocksApplier(Instance server) {
        return !SemiSyncVerdict.of(server).canCommit()
                && server.upstream().isPresent()
                && server.group().isEmpty()
                && server.binaryLog().isEnabled()
                && server.binaryLog().logsReplicaUpdates();
    }
}
