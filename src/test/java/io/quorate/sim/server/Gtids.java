package io.quorate.sim.server;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A mutable set of GTIDs. Adding is cheap; the {@link GtidSet} is built on demand. */
final class Gtids {

    private final Flavor flavor;
    private final SortedMap<Integer, BitSet> sequences = new TreeMap<>();
    private @Nullable GtidSet cachedGtidSet;

    Gtids(Flavor flavor) {
        this.flavor = flavor;
    }

    void add(TransactionId id) {
        sequencesOf(id.serverId()).set(id.sequence());
        cachedGtidSet = null;
    }

    void addAll(Gtids other) {
        other.sequences.forEach((serverId, bits) -> sequencesOf(serverId).or(bits));
        cachedGtidSet = null;
    }

    void remove(TransactionId id) {
        sequencesOf(id.serverId()).clear(id.sequence());
        cachedGtidSet = null;
    }

    void clear() {
        sequences.clear();
        cachedGtidSet = null;
    }

    Gtids copy() {
        Gtids copy = new Gtids(flavor);
        copy.addAll(this);
        return copy;
    }

    boolean isEmpty() {
        return highestSequence() == 0;
    }

    boolean contains(TransactionId id) {
        return sequencesOf(id.serverId()).get(id.sequence());
    }

    boolean containsAll(Gtids other) {
        return List.copyOf(other.sequences.keySet()).stream().allMatch(serverId -> containsAllOf(serverId, other));
    }

    /** Whether this set contains every GTID in {@code other} that originated on the given server. */
    boolean containsAllOf(int serverId, Gtids other) {
        BitSet missing = (BitSet) other.sequencesOf(serverId).clone();
        missing.andNot(sequencesOf(serverId));
        return missing.isEmpty();
    }

    /** MySQL gives a new transaction the lowest unused number. */
    int lowestUnusedSequence(int serverId) {
        return sequencesOf(serverId).nextClearBit(1);
    }

    /** Zero if the server wrote nothing. */
    int highestSequenceOf(int serverId) {
        return Math.max(0, sequencesOf(serverId).length() - 1);
    }

    /** The highest number of any server; zero if the set is empty. */
    int highestSequence() {
        int highestSequence = 0;
        for (BitSet bits : sequences.values()) {
            highestSequence = Math.max(highestSequence, bits.length() - 1);
        }
        return highestSequence;
    }

    /** On MariaDB, the last GTID of each server, as in {@code gtid_binlog_state}. */
    GtidSet toSet() {
        if (cachedGtidSet == null) {
            cachedGtidSet = flavor == Flavor.MYSQL ? toMySql() : toMariaDb();
        }
        return cachedGtidSet;
    }

    private GtidSet toMySql() {
        StringJoiner text = new StringJoiner(",");
        sequences.forEach((serverId, bits) -> {
            for (int from = bits.nextSetBit(0); from >= 0; from = bits.nextSetBit(bits.nextClearBit(from))) {
                text.add(TransactionId.uuidOf(serverId) + ":" + from + "-" + (bits.nextClearBit(from) - 1));
            }
        });
        return OracleGtidSet.parse(text.toString());
    }

    private GtidSet toMariaDb() {
        List<MariaDbGtid> lastGtids = new ArrayList<>();
        sequences.forEach((serverId, bits) -> {
            if (!bits.isEmpty()) {
                lastGtids.add(new MariaDbGtid(0, serverId, bits.length() - 1L));
            }
        });
        return MariaDbGtidSet.of(lastGtids);
    }

    private BitSet sequencesOf(int serverId) {
        return sequences.computeIfAbsent(serverId, id -> new BitSet());
    }
}
