package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.OptionalInt;

/** A step that changes a server's binary logs or GTID history. */
public sealed interface BinlogStep extends Step {

    /** Rotates the binary log the given number of times. */
    record FlushBinaryLogs(InstanceKey key, int times) implements BinlogStep {
        @Override
        public String describe() {
            return times == 1 ? "rotate the binary log" : "rotate the binary log " + times + " times";
        }
    }

    /**
     * Deletes the binary logs that precede the given file.
     *
     * @param maxReaders the maximum number of connections that may be reading the binary log, or empty for no limit.
     *     If the limit is exceeded, the step fails without deleting anything.
     */
    record PurgeBinaryLogs(InstanceKey key, String file, OptionalInt maxReaders)
            implements BinlogStep, DestructiveStep {
        @Override
        public String describe() {
            return "delete its binary logs before " + file
                    + (maxReaders.isPresent()
                            ? ", if no more than " + maxReaders.getAsInt() + " connection(s) read them"
                            : ", even if they are being read");
        }
    }

    /** Commits an empty transaction with the GTID. Does nothing if the GTID has already been executed. */
    record InjectEmpty(InstanceKey key, Gtid gtid) implements BinlogStep {
        @Override
        public String describe() {
            return "commit an empty transaction as " + gtid;
        }
    }

    /** Uses up the next sequence number of a domain on a writable MariaDB server. */
    record AdvanceSequence(InstanceKey key, long domain) implements BinlogStep {
        @Override
        public String describe() {
            return "log a statement without effect in GTID domain " + domain;
        }
    }

    /**
     * Deletes all binary logs and removes the errant GTIDs from {@code gtid_executed}. Replication must be stopped. The
     * GTIDs to keep are saved first, because {@code gtid_executed} is empty between the reset and the restore.
     */
    record RemoveErrantGtids(InstanceKey key, GtidSet errant) implements BinlogStep, DestructiveStep {
        @Override
        public String describe() {
            return "reset its binary logs and remove " + errant.toLine() + " from gtid_executed";
        }

        @Override
        public Duration timeout() {
            return Duration.ofMinutes(2);
        }
    }

    /** Sets {@code gtid_purged}. Fails unless {@code gtid_executed} is empty. */
    record SetPurged(InstanceKey key, GtidSet gtids) implements BinlogStep {
        @Override
        public String describe() {
            return "set gtid_purged to " + gtids.toLine();
        }
    }

    /**
     * Updates {@code gtid_slave_pos} of a former MariaDB primary with the GTIDs in that server's binary log. GTID
     * domains that are not in the binary log keep their position.
     */
    record SetSlavePosFromBinlog(InstanceKey key) implements BinlogStep {
        @Override
        public String describe() {
            return "add the GTIDs in its binary log to gtid_slave_pos";
        }
    }

    /**
     * Sets {@code gtid_slave_pos} of a stopped MariaDB channel to the GTID position that matches its applied binlog
     * coordinates. The existing value cannot be trusted: after a restore from backup it is unrelated to the
     * coordinates, and it can be ahead of them while relay logs are unapplied.
     */
    record SetSlavePosFromCoordinates(InstanceKey key, String channel, InstanceKey source) implements BinlogStep {

        @Override
        public String describe() {
            return "set gtid_slave_pos to its applied position in the binary log of " + source;
        }
    }
}
