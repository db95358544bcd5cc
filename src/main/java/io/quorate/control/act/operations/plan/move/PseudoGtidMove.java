package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Points a replica that uses binlog coordinates at a new source by Pseudo-GTID. The replica's log is first compared
 * with the new source's binary log while the replica runs. The replica is then stopped, the remaining events are
 * compared, and it resumes after the last matched event. Only the replica is modified. If the logs differ, the replica
 * keeps its old source.
 */
record PseudoGtidMove(Replica replica, Instance source) {

    /** Generous, because searching a large log is slow and replication continues meanwhile. */
    private static final Duration PRECHECK_TIMEOUT = Duration.ofMinutes(10);

    static Checked<PseudoGtidMove> check(PlanContext planContext, Replica replica, Instance source) {
        return Checked.of(new PseudoGtidMove(replica, source))
                .check(move -> Replica.checkNotGroupSecondary(replica.instance()))
                .check(move -> MoveChecks.checkDifferentGroup(replica.instance(), source))
                .check(move -> MoveChecks.checkNoCycle(planContext, replica.key(), source.key()))
                .check(move -> MoveChecks.checkKeepsGtid(replica, "Pseudo-GTID matching"))
                .check(move -> checkPatternConfigured(planContext))
                .check(move -> checkNotBinlogServer(source))
                .check(move -> MoveChecks.checkCompatible(planContext, replica.instance(), source))
                .check(move -> checkNotInMaintenance(planContext, source.key()));
    }

    /** Whether the replica uses binlog coordinates and both servers have Pseudo-GTID entries in their logs. */
    static boolean isPossible(Replica replica, Instance source) {
        return !replica.channel().usesGtid() && replica.instance().usesPseudoGtid() && source.usesPseudoGtid();
    }

    private static Optional<Refusal> checkPatternConfigured(PlanContext planContext) {
        return planContext.policy().pseudoGtidSettings().pattern().isConfigured()
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.NO_PSEUDO_GTID,
                                "PseudoGTIDPattern is empty: logs cannot be matched",
                                "set AutoPseudoGTID to inject Pseudo-GTID entries, or PseudoGTIDPattern if you"
                                        + " inject them yourself")
                        .because(Cause.NO_PSEUDO_GTID_PATTERN.of()));
    }

    private static Optional<Refusal> checkNotBinlogServer(Instance source) {
        return source.isBinlogServer()
                ? Optional.of(new Refusal(
                                RefusalCode.CANNOT_REPLICATE,
                                source.key()
                                        + " is a binlog server: it relays its source's binary log and has none of its own",
                                "use relocate, which matches against the binlog server's source")
                        .because(Cause.MATCH_WITH_BINLOG_SERVER.of(source.key())))
                : Optional.empty();
    }

    private static Optional<Refusal> checkNotInMaintenance(PlanContext planContext, InstanceKey source) {
        return planContext
                .member(source)
                .filter(member -> member.annotations().isInMaintenanceAt(planContext.now()))
                .flatMap(member -> member.annotations().maintenance())
                .map(maintenance -> new Refusal(
                                RefusalCode.LOCKED,
                                source + " is in maintenance by " + maintenance.owner() + ": " + maintenance.reason(),
                                "wait for the maintenance to end, or run end-maintenance if it is stale")
                        .because(Cause.TARGET_IN_MAINTENANCE.of(source)));
    }

    ServerSteps steps(PlanContext planContext, FailurePolicy failurePolicy) {
        OperationPolicy policy = planContext.policy();
        List<Step> steps = new ArrayList<>();
        if (replica.runningThreads().isPresent()) {
            steps.add(Correlate.of(replica, source, policy, PRECHECK_TIMEOUT, /* isPrecheck= */ true));
        }
        if (mustApplyRelayLogsFirst(planContext)) {
            steps.add(new Step.AwaitRelayLogsApplied(
                    replica.key(), replica.channel().name(), policy.replicaTimeout()));
        }
        steps.add(replica.stopStep());
        steps.add(new Step.ReadPositions(replica.key()));
        steps.add(Correlate.of(replica, source, policy, policy.catchUpTimeout(), /* isPrecheck= */ false));
        steps.addAll(PositionMove.changeSource(
                replica, source.key(), new Position.CorrelatedWith(replica.key(), source.key()), policy));
        return new ServerSteps(replica.key(), failurePolicy, steps, PositionMove.rollback(replica));
    }

    /**
     * Whether to wait for the SQL thread before the move discards the relay logs. If the current source is unreachable,
     * the relay logs may hold the only copy of the unapplied events.
     */
    private boolean mustApplyRelayLogsFirst(PlanContext planContext) {
        boolean isSourceUnreachable = planContext
                .member(replica.source())
                .map(member -> !member.isLastCheckValid())
                .orElse(true);
        return isSourceUnreachable && replica.channel().sqlThread().isRunning();
    }

    List<String> risks(PlanContext planContext) {
        List<String> risks = new ArrayList<>();
        risks.addAll(Risks.ofStoppedThreads(replica));
        risks.addAll(Risks.ofVersions(replica.instance(), source));
        boolean isSourceLagging = source.isReplica()
                && source.lag()
                        .fold(
                                lag -> lag.compareTo(planContext
                                                .policy()
                                                .thresholds()
                                                .maintenanceLag())
                                        > 0,
                                () -> true);
        if (isSourceLagging) {
            risks.add(source.key() + " is lagging or not replicating: the move fails if that server is behind "
                    + replica.key());
        }
        if (Correlate.of(replica, source, planContext.policy(), PRECHECK_TIMEOUT, /* isPrecheck= */ true)
                        .logKinds()
                        .size()
                == 1) {
            risks.add(replica.key() + " is matched by its relay logs, which may no longer contain a Pseudo-GTID entry");
        }
        return risks;
    }
}
