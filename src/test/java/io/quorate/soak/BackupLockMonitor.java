package io.quorate.soak;

import io.quorate.model.gtid.GtidSet;
import io.quorate.sandbox.SandboxException;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.TopologyCheck;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Releases the backup lock of a round. The lock is normally held until this monitor is closed, so a failover that waits
 * for it times out. The lock is released early only if every safe failover needs the locked replica's transactions or
 * semi-sync acknowledgements.
 */
final class BackupLockMonitor implements AutoCloseable {

    private static final int CHECK_INTERVAL_SECONDS = 3;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final SoakEnvironment environment;
    private final RoundSetup setup;
    private final int acknowledgements;
    private volatile boolean wasReleasedEarly;

    BackupLockMonitor(SoakEnvironment environment, RoundSetup setup, int acknowledgements) {
        this.environment = environment;
        this.setup = setup;
        this.acknowledgements = acknowledgements;
        setup.lockedReplica().ifPresent(locked -> {
            var unused = timer.scheduleWithFixedDelay(
                    () -> releaseIfNeeded(locked), CHECK_INTERVAL_SECONDS, CHECK_INTERVAL_SECONDS, TimeUnit.SECONDS);
        });
    }

    private void releaseIfNeeded(SandboxServer locked) {
        List<SandboxServer> reachable = environment.reachable();
        if (!reachable.contains(locked) || reachable.contains(environment.primary())) {
            return;
        }
        List<SandboxServer> unlockedCandidates = reachable.stream()
                .filter(server -> server != locked && setup.isPromotable(server))
                .toList();
        try {
            // Read the locked replica first, so that a transaction that arrives between the two reads does not seem
            // exclusive to it.
            GtidSet receivedByLocked =
                    TopologyCheck.of(List.of(locked)).received().subtract(setup.foreignTransactions());
            if (unlockedCandidates.size() - 1 < acknowledgements
                    || !TopologyCheck.of(unlockedCandidates).received().contains(receivedByLocked)) {
                wasReleasedEarly = true;
                setup.endBackup();
            }
        } catch (SandboxException serverFailed) {
            // The next check skips the failed server.
        }
    }

    /**
     * Whether the server's lock was released early. If so, it could be promoted although the readiness report did
     * not list it as a successor.
     */
    boolean wasUnlockedEarly(SandboxServer server) {
        return wasReleasedEarly && setup.lockedReplica().equals(Optional.of(server));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        setup.endBackup();
    }
}
