package io.quorate.consensus.raft.core.log;

/** The term and index of an entry, ordered as elections compare logs (§5.4.1). */
public record LogPosition(long term, long index) {

    /** The position of an empty log. */
    public static final LogPosition START = new LogPosition(0, 0);

    public static LogPosition endOf(Log log) {
        return new LogPosition(log.lastTerm(), log.lastIndex());
    }

    public boolean isBefore(LogPosition other) {
        return term < other.term || (term == other.term && index < other.index);
    }

    public LogPosition max(LogPosition other) {
        return isBefore(other) ? other : this;
    }
}
