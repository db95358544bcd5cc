package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Asks {@link Convergence} about a topology, as the reconciler would. */
public record ConvergenceFixture(Topology topology, Set<InstanceKey> fenced) implements ConvergenceInput.OtherServers {

    public ConvergenceFixture(Topology topology) {
        this(topology, Set.of());
    }

    public NextAction next(String host, ServerIntent entry) {
        InstanceKey key = new InstanceKey(host, InstanceKey.DEFAULT_PORT);
        ClusterIntent intent = ClusterIntent.empty(entry.wantedSource().orElse(key), entry.recoveryUid())
                .with(key, entry);
        return Convergence.next(new ConvergenceInput(
                intent,
                probe(key).orElseThrow(),
                Optional.empty(),
                this,
                RecoveryPolicy.DEFAULT,
                /* isInRecovery= */ false,
                /* wasStarted= */ true));
    }

    @Override
    public Optional<Instance> probe(InstanceKey key) {
        return topology.member(key).filter(Member::isLastCheckValid).flatMap(Member::instance);
    }

    @Override
    public boolean hasRestartedSinceRecovery(Instance server) {
        return false;
    }

    @Override
    public Optional<Instance> lastKnown(InstanceKey key) {
        return topology.member(key).flatMap(Member::instance);
    }

    @Override
    public boolean isFenced(InstanceKey key) {
        return fenced.contains(key);
    }

    @Override
    public Optional<Acknowledgers> acknowledgersOf(InstanceKey primary) {
        return Optional.empty();
    }

    @Override
    public boolean wasCandidate(InstanceKey key) {
        return false;
    }

    @Override
    public List<InstanceKey> formerReplicas() {
        return topology.members().stream()
                .filter(Member::isReplica)
                .map(Member::key)
                .toList();
    }

    @Override
    public Optional<PromotionPoint> promotionPoint() {
        return Optional.empty();
    }

    @Override
    public Optional<GtidSet> errantGtids(InstanceKey replica) {
        return topology.member(replica)
                .flatMap(Member::instance)
                .flatMap(server -> server.gtid().errant());
    }

    @Override
    public Optional<PromotionRule> registeredRule(InstanceKey key) {
        return topology.member(key).flatMap(member -> member.annotations().registeredRule());
    }

    @Override
    public boolean isFormerPrimary(InstanceKey key) {
        return false;
    }
}
