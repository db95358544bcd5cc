package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Points one replica at another source by GTID. Only the replica is modified. If replication fails to start, the
 * replica is pointed back at its old source, which is always safe with GTIDs.
 */
record GtidMove(Replica replica, Instance source) {

    static Checked<GtidMove> check(PlanContext planContext, Replica replica, Instance source) {
        return Checked.of(new GtidMove(replica, source))
                .check(move -> Replica.checkNotGroupSecondary(replica.instance()))
                .check(move -> MoveChecks.checkDifferentGroup(replica.instance(), source))
                .check(move -> MoveChecks.checkNoCycle(planContext, replica.key(), source.key()))
                .check(move -> MoveChecks.checkCompatible(planContext, replica.instance(), source))
                .check(move -> MoveChecks.checkUniqueIdentity(planContext, replica.instance(), source))
                .check(move -> checkGtidCompatible(replica, source))
                .check(move -> MoveChecks.checkNotPurged(replica, source))
                .check(move -> checkNotRejected(planContext, replica, source))
                .check(move -> RelayLogLossCheck.check(planContext.topology(), replica, source.key()));
    }

    /** A MariaDB source rejects a replica whose position it has never had. */
    private static Optional<Refusal> checkNotRejected(PlanContext planContext, Replica replica, Instance source) {
        return lostTransactions(planContext, replica, source)
                .filter(_ -> replica.positioning() == Positioning.MARIADB_GTID);
    }

    /** Describes what a replica has from a former primary, and its new source lacks. Probes compare it only with its own source. */
    private static Optional<Refusal> lostTransactions(PlanContext planContext, Replica replica, Instance source) {
        if (!MoveChecks.isLeftBehind(planContext, replica.key()) || source.isReadOnly() || source.isReplica()) {
            return Optional.empty();
        }
        return replica.instance()
                .executedGtids()
                .flatMap(own -> source.executedGtids().map(held -> UnreplicatedTransactions.of(own, held)))
                .filter(lost -> !lost.isEmpty())
                .map(lost -> new Refusal(
                        RefusalCode.ERRANT_TRANSACTIONS,
                        replica.key() + " has transactions that " + source.key() + " never had: " + lost.toLine(),
                        "run rejoin-all, which rewinds or rebuilds it"));
    }

    /** Whether the replica uses GTID positioning and the source supports the same kind of GTID. */
    static boolean isPossible(Replica replica, Instance source) {
        return checkGtidCompatible(replica, source).isEmpty();
    }

    static Optional<Refusal> checkGtidCompatible(Replica replica, Instance source) {
        return switch (replica.positioning()) {
            case FILE_AND_POSITION ->
                Optional.of(new Refusal(
                                RefusalCode.NO_GTID,
                                replica.key() + " replicates by file and position",
                                "run enable-gtid first, or move it by position")
                        .because(Cause.GTID_INCOMPATIBLE.of(replica.key(), source.key())));
            case ORACLE_GTID ->
                source.gtid().supportsOracleGtid()
                        ? Optional.empty()
                        : Optional.of(Refusal.of(
                                        RefusalCode.NO_GTID,
                                        source.key() + " has gtid_mode "
                                                + (source.gtid().mode().isEmpty()
                                                        ? "OFF"
                                                        : source.gtid().mode()))
                                .because(Cause.GTID_INCOMPATIBLE.of(replica.key(), source.key())));
            case MARIADB_GTID ->
                source.version().isMariaDb()
                        ? Optional.empty()
                        : Optional.of(Refusal.of(
                                        RefusalCode.NO_GTID, source.key() + " is not MariaDB and has no MariaDB GTIDs")
                                .because(Cause.GTID_INCOMPATIBLE.of(replica.key(), source.key())));
        };
    }

    ServerSteps steps(OperationPolicy policy, FailurePolicy failurePolicy) {
        return steps(replica, source.key(), replica.positioning(), policy, failurePolicy);
    }

    /** Builds the steps of the move and their rollback. A replica that was stopped is repointed and stays stopped. */
    static ServerSteps steps(
            Replica replica,
            InstanceKey source,
            Positioning positioning,
            OperationPolicy policy,
            FailurePolicy failurePolicy) {
        List<Step> steps = new ArrayList<>();
        steps.add(replica.stopStep());
        if (mustWaitForSourceToCatchUp(replica)) {
            steps.add(new Step.ReadPositions(replica.key()));
            steps.add(new Step.AwaitSourceCatchUp(replica.key(), source, policy.replicaTimeout()));
        }
        steps.add(replica.changeSource(source, positioning));
        steps.addAll(replica.restartSteps());
        verificationStep(replica, policy).ifPresent(steps::add);
        List<Step> rollback = new ArrayList<>();
        rollback.add(replica.stopStep());
        rollback.add(replica.changeSource(replica.source(), positioning));
        rollback.addAll(replica.restartSteps());
        return new ServerSteps(replica.key(), failurePolicy, steps, rollback);
    }

    /**
     * Whether the move must wait for the new source to catch up with the replica, because a MariaDB source rejects a
     * replica that is ahead of it. There is no wait if the replica has errant transactions, because the source will
     * never receive those.
     */
    private static boolean mustWaitForSourceToCatchUp(Replica replica) {
        return replica.positioning() == Positioning.MARIADB_GTID
                && !replica.instance().gtid().hasErrant();
    }

    /** Returns a step that verifies replication, if the replica was replicating before the move. */
    static Optional<Step> verificationStep(Replica replica, OperationPolicy policy) {
        return replica.runningThreads()
                .filter(threads -> threads == Step.Threads.BOTH
                        && replica.channel().sqlThread().isRunning())
                .map(threads -> Step.AwaitReplicating.withSettleTime(
                        replica.key(), replica.channel().name(), policy.replicaTimeout()));
    }

    List<String> risks(PlanContext planContext) {
        OperationPolicy policy = planContext.policy();
        List<String> risks = new ArrayList<>();
        lostTransactions(planContext, replica, source).map(Refusal::message).ifPresent(risks::add);
        risks.addAll(Risks.ofStoppedThreads(replica));
        risks.addAll(Risks.ofVersions(replica.instance(), source));
        if (replica.instance().gtid().hasErrant()) {
            risks.add(replica.key() + " has errant transactions: "
                    + replica.instance().gtid().errant().orElseThrow().toLine());
        }
        risks.addAll(Risks.ofErrantSource(replica.instance(), source));
        boolean isSourceLagging = source.isReplica()
                && source.lag().fold(lag -> lag.compareTo(policy.thresholds().maintenanceLag()) > 0, () -> true);
        if (isSourceLagging) {
            risks.add(source.key() + " is lagging or not replicating: " + replica.key() + " will lag too");
        }
        return risks;
    }
}
