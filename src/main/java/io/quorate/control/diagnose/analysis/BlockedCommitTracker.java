package io.quorate.control.diagnose.analysis;

import io.quorate.model.CommitStall;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks how long a server has completed no commit while its commits wait, for semi-sync acknowledgements or in a
 * {@link CommitStall}.
 * Immutable. The time restarts when a commit completes, and a server is forgotten when its commits stop waiting.
 *
 * <p>The wait is measured up to the latest successful probe, not up to the current time. Otherwise an unreachable
 * server would eventually be diagnosed as blocked by semi-sync.
 */
public final class BlockedCommitTracker {

    public static final BlockedCommitTracker NONE = new BlockedCommitTracker(Map.of());

    private final Map<InstanceKey, CommitWait> waits;

    private record CommitWait(Instance server, Instant since) {}

    private BlockedCommitTracker(Map<InstanceKey, CommitWait> waits) {
        this.waits = waits;
    }

    /** Adds the topology's observations. Returns this instance if nothing has changed. */
    public BlockedCommitTracker updatedWith(Topology topology) {
        Map<InstanceKey, CommitWait> updatedWaits = null;
        for (Member member : topology.members()) {
            Optional<CommitWait> current = currentWait(member);
            if (current.isPresent()) {
                updatedWaits = updatedWaits == null ? new HashMap<>() : updatedWaits;
                updatedWaits.put(member.key(), current.get());
            }
        }
        if (updatedWaits == null) {
            return waits.isEmpty() ? this : NONE;
        }
        return updatedWaits.equals(waits) ? this : new BlockedCommitTracker(updatedWaits);
    }

    private Optional<CommitWait> currentWait(Member member) {
        if (member.instance().isEmpty()
                || member.observation().lastSeen().isEmpty()
                || !(waitsForSemiSync(member.instance().get())
                        || stallOf(member.instance().get()).isPresent())) {
            return Optional.empty();
        }
        Instance server = member.instance().get();
        CommitWait previousWait = waits.get(member.key());
        if (previousWait != null
                && isStillWaiting(server, previousWait.server())
                && hasSameCause(server, previousWait.server())) {
            return Optional.of(previousWait);
        }
        return member.observation().lastSeen().map(since -> new CommitWait(server, since));
    }

    /** Without enough replicas no commit completes, even if the position grows, which on MariaDB includes waiting commits. */
    private static boolean isStillWaiting(Instance server, Instance earlier) {
        return server.hasNoCommitSince(earlier)
                || (waitsWithoutReplicas(server) && waitsWithoutReplicas(earlier))
                || (affectsOnlySomeWrites(server) && stallOf(server).equals(stallOf(earlier)));
    }

    /** The update of a heartbeat row still commits then, and is no sign of health. */
    private static boolean affectsOnlySomeWrites(Instance server) {
        return stallOf(server)
                .filter(stall -> stall == CommitStall.TABLES_FULL || stall == CommitStall.LOCK)
                .isPresent();
    }

    private static boolean waitsWithoutReplicas(Instance server) {
        return server.semiSync().hasTooFewReplicas() && server.semiSync().waitingCommits() > 0;
    }

    private static boolean hasSameCause(Instance server, Instance earlier) {
        return waitsForSemiSync(server) == waitsForSemiSync(earlier)
                && hasStorageFault(server) == hasStorageFault(earlier);
    }

    private static boolean waitsForSemiSync(Instance server) {
        return server.semiSync().isBlockingCommits();
    }

    private static boolean hasStorageFault(Instance server) {
        return stallOf(server).filter(CommitStall::isStorageFault).isPresent();
    }

    /** Without a binary log, probes cannot tell whether commits complete. An insert that fails does not wait. */
    static Optional<CommitStall> stallOf(Instance server) {
        return server.impairments()
                .commitStall()
                .filter(stall -> stall != CommitStall.INSERTS_FAIL)
                .filter(stall -> server.binaryLog().isEnabled() && !server.isReadOnly() && !waitsForSemiSync(server));
    }

    /** Whether probes have shown commits that wait for semi-sync without progress for longer than the given duration. */
    public boolean isBlockedLongerThan(Member member, Duration duration) {
        return member.instance().filter(BlockedCommitTracker::waitsForSemiSync).isPresent()
                && waitDuration(member).compareTo(duration) > 0;
    }

    /** For how long probes have shown waiting commits without progress; zero if they show none. */
    Duration waitDuration(Member member) {
        CommitWait current = waits.get(member.key());
        return current == null
                        || member.instance()
                                .filter(server -> isStillWaiting(server, current.server()))
                                .isEmpty()
                ? Duration.ZERO
                : Duration.between(
                        current.since(), member.observation().lastSeen().orElse(current.since()));
    }
}
