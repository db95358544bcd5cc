package io.quorate.raft.core.message;

import io.quorate.raft.core.log.LogPosition;
import io.quorate.raft.core.membership.Incarnation;
import java.util.List;

/**
 * How far a node's log has come. Nodes exchange it in their greetings, so that a node whose store was restored from an
 * older copy learns what it has forgotten.
 *
 * @param committed the last entry that the sender itself has and knows to be committed
 * @param rolledBack incarnations that lost entries which they had acknowledged to the sender as leader
 */
public record LogReport(long term, LogPosition last, LogPosition committed, List<Incarnation> rolledBack) {

    /** Stands for the greeting of a node that sends no report: an older version, or a node without this cluster's log. */
    public static final LogReport NONE = new LogReport(0, LogPosition.START, LogPosition.START, List.of());

    public LogReport {
        rolledBack = List.copyOf(rolledBack);
    }
}
