package io.quorate.recovery.plan;

import io.quorate.model.Amount;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;

/**
 * How far somebody has got in what a primary wrote: the one measure by which replicas are compared, whatever they go by.
 * With global transaction ids that is a set; without them a place in the log that the replicas read, which stands for all
 * before it. Places in two logs cannot be compared: neither covers the other, and neither is beyond it.
 */
sealed interface Reach {

    /** Whether it has all that the other one has. */
    boolean covers(Reach other);

    /** What the two have together; the other one where they cannot be compared. */
    Reach with(Reach other);

    /** How much it has that the other one lacks: transactions, or bytes of log; see {@link #words}. */
    long beyond(Reach other);

    /** Such an amount for people: "5 transactions", "1840 bytes of log". */
    String words(long amount);

    /** By name, what it has that the other one lacks. */
    String named(Reach other);

    /** Transactions by their ids. */
    record Transactions(GtidSet set) implements Reach {

        @Override
        public boolean covers(Reach other) {
            return other instanceof Transactions that && set.contains(that.set);
        }

        @Override
        public Reach with(Reach other) {
            return other instanceof Transactions that ? new Transactions(set.union(that.set)) : other;
        }

        @Override
        public long beyond(Reach other) {
            return other instanceof Transactions that ? set.countBeyond(that.set) : 0;
        }

        @Override
        public String words(long amount) {
            return Amount.of(amount, "transaction");
        }

        @Override
        public String named(Reach other) {
            return other instanceof Transactions that ? set.subtract(that.set).toLine() : set.toLine();
        }
    }

    /**
     * A place in a server's binary log.
     *
     * @param log whose log it is
     * @param at up to there, and not empty
     */
    record LogPlace(InstanceKey log, BinlogCoordinates at) implements Reach {

        /** No file is as large: an amount above this is a number of files. */
        private static final long FILE = 1L << 40;

        @Override
        public boolean covers(Reach other) {
            return other instanceof LogPlace that && log.equals(that.log) && at.compareTo(that.at) >= 0;
        }

        @Override
        public Reach with(Reach other) {
            return covers(other) ? this : other;
        }

        @Override
        public long beyond(Reach other) {
            if (!(other instanceof LogPlace that) || !log.equals(that.log) || that.covers(this)) {
                return 0;
            }
            long files = at.file().equals(that.at.file()) ? 0 : Math.max(1, at.number() - that.at.number());
            return files * FILE + at.position() - that.at.position();
        }

        @Override
        public String words(long amount) {
            long files = (amount + FILE / 2) / FILE;
            return (files == 0 ? Amount.of(amount, "byte") : Amount.of(files, "file")) + " of binary log";
        }

        @Override
        public String named(Reach other) {
            String from = other instanceof LogPlace that ? "from " + that.at + " " : "";
            return from + "to " + this;
        }

        @Override
        public String toString() {
            return at + " in the binary log of " + log;
        }
    }
}
