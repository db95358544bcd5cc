package io.quorate.control.act.reconcile.plan;

import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.server.CommitRelease;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Releases the commits whose acknowledgement was lost when Quorate made a replica reconnect. With GTIDs, the primary does
 * not send those commits again. A managed durability releases them by itself.
 */
final class DroppedAcknowledgementRule {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private DroppedAcknowledgementRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.reachableInstance(facts.key())
                .filter(primary -> primary.semiSync().waitingCommits() > 0
                        && !primary.semiSync().hasTooFewReplicas()
                        && !primary.isReadOnly()
                        && facts.activity().hasReconnectedReplicaOf(facts.key())
                        && !DurabilityRules.isPrimaryInDoubt(facts.state(), facts.key())
                        && facts.topology()
                                .filter(cluster -> isAllowed(facts, cluster))
                                .isPresent())
                // A commit that merely waits for a fast replica is gone at the next probe.
                .map(primary -> new ServerRepair.AfterGracePeriod(
                        primary.gtid().executed() + " " + primary.binaryLog().coordinates(),
                        Duration.ofMillis(500),
                        repair(primary)));
    }

    private static boolean isAllowed(ServerFacts facts, Topology cluster) {
        return !facts.policy(cluster).durability().isManaged()
                && !facts.policy(cluster).scope().isObserveOnly()
                && facts.obstacle(cluster).isEmpty();
    }

    private static ServerRepair repair(Instance primary) {
        InstanceKey key = primary.key();
        return new ServerRepair.RunOperation(
                new Release(primary),
                "release commits",
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        "Released the commits of " + key + " that a replica had received before its reconnect",
                        /* logsSuccessAsWarning= */ false,
                        "The waiting commits of " + key + " are not released",
                        "Failed to release the waiting commits of " + key + "; retrying"),
                Optional.empty());
    }

    /** @param stalled an earlier probe of the primary */
    private record Release(Instance stalled) implements SingleServerOperation {

        @Override
        public InstanceKey key() {
            return stalled.key();
        }

        @Override
        public String name() {
            return "release-commits";
        }

        @Override
        public String describe() {
            return "release the waiting commits of " + key();
        }

        @Override
        public OperationScope scope(Topology knownTopology) {
            return OperationScope.changing(namedServers())
                    .alsoProbing(knownTopology.replicasOf(key()).stream()
                            .filter(Member::isLastCheckValid)
                            .map(Member::key)
                            .toList());
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            return planContext
                    .requireReachable(key())
                    .plan(primary -> CommitRelease.plan(primary, planContext.replicasOf(key()))
                            .filter(step -> !primary.isReadOnly() && primary.hasNoCommitSince(stalled))
                            .<PlanningResult>map(step ->
                                    SingleServerPlans.ready("Release waiting commits", key(), List.of(step), List.of()))
                            .orElseGet(() -> Refusal.of(
                                    RefusalCode.TOPOLOGY_CHANGED,
                                    key() + " has no waiting commits that its semi-sync replicas have received")));
        }
    }
}
