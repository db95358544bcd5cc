package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.plan.Freeze;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Brings the replicas of a replica into a failover once that replica is lost. They may hold its last transactions. */
record IndirectReplicas(RecoveryContext context, DeadPrimaryPlanner planner, FailoverState state) {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    /** Treats the failed replicas as if they had been down at the diagnosis. Returns whether the freeze has grown. */
    boolean addToFreeze() throws FailoverAborted {
        Topology topology = state.failure.topology();
        List<Member> lostSources = topology.members().stream()
                .filter(member -> member.isLastCheckValid()
                        && !member.isCoPrimary()
                        && state.measurement.failures().containsKey(member.key())
                        && topology.replicasOf(member.key()).stream()
                                .anyMatch(replica -> replica.isLastCheckValid()
                                        && replica.channel()
                                                .filter(ReplicationChannel::usesGtid)
                                                .isPresent()))
                .toList();
        if (lostSources.isEmpty()) {
            return false;
        }
        Instant now = context.tasks().instant();
        ProbeFailure cause =
                new ProbeFailure(ProbeFailure.Kind.TIMEOUT, "it failed during the failover", /* isPartial= */ false);
        PrimaryFailure failure = state.failure.withTopology(topology.with(
                topology.members().stream()
                        .map(member -> lostSources.contains(member)
                                ? member.observation().failed(cause, now, now)
                                : member.observation())
                        .toList(),
                key -> topology.member(key).orElseThrow().annotations()));
        if (!(planner.prepare(failure, state.measurement.failures()) instanceof Freeze freeze)) {
            return false;
        }
        lostSources.forEach(
                source -> context.record(source.key() + " is lost, so its replicas take part in the failover"));
        state.failure = failure;
        state.freeze = freeze;
        state.proposeStop(freeze);
        FailoverAborted.throwIfInterrupted(context.intent().awaitCommit());
        return true;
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
        List<InstanceKey> others = context.services().log().state().clusters().findByMember(successor).stream()
                .flatMap(cluster -> cluster.members().stream())
                .filter(key -> topology.member(key).isEmpty() && !lostSources.contains(key))
                .toList();
        for (Instance server : context.probeAll(others, PROBE_TIMEOUT).values()) {
            server.channel()
                    .filter(channel -> lostSources.contains(channel.source()))
                    .ifPresent(channel -> context.intent().add(server, ServerIntent.Threads.startedIn(channel)));
        }
        context.intent().proposeAdditions();
    }
}
