package io.quorate.control.act.recovery.plan.failover;

import io.quorate.base.text.Plurals;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;

/**
 * How much of a primary's transactions a server has. With GTIDs this is a GTID set. Without GTIDs it is a position in
 * the binary log that the replicas read, which stands for everything before it. Positions in different logs cannot be
 * compared: neither covers the other, and neither is beyond the other.
 */
sealed interface ReplicationProgress {

    /** Whether this progress includes all of the other. */
    boolean covers(ReplicationProgress other);

    /** The combined progress of both, or {@code other} if the two cannot be compared. */
    ReplicationProgress union(ReplicationProgress other);

    /**
     * How much this progress has that the other lacks, in transactions or in bytes of binary log; see
     * {@link #describeAmount}.
     */
    long amountBeyond(ReplicationProgress other);

    /** For example "5 transactions" or "1840 bytes of binary log". */
    String describeAmount(long amount);

    /** The GTIDs or the range of coordinates that this progress has and the other lacks. */
    String describeBeyond(ReplicationProgress other);

    record Transactions(GtidSet set) implements ReplicationProgress {

        @Override
        public boolean covers(ReplicationProgress other) {
            return other instanceof Transactions that && set.contains(that.set);
        }

        @Override
        public ReplicationProgress union(ReplicationProgress other) {
            return other instanceof Transactions that ? new Transactions(set.union(that.set)) : other;
        }

        @Override
        public long amountBeyond(ReplicationProgress other) {
            return other instanceof Transactions that ? set.countNotIn(that.set) : 0;
        }

        @Override
        public String describeAmount(long amount) {
            return Plurals.of(amount, "transaction");
        }

        @Override
        public String describeBeyond(ReplicationProgress other) {
            return other instanceof Transactions that ? set.subtract(that.set).toLine() : set.toLine();
        }
    }

    /**
     * A position in a server's binary log.
     *
     * @param owner the server that wrote the log
     * @param coordinates not empty
     */
    record BinlogPosition(InstanceKey owner, BinlogCoordinates coordinates) implements ReplicationProgress {

        /**
         * The number of bytes that each file counts for when two positions are in different files. No real file is this
         * large, so {@code describeAmount} can tell a number of files from a number of bytes.
         */
        private static final long FILE_WEIGHT = 1L << 40;

        @Override
        public boolean covers(ReplicationProgress other) {
            return other instanceof BinlogPosition that
                    && owner.equals(that.owner)
                    && coordinates.compareTo(that.coordinates) >= 0;
        }

        @Override
        public ReplicationProgress union(ReplicationProgress other) {
            return covers(other) ? this : other;
        }

        @Override
        public long amountBeyond(ReplicationProgress other) {
            if (!(other instanceof BinlogPosition that) || !owner.equals(that.owner) || that.covers(this)) {
                return 0;
            }
            long files = coordinates.file().equals(that.coordinates.file())
                    ? 0
                    : Math.max(1, coordinates.fileNumber() - that.coordinates.fileNumber());
            return files * FILE_WEIGHT + coordinates.position() - that.coordinates.position();
        }

        @Override
        public String describeAmount(long amount) {
            long files = (amount + FILE_WEIGHT / 2) / FILE_WEIGHT;
            return (files == 0 ? Plurals.of(amount, "byte") : Plurals.of(files, "file")) + " of binary log";
        }

        @Override
        public String describeBeyond(ReplicationProgress other) {
            String from = other instanceof BinlogPosition that ? "from " + that.coordinates + " " : "";
            return from + "to " + this;
        }

        @Override
        public String toString() {
            return coordinates + " in the binary log of " + owner;
        }
    }
}
