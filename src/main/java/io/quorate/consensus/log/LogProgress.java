package io.quorate.consensus.log;

import java.util.Optional;

/**
 * How far a node has applied its log.
 *
 * @param expectedIndex the index that the node should apply soon. On a working node it
 *     exceeds {@code appliedIndex} only briefly
 */
public record LogProgress(long appliedIndex, long expectedIndex) {

    /**
     * Derives the progress from a node's status. Uncommitted entries count toward {@code expectedIndex} only while
     * the node is in contact with a leader, because they cannot be committed without a leader.
     */
    public static LogProgress of(NodeClusterStatus status) {
        long leaderMatchIndex = status.members().stream()
                .filter(member -> status.leader().equals(Optional.of(member.id())))
                .flatMap(member -> member.matchIndex().stream())
                .findFirst()
                .orElse(0L);
        long leaderLastIndex =
                status.leader().equals(Optional.of(status.self())) ? status.lastIndex() : leaderMatchIndex;
        return new LogProgress(
                status.appliedIndex(), Math.max(status.commitIndex(), status.healthy() ? leaderLastIndex : 0));
    }
}
