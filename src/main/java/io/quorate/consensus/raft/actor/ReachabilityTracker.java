package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/**
 * Reports once when a member becomes unreachable and once when it is reachable again, so that reconnection attempts
 * need not be logged. Informational only; Raft does not depend on it. Not thread-safe.
 */
final class ReachabilityTracker {

    /** Three times the interval at which members send hello messages to each other. */
    static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(15);

    /**
     * A member became unreachable or reachable again.
     *
     * @param timeWithoutMessages the time without any message from the member
     */
    record ReachabilityChange(NodeId node, boolean isUnreachable, Duration timeWithoutMessages) {}

    private final Map<NodeId, Long> memberSince = new HashMap<>();
    private final Map<NodeId, Long> unreachableSince = new HashMap<>();

    /**
     * Returns the changes since the previous call.
     *
     * @param lastMessageTime the time of a member's last message; empty if there was none since this node started
     */
    List<ReachabilityChange> check(Set<NodeId> members, Function<NodeId, OptionalLong> lastMessageTime, long nowNanos) {
        unreachableSince.keySet().retainAll(members);
        memberSince.keySet().retainAll(members);
        List<ReachabilityChange> changes = new ArrayList<>();
        for (NodeId member : members) {
            long trackedSince = memberSince.computeIfAbsent(member, _ -> nowNanos);
            long lastMessageAt = lastMessageTime.apply(member).orElse(trackedSince);
            boolean isUnreachable = nowNanos - lastMessageAt >= UNREACHABLE_AFTER.toNanos();
            Long outageStartedAt = unreachableSince.get(member);
            if (isUnreachable && outageStartedAt == null) {
                unreachableSince.put(member, lastMessageAt);
                changes.add(new ReachabilityChange(member, true, Duration.ofNanos(nowNanos - lastMessageAt)));
            } else if (!isUnreachable && outageStartedAt != null) {
                unreachableSince.remove(member);
                changes.add(new ReachabilityChange(member, false, Duration.ofNanos(lastMessageAt - outageStartedAt)));
            }
        }
        return changes;
    }
}
