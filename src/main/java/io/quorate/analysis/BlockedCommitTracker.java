package io.quorate.analysis;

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
 * Tracks how long a server has completed no commit while its commits wait for semi-sync acknowledgements.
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
                || !member.instance().get().semiSync().isBlockingCommits()) {
            return Optional.empty();
        }
        Instance server = member.instance().get();
        CommitWait previousWait = waits.get(member.key());
        if (previousWait != null && server.hasNoCommitSince(previousWait.server())) {
            return Optional.of(previousWait);
        }
        return member.observation().lastSeen().map(since -> new CommitWait(server, since));
    }

    /** Whether probes have shown waiting commits without progress for longer than the given duration. */
    public boolean isBlockedLongerThan(Member member, Duration duration) {
        CommitWait current = waits.get(member.key());
        Optional<Instant> lastSeen = member.observation().lastSeen();
        return current != null
                && lastSeen.isPresent()
                && member.instance()
                        .filter(server -> server.hasNoCommitSince(current.server()))
                        .isPresent()
                && current.since().plus(duration).isBefore(lastSeen.get());
    }
}
