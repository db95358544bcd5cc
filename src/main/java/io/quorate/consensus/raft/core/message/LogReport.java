package io.quorate.consensus.raft.core.message;

import io.quorate.consensus.raft.core.log.LogPosition;
import io.quorate.consensus.raft.core.membership.Incarnation;
import java.util.List;

/**
 * The position of a node's log. Nodes exchange these reports in hello messages, so that a node whose store was restored
 * from an older copy learns what it has lost.
 *
 * @param last the last entry of the sender's log
 * @param committed the last entry that the sender itself has and knows to be committed
 * @param rolledBack if the sender is the leader, the incarnations (storage identities) of followers that lost entries
 *     after acknowledging them
 */
public record LogReport(long term, LogPosition last, LogPosition committed, List<Incarnation> rolledBack) {

    /** Used for a node that sends no usable report: an older version, or a node without this cluster's log. */
    public static final LogReport NONE = new LogReport(0, LogPosition.START, LogPosition.START, List.of());

    public LogReport {
        rolledBack = List.copyOf(rolledBack);
    }
}
