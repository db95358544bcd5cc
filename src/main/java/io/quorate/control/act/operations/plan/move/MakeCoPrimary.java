package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes the primary replicate from one of its replicas, so that the two become co-primaries. The replica stays
 * read-only. It need not stop replicating while its binlog coordinates are read, because every event that it logs
 * afterwards comes from the primary, which already has that event.
 */
public record MakeCoPrimary(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "make-co-master";
    }

    @Override
    public String describe() {
        return "make " + replica + " a co-primary of its source";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> serversToChange = new ArrayList<>(namedServers());
        Optional<InstanceKey> source = knownTopology.sourceOf(replica).map(Member::key);
        source.ifPresent(serversToChange::add);
        return OperationScope.changing(serversToChange)
                .alsoProbing(source.flatMap(knownTopology::sourceOf).map(Member::key).stream()
                        .toList());
    }

    private record ReplicaAndPrimary(Replica replica, Instance primary) {}

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .check(probedReplica -> Replica.checkNotGroupSecondary(probedReplica.instance()))
                .check(this::checkReadOnly)
                .then(probedReplica -> planContext
                        .requireReachable(probedReplica.source())
                        .map(primary -> new ReplicaAndPrimary(probedReplica, primary)))
                .check(pair -> Replica.checkNotGroupSecondary(pair.primary()))
                .check(pair -> checkSourceIsPrimary(pair, planContext))
                .check(pair -> MoveChecks.checkCompatible(
                        planContext, pair.primary(), pair.replica().instance()))
                .check(this::checkAccountKnown)
                .check(pair -> isByGtid(pair)
                        ? Optional.empty()
                        : MoveChecks.checkReplicatingWithinLag(pair.replica(), planContext))
                .plan(pair -> buildPlan(pair, planContext));
    }

    private Optional<Refusal> checkReadOnly(Replica probedReplica) {
        return probedReplica.instance().isReadOnly()
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                replica + " is writable",
                                "run set-read-only on it first: only one co-primary may be writable")
                        .because(Cause.NOT_READ_ONLY.of(replica)));
    }

    /**
     * Refuses if the primary has no channel and the replica's replication account cannot be read for copying. MariaDB
     * exposes the account only through {@code ReplicationCredentialsQuery}.
     */
    private Optional<Refusal> checkAccountKnown(ReplicaAndPrimary pair) {
        boolean isKnown = !pair.primary().channels().isEmpty()
                || pair.replica().instance().replicationCredentialsAvailable();
        return isKnown
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        "the replication account for " + pair.primary().key() + " is unknown: it cannot be read from "
                                + replica,
                        "set ReplicationUser and ReplicationPassword, or ReplicationCredentialsQuery"));
    }

    /** The source must be the primary, or a co-primary whose partner is read-only. */
    private Optional<Refusal> checkSourceIsPrimary(ReplicaAndPrimary pair, PlanContext planContext) {
        Instance primary = pair.primary();
        Optional<InstanceKey> upstream = primary.upstream();
        if (upstream.isEmpty()) {
            return Optional.empty();
        }
        if (upstream.get().equals(replica)) {
            return Optional.of(
                    Refusal.of(RefusalCode.WRONG_STATE, replica + " and " + primary.key() + " are co-primaries already")
                            .because(Cause.ALREADY_CO_PRIMARY.of(replica, primary.key())));
        }
        Optional<Member> upstreamMember = planContext.member(upstream.get());
        boolean isRing = upstreamMember
                .flatMap(m -> m.observation().upstream())
                .map(primary.key()::equals)
                .orElse(false);
        if (!isRing) {
            return Optional.of(new Refusal(
                            RefusalCode.WRONG_STATE,
                            primary.key() + " replicates from " + upstream.get() + ": it is not a primary",
                            "use take-master to swap the replica with its source")
                    .because(Cause.NOT_A_PRIMARY.of(primary.key())));
        }
        boolean isWritable = upstreamMember
                .flatMap(Member::instance)
                .filter(i -> !i.isReadOnly())
                .isPresent();
        return isWritable
                ? Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                primary.key() + " is a co-primary of " + upstream.get() + ", which is writable",
                                "run set-read-only " + upstream.get() + " first")
                        .because(Cause.WRITABLE_CO_PRIMARY.of(primary.key(), upstream.get())))
                : Optional.empty();
    }

    /**
     * Whether the primary will replicate by GTID. Only MySQL servers do. MariaDB uses binlog coordinates, because
     * a lagging MariaDB replica would reject the primary's GTID position, and under load the replica always lags.
     */
    private static boolean isByGtid(ReplicaAndPrimary pair) {
        return pair.replica().positioning() == Positioning.ORACLE_GTID
                && pair.primary().gtid().supportsOracleGtid();
    }

    private PlanningResult buildPlan(ReplicaAndPrimary pair, PlanContext planContext) {
        InstanceKey primary = pair.primary().key();
        Checked<Replica> primaryAsReplica = Replica.of(pair.primary());
        String channel = primaryAsReplica
                .value()
                .map(probedReplica -> probedReplica.channel().name())
                .orElse("");
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.StopReplication(primary, channel, Step.Threads.BOTH));
        if (primaryAsReplica.value().isEmpty()) {
            steps.add(new Step.CopyAccount(
                    primary, channel, replica, pair.replica().channel().name()));
        }
        steps.add(
                isByGtid(pair)
                        ? Step.ChangeSource.byGtid(primary, channel, replica, Positioning.ORACLE_GTID)
                        : Step.ChangeSource.at(primary, channel, replica, new Position.EndOfLog(replica)));
        steps.add(new Step.StartReplication(primary, channel, Step.Threads.BOTH));
        steps.add(Step.AwaitReplicating.withSettleTime(
                primary, channel, planContext.policy().replicaTimeout()));
        List<Step> rollback = primaryAsReplica
                .value()
                .map(PositionMove::rollback)
                .orElseGet(() -> List.of(
                        new Step.StopReplication(primary, channel, Step.Threads.BOTH),
                        new Step.ResetReplication(primary, channel)));
        List<Stage> stages = new ArrayList<>();
        if (!isByGtid(pair)) {
            stages.add(Stage.of(
                    "Read the binlog coordinates of " + replica,
                    ServerSteps.of(replica, FailurePolicy.ABORT, new Step.ReadLogEnd(replica))));
        }
        stages.add(Stage.of(
                "Let " + primary + " replicate from " + replica,
                new ServerSteps(primary, FailurePolicy.ABORT, steps, rollback)));
        return new PlanningResult.Ready(
                new Plan(stages),
                Prediction.of(primary, replica)
                        .withRisks(
                                isByGtid(pair)
                                        ? Risks.ofErrantSource(
                                                pair.primary(), pair.replica().instance())
                                        : List.of()));
    }
}
