package io.quorate.control.act.reconcile.plan;

import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Sets a writable replica read-only where {@code RecoverWritableReplicas} allows it, or where Quorate itself may have
 * made the replica writable.
 */
final class WritableReplicaRule {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** How long after a promotion was given up its {@code SET read_only = 0} may still arrive. */
    private static final Duration LATE_STATEMENT_PERIOD = Duration.ofMinutes(10);

    private WritableReplicaRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.latestValidObservation()
                .filter(WritableReplicaRule::isWritableReplica)
                .flatMap(observation -> facts.topology())
                .filter(cluster ->
                        (isAllowed(facts, cluster) || wasCandidate(facts)) && needsRepair(facts.key(), cluster))
                .map(cluster -> repair(facts.key()));
    }

    private static boolean isAllowed(ServerFacts facts, Topology cluster) {
        return facts.policy(cluster).otherFailures().recoversWritableReplicas()
                && !facts.areRecoveriesDisabled()
                // Skip a server that is recorded as the primary of a cluster, because clients are still being sent to
                // it.
                && facts.state().clusters().findByName(facts.key().toString()).isEmpty()
                && facts.isInService(cluster);
    }

    /** A leader that pauses just before it makes the candidate writable sends that statement when it resumes. */
    private static boolean wasCandidate(ServerFacts facts) {
        Optional<InstanceKey> server = Optional.of(facts.key());
        Instant since = facts.now().minus(LATE_STATEMENT_PERIOD);
        return facts.state().recoveries().recoveries().stream()
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.ended().filter(since::isBefore).isPresent()
                        && !recovery.successor().equals(server))
                .anyMatch(recovery -> recovery.intent()
                        .flatMap(RecoveryRecord.RecoveryIntent::successor)
                        .equals(server));
    }

    private static ServerRepair repair(InstanceKey key) {
        return new ServerRepair.RunOperation(
                new Repair(key),
                "RecoverWritableReplicas",
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        "Replica " + key + " was writable and has been set read-only; check it for errant transactions",
                        /* logsSuccessAsWarning= */ true,
                        "Writable replica " + key + " was not set read-only",
                        "Failed to set the writable replica " + key + " read-only; retrying"),
                Optional.empty());
    }

    /**
     * Whether the server is a writable replica and its cluster has a reachable, writable primary. The only writable
     * server of a cluster is never set read-only.
     */
    private static boolean needsRepair(InstanceKey key, Topology topology) {
        return topology.member(key)
                        .map(Member::observation)
                        .filter(WritableReplicaRule::isWritableReplica)
                        .isPresent()
                && !topology.isAncestor(key, key)
                && topology.primary()
                        .filter(Member::isLastCheckValid)
                        .flatMap(Member::instance)
                        .filter(primary -> !primary.isReadOnly())
                        .isPresent();
    }

    private static boolean isWritableReplica(Observation observation) {
        return observation.isLastCheckValid()
                && observation
                        .instance()
                        .filter(server -> !server.isReadOnly()
                                && server.isReplicating()
                                && server.group().isEmpty()
                                && !server.isBinlogServer())
                        .isPresent();
    }

    private record Repair(InstanceKey key) implements SingleServerOperation {
        @Override
        public String name() {
            return "read-only";
        }

        @Override
        public String describe() {
            return "set the writable replica " + key + " read-only";
        }

        @Override
        public OperationScope scope(Topology knownTopology) {
            return OperationScope.changing(namedServers())
                    .alsoProbing(knownTopology.roots().stream().map(Member::key).toList());
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            return needsRepair(key, planContext.topology())
                    ? new SwitchReadOnly(key, true).plan(planContext)
                    : Refusal.of(
                            RefusalCode.TOPOLOGY_CHANGED,
                            key + " is no longer a writable replica of a writable primary");
        }
    }
}
