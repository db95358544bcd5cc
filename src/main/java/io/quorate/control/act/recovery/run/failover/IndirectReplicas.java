package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.plan.Freeze;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Brings the replicas of a replica into a failover once that replica is lost. They may hold its last transactions. */
record IndirectReplicas(RecoveryContext context, DeadPrimaryPlanner planner, FailoverState state) {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    /** A replica that has restarted without its last transactions counts as lost, because its own replicas may hold them. */
    void dropSourcesThatLostTransactions(Measurement earlier) {
        for (ReplicaPosition position : state.measurement.positions().values()) {
            InstanceKey key = position.key();
            boolean hasLost = Stream.of(earlier.positions(), state.failure.reprobedPositions())
                    .flatMap(positions -> Stream.ofNullable(positions.get(key)))
                    .flatMap(before -> before.executed().stream())
                    .anyMatch(held -> position.executed()
                            .filter(now -> !now.contains(held))
                            .isPresent());
            if (hasLost && hasGtidReplica(state.failure.topology(), key)) {
                state.measurement = state.measurement.withFailure(key, "it has lost transactions in a restart");
            }
        }
    }

    private static boolean hasGtidReplica(Topology topology, InstanceKey source) {
        return topology.member(source).filter(Member::isCoPrimary).isEmpty()
                && topology.replicasOf(source).stream()
                        .anyMatch(replica -> replica.isLastCheckValid()
                                && replica.channel()
                                        .filter(ReplicationChannel::usesGtid)
                                        .isPresent());
    }

    /** Treats the failed replicas as if they had been down at the diagnosis. Returns whether the freeze has grown. */
    boolean addToFreeze() throws FailoverAborted {
        Topology topology = state.failure.topology();
        List<Member> lostSources = topology.members().stream()
                .filter(member -> member.isLastCheckValid()
                        && state.measurement.failures().containsKey(member.key())
                        && hasGtidReplica(topology, member.key()))
                .toList();
        if (lostSources.isEmpty()) {
            return false;
        }
        Instant now = context.tasks().instant();
        PrimaryFailure failure = state.failure.withTopology(replacing(
                topology,
                lostSources.stream()
                        .map(source -> asLost(source.observation(), now))
                        .toList()));
        if (!(planner.prepare(failure, state.measurement.failures()) instanceof Freeze freeze)) {
            return false;
        }
        lostSources.forEach(
                source -> context.record(source.key() + " is lost, so its replicas take part in the failover"));
        state.growFreeze(failure, freeze);
        return true;
    }

    static Observation asLost(Observation replica, Instant now) {
        return replica.failed(
                new ProbeFailure(ProbeFailure.Kind.TIMEOUT, "it failed during the failover", /* isPartial= */ false),
                now,
                now);
    }

    static Topology replacing(Topology topology, List<Observation> observations) {
        return topology.with(
                topology.members().stream()
                        .map(member -> observations.stream()
                                .filter(observation -> observation.key().equals(member.key()))
                                .findFirst()
                                .orElseGet(member::observation))
                        .toList(),
                key -> topology.member(key).orElseThrow().annotations());
    }

    /** A candidate that an earlier leader has reset has left the topology with its replicas, but the cluster's record has them. */
    void addToIntent(InstanceKey successor) {
        Topology topology = state.failure.topology();
        List<InstanceKey> lostSources = state.lostCandidates.stream()
                .filter(key -> topology.member(key).isEmpty())
                .toList();
        if (lostSources.isEmpty()) {
            return;
        }
        List<InstanceKey> others = context.state().clusters().findByMember(successor).stream()
                .flatMap(cluster -> cluster.members().stream())
                .filter(key -> topology.member(key).isEmpty() && !lostSources.contains(key))
                .toList();
        for (Instance server : context.probes().probeAll(others, PROBE_TIMEOUT).values()) {
            server.channel()
                    .filter(channel -> lostSources.contains(channel.source()))
                    .ifPresent(channel -> context.intent().addAsFound(server, channel));
        }
        context.intent().proposeAdditions();
    }

    /** A replica that a takeover has moved below the failed primary may have failed before a probe showed its new source. */
    void addUnseenMovesToIntent() {
        InstanceKey failed = state.failure.failed();
        RecoveryRecord takeover = context.state().recoveries().involving(failed).stream()
                .filter(recovery -> recovery.isPlanned() && recovery.successor().equals(Optional.of(failed)))
                .max(Comparator.comparingLong(RecoveryRecord::id))
                .orElse(null);
        if (takeover == null) {
            return;
        }
        Instant endedAt = takeover.ended().orElse(Instant.MAX);
        List<InstanceKey> unseen = takeover.intent().stream()
                .flatMap(intent -> intent.stoppedReplicas().stream())
                .flatMap(key -> state.failure.topology().member(key).stream())
                .filter(member -> !member.isLastCheckValid()
                        && member.observation()
                                .lastSeen()
                                .filter(endedAt::isAfter)
                                .isPresent()
                        && member.channel()
                                .filter(channel -> channel.source()
                                        .equals(takeover.failure().key()))
                                .isPresent())
                .map(Member::key)
                .toList();
        if (!unseen.isEmpty()) {
            unseen.forEach(key -> context.intent().addUnread(key, failed));
            context.intent().proposeAdditions();
        }
    }
}
