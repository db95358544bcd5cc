package io.quorate.control.act.gate;

import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What must be true of a server, beyond its identity, when Quorate itself makes it writable.
 *
 * @param transactions the server must have executed these
 * @param runningSince a read-only server must not have restarted since then
 * @param binlogEnd where the server's binary log must end, as in {@link RecordEntry.IsolationFence}
 * @param otherWriters the servers that may be taking writes
 */
record WriteRequirements(
        Optional<GtidSet> transactions,
        boolean needsSemiSync,
        Optional<Instant> runningSince,
        Optional<String> binlogEnd,
        SortedMap<InstanceKey, Proof> otherWriters) {

    /** What rules out that another server takes writes. */
    enum Proof {
        /** It answers, is read-only, and no late statement can change that. */
        READ_ONLY,
        /** It is being replaced or fenced, so its silence must not keep the cluster without a primary. */
        READ_ONLY_OR_UNREACHABLE
    }

    static WriteRequirements holding(Optional<GtidSet> gtids) {
        return new WriteRequirements(
                gtids.filter(set -> !set.isEmpty()),
                /* needsSemiSync= */ false,
                Optional.empty(),
                Optional.empty(),
                new TreeMap<>());
    }

    WriteRequirements withSemiSyncIf(boolean isNeeded) {
        return new WriteRequirements(transactions, needsSemiSync || isNeeded, runningSince, binlogEnd, otherWriters);
    }

    WriteRequirements notRestartedSince(Instant time) {
        return new WriteRequirements(transactions, needsSemiSync, Optional.of(time), binlogEnd, otherWriters);
    }

    WriteRequirements withBinlogEnd(String end) {
        return new WriteRequirements(transactions, needsSemiSync, runningSince, Optional.of(end), otherWriters);
    }

    /** A server that is listed already keeps its proof. */
    WriteRequirements withOtherWriters(Collection<InstanceKey> servers, Proof proof) {
        SortedMap<InstanceKey, Proof> all = new TreeMap<>(otherWriters);
        servers.forEach(server -> all.putIfAbsent(server, proof));
        return new WriteRequirements(transactions, needsSemiSync, runningSince, binlogEnd, all);
    }
}
