package io.quorate.sim.server;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the entry in the source's binary log from which a replica continues. */
final class BinlogDumpRequest {

    /** The source's error 1236. */
    static final class Rejected extends Exception {
        Rejected(String message) {
            super(message, null, false, false);
        }
    }

    private BinlogDumpRequest() {}

    static BinlogDumpThread open(SimServer source, SimServer replica) throws Rejected {
        Binlog binlog = source.storage.binlog;
        Gtids excludedGtids = new Gtids(replica.flavor());
        int firstIndex = switch (replica.channel.positioning) {
            case FILE_AND_POSITION ->
                binlog.indexAt(replica.channel.readCoordinates)
                        .orElseThrow(() -> new Rejected("Could not find the requested position in the binary log"));
            case ORACLE_GTID -> {
                excludedGtids.addAll(replica.storage.committedGtids());
                excludedGtids.addAll(replica.channel.retrievedGtidSet);
                yield firstIndexByGtidSet(source, excludedGtids);
            }
            case MARIADB_GTID -> firstIndexByPosition(source, replica.channel.ioPos);
        };
        return new BinlogDumpThread(source, replica, firstIndex, excludedGtids);
    }

    /** MySQL accepts errant transactions, unless they have the source's own UUID. */
    private static int firstIndexByGtidSet(SimServer source, Gtids replicaGtids) throws Rejected {
        Binlog binlog = source.storage.binlog;
        if (!binlog.loggedGtids.containsAllOf(source.serverId, replicaGtids)) {
            throw new Rejected("Slave has more GTIDs than the master has, using the master's SERVER_UUID");
        }
        if (!replicaGtids.containsAll(binlog.purgedGtids())) {
            throw new Rejected("Cannot replicate because the master purged required binary logs");
        }
        return binlog.firstIndex();
    }

    /** MariaDB continues after the replica's last transaction, even if the replica lacks earlier ones. */
    private static int firstIndexByPosition(SimServer source, @Nullable TransactionId position) throws Rejected {
        Binlog binlog = source.storage.binlog;
        if (binlog.loggedGtids.isEmpty() || Objects.equals(position, binlog.idBefore(binlog.firstIndex()))) {
            return binlog.firstIndex();
        }
        if (position != null && isLastOf(binlog.purgedGtids(), position)) {
            return binlog.firstIndex();
        }
        if (position == null || binlog.purgedGtids().highestSequenceOf(position.serverId()) >= position.sequence()) {
            throw new Rejected("Could not find GTID state requested by slave in any binlog files");
        }
        for (int i = binlog.firstIndex(); i < binlog.size(); i++) {
            TransactionId id = binlog.get(i).transaction().id();
            if (id.equals(position)) {
                return i + 1;
            }
            if (id.serverId() == position.serverId() && id.sequence() > position.sequence()) {
                if (source.isGtidStrict) {
                    throw new Rejected("The binlog on the master is missing the GTID " + position.toMariaDb());
                }
                return i;
            }
        }
        if (position.equals(source.storage.slavePos())) {
            // The source has replicated this transaction without logging it.
            int nextIndex = binlog.size();
            while (nextIndex > binlog.firstIndex()
                    && binlog.get(nextIndex - 1).transaction().id().sequence() > position.sequence()) {
                nextIndex--;
            }
            return nextIndex;
        }
        throw new Rejected("Error: connecting slave requested to start from GTID " + position.toMariaDb()
                + ", which is not in the master's binlog");
    }

    /** A copy has no entry for the transactions that came with its data. */
    private static boolean isLastOf(Gtids gtids, TransactionId position) {
        return gtids.highestSequence() == position.sequence() && gtids.contains(position);
    }
}
