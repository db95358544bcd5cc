package io.quorate.story;

import io.quorate.model.gtid.GtidSet;
import io.quorate.sandbox.RollCall;
import io.quorate.sandbox.SandboxException;
import io.quorate.sandbox.SandboxServer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Ends the backup of a round. The lock is held until this is closed, so a failover that waits for it times out. It ends
 * sooner only where no safe failover can do without the locked replica: for its transactions, or its acknowledgements.
 */
final class BackupWatch implements AutoCloseable {

    private static final int EVERY_SECONDS = 3;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Scene scene;
    private final RoundSetup setup;
    private final int acknowledgements;
    private volatile boolean hasEndedEarly;

    BackupWatch(Scene scene, RoundSetup setup, int acknowledgements) {
        this.scene = scene;
        this.setup = setup;
        this.acknowledgements = acknowledgements;
        setup.locked().ifPresent(locked -> {
            var unused = timer.scheduleWithFixedDelay(
                    () -> endIfNeeded(locked), EVERY_SECONDS, EVERY_SECONDS, TimeUnit.SECONDS);
        });
    }

    private void endIfNeeded(SandboxServer locked) {
        List<SandboxServer> reachable = scene.reachable();
        if (!reachable.contains(locked) || reachable.contains(scene.primary())) {
            return;
        }
        List<SandboxServer> free = reachable.stream()
                .filter(server -> server != locked && setup.isPromotable(server))
                .toList();
        try {
            // Read first: a transaction that arrives between the two reads must not look exclusive to it.
            GtidSet held = RollCall.of(List.of(locked)).received().subtract(setup.foreign());
            if (free.size() - 1 < acknowledgements
                    || !RollCall.of(free).received().contains(held)) {
                hasEndedEarly = true;
                setup.endBackup();
            }
        } catch (SandboxException struckMeanwhile) {
            // The next run leaves that server out.
        }
    }

    /** Whether the server lost the lock that readiness saw, and so became a candidate. */
    boolean unlocked(SandboxServer server) {
        return hasEndedEarly && setup.locked().equals(Optional.of(server));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        setup.endBackup();
    }
}
