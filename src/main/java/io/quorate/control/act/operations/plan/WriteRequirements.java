package io.quorate.control.act.operations.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerIdentity;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What must be true when Quorate itself makes a server writable.
 *
 * @param serverId as in {@link ServerIdentity#id}
 * @param transactions the server must have executed these
 * @param runningSince a read-only server must not have restarted since then
 * @param otherWriters the servers that may be taking writes
 */
public record WriteRequirements(
        Optional<String> serverId,
        Optional<GtidSet> transactions,
        boolean needsSemiSync,
        Optional<Instant> runningSince,
        SortedMap<InstanceKey, Proof> otherWriters) {

    /** What rules out that another server takes writes. */
    public enum Proof {
        /** It answers, is read-only, and no late statement can change that. */
        READ_ONLY,
        /** It is being replaced or fenced, so its silence must not keep the cluster without a primary. */
        READ_ONLY_OR_UNREACHABLE
    }

    /** Requires the server that this topology has at the address. */
    public static WriteRequirements sameServer(Topology topology, InstanceKey key) {
        return new WriteRequirements(
                instance(topology, key).map(server -> ServerIdentity.of(server).id()),
                Optional.empty(),
                /* needsSemiSync= */ false,
                Optional.empty(),
                new TreeMap<>());
    }

    /** Also requires the transactions of its last probe. */
    public static WriteRequirements asProbed(Topology topology, InstanceKey key) {
        return sameServer(topology, key)
                .holding(instance(topology, key).flatMap(server -> server.gtid().executed()));
    }

    private static Optional<Instance> instance(Topology topology, InstanceKey key) {
        return topology.member(key).flatMap(Member::instance);
    }

    public WriteRequirements holding(Optional<GtidSet> gtids) {
        return new WriteRequirements(
                serverId, gtids.filter(set -> !set.isEmpty()), needsSemiSync, runningSince, otherWriters);
    }

    /** Requires source-side semi-sync if the plan enables it. */
    public WriteRequirements withSemiSyncOf(Plan plan) {
        boolean isEnabled = plan.steps().stream()
                .anyMatch(step -> step instanceof Step.SetSemiSync change
                        && change.side() == Step.SetSemiSync.Side.SOURCE
                        && change.enabled());
        return new WriteRequirements(serverId, transactions, needsSemiSync || isEnabled, runningSince, otherWriters);
    }

    public WriteRequirements withSemiSync() {
        return new WriteRequirements(serverId, transactions, /* needsSemiSync= */ true, runningSince, otherWriters);
    }

    public WriteRequirements notRestartedSince(Instant time) {
        return new WriteRequirements(serverId, transactions, needsSemiSync, Optional.of(time), otherWriters);
    }

    public WriteRequirements withOtherWriters(Collection<InstanceKey> servers, Proof proof) {
        SortedMap<InstanceKey, Proof> all = new TreeMap<>(otherWriters);
        servers.forEach(server -> all.putIfAbsent(server, proof));
        return new WriteRequirements(serverId, transactions, needsSemiSync, runningSince, all);
    }
}
