package io.quorate.app.soak;

import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.TopologyCheck;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Decides when to release the backup lock that a soak test round holds on a replica. The lock is normally held until
 * this monitor is closed, so the round times out if the failover waits for the lock. The lock is released early only if
 * a safe failover needs the locked replica's transactions or semi-sync acknowledgements.
 */
final class BackupLockMonitor implements AutoCloseable {

    private static final int CHECK_INTERVAL_SECONDS = 3;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final SoakEnvironment environment;
    private final RoundSetup setup;
    private final int requiredAcknowledgements;
    private volatile boolean wasReleasedEarly;

    BackupLockMonitor(SoakEnvironment environment, RoundSetup setup, int requiredAcknowledgements) {
        this.environment = environment;
        this.setup = setup;
        this.requiredAcknowledgements = requiredAcknowledgements;
        setup.lockedReplica().ifPresent(lockedReplica -> {
            var _ = timer.scheduleWithFixedDelay(
                    () -> releaseIfNeeded(lockedReplica),
                    CHECK_INTERVAL_SECONDS,
                    CHECK_INTERVAL_SECONDS,
                    TimeUnit.SECONDS);
        });
    }

    private void releaseIfNeeded(SandboxServer lockedReplica) {
        List<SandboxServer> reachableServers = environment.reachableServers();
        if (!reachableServers.contains(lockedReplica) || reachableServers.contains(environment.primary())) {
            return;
        }
        List<SandboxServer> unlockedCandidates = reachableServers.stream()
                .filter(server -> !server.equals(lockedReplica) && setup.isPromotable(server))
                .toList();
        try {
            // Read the locked replica first, so that a transaction that arrives between the two reads does not seem
            // exclusive to it.
            GtidSet receivedByLockedReplica =
                    TopologyCheck.of(List.of(lockedReplica)).received().subtract(setup.errantAndSecondSourceGtids());
            if (unlockedCandidates.size() - 1 < requiredAcknowledgements
                    || !TopologyCheck.of(unlockedCandidates).received().contains(receivedByLockedReplica)) {
                wasReleasedEarly = true;
                setup.endBackup();
            }
        } catch (SandboxException serverFailure) {
            // The next check skips the failed server.
        }
    }

    /**
     * Whether the server's lock was released early. Such a server may have been promoted although the readiness
     * report did not list it as a successor.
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
