package io.quorate.analysis;

import io.quorate.model.Instance;
import io.quorate.model.SemiSync;
import java.time.Duration;

/** Recognises a replica whose applier waits for semi-sync acknowledgements, or will wait at its next transaction. */
public final class SemiSyncWait {

    /**
     * The default of {@code rpl_semi_sync_source_timeout}. Many installations enable both the source and the replica
     * side of semi-sync on every server. Such a setup is harmless if the timeout is at most this value: the applier
     * waits once, and the server then falls back to asynchronous replication.
     */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private SemiSyncWait() {}

    /**
     * Whether the server is a replica that writes applied transactions to its binary log, has source-side semi-sync
     * enabled, and has too few semi-sync replicas of its own to acknowledge those transactions.
     */
    public static boolean blocksApplier(Instance server) {
        SemiSync semiSync = server.semiSync();
        return semiSync.hasTooFewReplicas()
                && (semiSync.waitsWithoutReplicas() || semiSync.waitingCommits() > 0)
                && semiSync.sourceTimeout().compareTo(DEFAULT_TIMEOUT) > 0
                && server.upstream().isPresent()
                && server.group().isEmpty()
                && server.binaryLog().isEnabled()
                && server.binaryLog().logsReplicaUpdates();
    }
}
