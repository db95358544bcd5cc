package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.PlanResult;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Plans a failover for a topology in text form whose first server is dead. The same text supplies the replicas'
 * positions.
 */
final class Plans {

    private Plans() {}

    static RecoveryPlan plan(String topologyText, RecoveryPolicy policy) {
        return plan(result(topologyText, policy));
    }

    static RecoveryPlan plan(PlanResult result) {
        return result.fold(plan -> plan, refusal -> {
            throw new AssertionError("expected a plan, but the failover was refused: " + refusal.reasons());
        });
    }

    static Refusal refusal(String topologyText, RecoveryPolicy policy) {
        return refusal(result(topologyText, policy));
    }

    static Refusal refusal(PlanResult result) {
        return result.<Refusal>fold(
                plan -> {
                    throw new AssertionError("expected a refusal, but got this plan:\n" + plan);
                },
                refusal -> refusal);
    }

    static PlanResult result(String topologyText, RecoveryPolicy policy) {
        return new DeadPrimaryPlanner(policy).preview(failure(topologyText));
    }

    static CandidateSet candidates(String topologyText) {
        PrimaryFailure failure = failure(topologyText);
        Map<InstanceKey, ReplicaPosition> replicaPositions = new HashMap<>();
        failure.topology()
                .members()
                .forEach(member -> member.instance()
                        .ifPresent(instance -> replicaPositions.put(member.key(), ReplicaPosition.of(instance))));
        return CandidateSet.of(failure, replicaPositions);
    }

    static PrimaryFailure failure(String topologyText) {
        return failure(topologyText, Optional.empty());
    }

    static PrimaryFailure failure(String topologyText, Optional<String> designatedSuccessor) {
        Topology topology = Topologies.parse(topologyText);
        InstanceKey failedPrimary = InstanceKey.parse(topology.name()).orElseThrow();
        return new PrimaryFailure(topology, failedPrimary, designatedSuccessor.map(Topologies::key));
    }
}
