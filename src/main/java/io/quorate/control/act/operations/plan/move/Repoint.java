package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Points a replica at a source with the same history: its current source, another name for that source, or one of its
 * binlog servers. Without GTIDs the replica continues at the same coordinates, so the caller must ensure that the new
 * source has the same binary log. The source may be unreachable.
 *
 * @param below the source to point the replica at; empty for its current source
 */
public record Repoint(InstanceKey replica, Optional<InstanceKey> below) implements Operation {

    @Override
    public String name() {
        return "repoint";
    }

    @Override
    public String describe() {
        return "repoint " + replica + below.map(source -> " at " + source).orElse(" at its source");
    }

    @Override
    public List<InstanceKey> namedServers() {
        List<InstanceKey> keys = new ArrayList<>(List.of(replica));
        below.ifPresent(keys::add);
        return keys;
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> sources = new ArrayList<>(
                knownTopology.sourceOf(replica).stream().map(m -> m.key()).toList());
        below.ifPresent(sources::add);
        return OperationScope.changing(List.of(replica)).alsoProbing(sources);
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .then(probedReplica -> check(probedReplica, below.orElse(probedReplica.source()), planContext))
                .plan(pair -> buildPlan(pair, planContext));
    }

    record ReplicaAndSource(Replica replica, Instance source) {}

    static Checked<ReplicaAndSource> check(Replica replica, InstanceKey source, PlanContext planContext) {
        return Checked.of(replica)
                .check(probedReplica -> Replica.checkNotGroupSecondary(probedReplica.instance()))
                .check(probedReplica -> checkNotDetached(probedReplica, source))
                .then(probedReplica ->
                        planContext.requireKnown(source).map(instance -> new ReplicaAndSource(probedReplica, instance)))
                .check(pair ->
                        MoveChecks.checkNoCycle(planContext, pair.replica().key(), source))
                .check(pair ->
                        MoveChecks.checkCompatible(planContext, pair.replica().instance(), pair.source()))
                .check(Repoint::checkPosition)
                .check(pair -> RelayLogLossCheck.check(planContext.topology(), pair.replica(), source));
    }

    private static Optional<Refusal> checkNotDetached(Replica replica, InstanceKey source) {
        return source.isDetached()
                ? Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replica.key() + " is detached from " + source.reattached(),
                        "run reattach-replica, or name the source to repoint it at"))
                : Optional.empty();
    }

    private static Optional<Refusal> checkPosition(ReplicaAndSource pair) {
        Replica replica = pair.replica();
        if (replica.channel().usesGtid()) {
            return MoveChecks.checkNotPurged(replica, pair.source());
        }
        if (replica.channel().executedCoordinates().isEmpty()) {
            return Optional.of(Refusal.of(
                    RefusalCode.WRONG_STATE,
                    replica.key() + " has never applied an event, so its source coordinates are unknown"));
        }
        boolean isBehind = pair.source().isBinlogServer()
                && pair.source()
                                .binaryLog()
                                .coordinates()
                                .compareTo(replica.channel().executedCoordinates())
                        < 0;
        return isBehind
                ? Optional.of(Refusal.of(
                                RefusalCode.CANNOT_REPLICATE, pair.source().key() + " is behind " + replica.key())
                        .because(Cause.BINLOG_SERVER_BEHIND.of(pair.source().key())))
                : Optional.empty();
    }

    static PlanningResult buildPlan(ReplicaAndSource pair, PlanContext planContext) {
        InstanceKey key = pair.replica().key();
        InstanceKey source = pair.source().key();
        return new PlanningResult.Ready(
                Plan.of(Stage.of("Point " + key + " at " + source, steps(pair, planContext, FailurePolicy.ABORT))),
                Prediction.of(key, source).withRisks(risks(pair, planContext)));
    }

    static ServerSteps steps(ReplicaAndSource pair, PlanContext planContext, FailurePolicy failurePolicy) {
        Replica replica = pair.replica();
        List<Step> steps = new ArrayList<>();
        steps.add(replica.stopStep());
        if (replica.channel().usesGtid()) {
            steps.add(replica.changeSource(pair.source().key(), replica.positioning()));
        } else {
            steps.add(new Step.ReadPositions(replica.key()));
            steps.add(replica.changeSource(pair.source().key(), replica.executedPosition()));
        }
        steps.addAll(replica.restartSteps());
        if (isSourceReachable(pair, planContext)) {
            GtidMove.verificationStep(replica, planContext.policy()).ifPresent(steps::add);
        }
        return new ServerSteps(replica.key(), failurePolicy, steps, PositionMove.rollback(replica));
    }

    private static boolean isSourceReachable(ReplicaAndSource pair, PlanContext planContext) {
        return planContext
                .member(pair.source().key())
                .map(m -> m.isLastCheckValid())
                .orElse(false);
    }

    static List<String> risks(ReplicaAndSource pair, PlanContext planContext) {
        List<String> risks = new ArrayList<>();
        Replica replica = pair.replica();
        boolean isNewSource = !replica.source().equals(pair.source().key());
        if (isNewSource && !replica.channel().usesGtid()) {
            risks.add(replica.key() + " continues at the same file and position, which is correct only if "
                    + pair.source().key() + " has the same binary log as " + replica.source());
        }
        if (!isSourceReachable(pair, planContext)) {
            risks.add(
                    pair.source().key() + " is unreachable: " + replica.key() + " will not replicate until it is back");
        }
        risks.addAll(Risks.ofStoppedThreads(replica));
        risks.addAll(Risks.ofVersions(replica.instance(), pair.source()));
        if (isNewSource && replica.channel().usesGtid()) {
            risks.addAll(Risks.ofErrantSource(replica.instance(), pair.source()));
        }
        return risks;
    }
}
