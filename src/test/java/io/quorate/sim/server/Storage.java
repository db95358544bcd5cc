package io.quorate.sim.server;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.rewind.RewindTarget;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What survives a restart: the table, the binary log and the GTID state. */
final class Storage {

    private final Flavor flavor;
    private final int serverId;
    final Binlog binlog;
    /** Maps each row to the ID of the write that inserted it. */
    final Map<Long, Long> rows = new HashMap<>();
    /** MySQL's {@code gtid_executed}. */
    private final Gtids committedGtids;
    /** MariaDB's {@code gtid_slave_pos}. */
    private @Nullable TransactionId slavePos;
    /** MariaDB's next sequence number must exceed both this value and every sequence number in the binary log. */
    private int sequenceFloor;

    private @Nullable TransactionId lastCommitted;

    Optional<SimCloning.Clone> lastClone = Optional.empty();
    int erasures;
    boolean hasDeletedRows;
    /** Stands for {@code binlog_format=MIXED}, which rules out a rewind. */
    boolean logsStatements;

    /** The model needs every GTID, but a MariaDB state names only the last ones. */
    private Gtids gtidsAfterRewind;

    Storage(Flavor flavor, int serverId) {
        this.flavor = flavor;
        this.serverId = serverId;
        this.binlog = new Binlog(flavor);
        this.committedGtids = new Gtids(flavor);
        this.gtidsAfterRewind = new Gtids(flavor);
    }

    TransactionId nextId() {
        return new TransactionId(
                serverId,
                flavor == Flavor.MYSQL
                        ? binlog.loggedGtids.lowestUnusedSequence(serverId)
                        : Math.max(sequenceFloor, binlog.loggedGtids.highestSequence()) + 1);
    }

    /** Makes a logged transaction visible. Repeating this has no effect. */
    void commit(Transaction transaction, boolean isReplicated) {
        Write write = transaction.write();
        if (write != null) {
            rows.put(write.row(), write.id());
        }
        committedGtids.add(transaction.id());
        lastCommitted = transaction.id();
        if (isReplicated) {
            slavePos = transaction.id();
        }
    }

    /** Removes the last transactions from the binary log and the table. Returns whether any came from a source. */
    boolean loseLastTransactions(int count) {
        boolean hasLostReplicatedTransaction = false;
        for (int i = 0; i < count; i++) {
            Binlog.Entry lostEntry = binlog.removeLast().orElse(null);
            if (lostEntry == null) {
                break;
            }
            Write write = lostEntry.transaction().write();
            if (write != null) {
                rows.remove(write.row());
            }
            committedGtids.remove(lostEntry.transaction().id());
            if (lostEntry.isReplicated()) {
                hasLostReplicatedTransaction = true;
                slavePos = binlogPos();
                sequenceFloor = 0;
            }
        }
        return hasLostReplicatedTransaction;
    }

    void resetForRewind(RewindTarget target) {
        gtidsAfterRewind = binlog.loggedGtids.copy();
        for (int i = binlog.firstIndex(); i < binlog.size(); i++) {
            TransactionId id = binlog.get(i).transaction().id();
            if (!UnreplicatedTransactions.of(id.toSet(flavor), target.gtids()).isEmpty()) {
                gtidsAfterRewind.remove(id);
            }
        }
        resetBinlog((int) target.resetFileNumber());
    }

    /** MariaDB's {@code SET gtid_binlog_state} is another reset, and MySQL's {@code SET gtid_purged} begins a new file. */
    void restoreAfterRewind() {
        if (flavor == Flavor.MARIADB) {
            binlog.reset(1);
            lastCommitted = slavePos;
        } else {
            binlog.rotate();
        }
        addPurged(gtidsAfterRewind);
    }

    void resetBinlog() {
        resetBinlog(1);
    }

    private void resetBinlog(int firstFileNumber) {
        binlog.reset(firstFileNumber);
        committedGtids.clear();
        sequenceFloor = 0;
    }

    void deleteRows() {
        hasDeletedRows |= !rows.isEmpty();
        rows.clear();
    }

    void erase() {
        rows.clear();
        hasDeletedRows = false;
        resetBinlog();
        slavePos = null;
        erasures++;
    }

    /** Fills an erased storage. A copy has the donor's committed transactions, but not its binary log. */
    void copyFrom(Storage donor) {
        rows.putAll(donor.rows);
        hasDeletedRows = donor.hasDeletedRows;
        addPurged(donor.committedGtids);
        setSlavePos(flavor == Flavor.MARIADB ? donor.lastCommitted : null);
        lastCommitted = donor.lastCommitted;
    }

    void addPurged(Gtids purgedGtids) {
        binlog.addPurged(purgedGtids);
        committedGtids.addAll(purgedGtids);
    }

    Gtids committedGtids() {
        return committedGtids;
    }

    @Nullable
    TransactionId slavePos() {
        return slavePos;
    }

    void setSlavePos(@Nullable TransactionId position) {
        slavePos = position;
        if (position != null) {
            sequenceFloor = Math.max(sequenceFloor, position.sequence());
        }
    }

    /** MariaDB's {@code gtid_binlog_pos}. */
    @Nullable
    TransactionId binlogPos() {
        return binlog.idBefore(binlog.size());
    }

    /** See {@link io.quorate.model.GtidState#executed()}. MariaDB includes commits that wait for semi-sync. */
    GtidSet executed() {
        if (flavor == Flavor.MYSQL) {
            return committedGtids.toSet();
        }
        GtidSet binlogState = binlog.loggedGtids.toSet();
        TransactionId lastLoggedId = binlogPos();
        boolean hasLaterLocalTransaction = lastLoggedId != null
                && lastLoggedId.serverId() == serverId
                && (slavePos == null || lastLoggedId.sequence() > slavePos.sequence());
        return (slavePos == null || hasLaterLocalTransaction || binlog.loggedGtids.contains(slavePos))
                ? binlogState
                : binlogState.union(slavePos.toSet(flavor));
    }
}
