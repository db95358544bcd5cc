package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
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
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Collects independent moves of several replicas to one target. A replica that cannot be moved is reported with the
 * reason and does not affect the others.
 */
final class MoveBatch {

    private final PlanContext planContext;
    private final InstanceKey target;
    private final List<ServerSteps> stepsPerServer = new ArrayList<>();
    private final SortedMap<InstanceKey, String> skipped = new TreeMap<>();
    private final List<String> risks = new ArrayList<>();
    private Prediction prediction = Prediction.UNCHANGED;
    private RefusalCode firstRefusalCode = RefusalCode.NO_SUITABLE_SERVER;
    private List<Cause.Detail> firstRefusalCauses = List.of();

    MoveBatch(PlanContext planContext, InstanceKey target) {
        this.planContext = planContext;
        this.target = target;
    }

    /** Skips the servers that are no reachable replicas. */
    void addEach(List<InstanceKey> servers, Consumer<Replica> addMove) {
        for (InstanceKey key : servers) {
            Checked<Replica> replica = planContext.requireReplica(key);
            replica.refusal().ifPresent(refusal -> skip(key, refusal));
            replica.value().ifPresent(addMove);
        }
    }

    void addByGtid(InstanceKey replica, Instance source) {
        Checked<GtidMove> move = planContext
                .requireReplica(replica)
                .then(probedReplica -> GtidMove.check(planContext, probedReplica, source));
        move.value().ifPresent(validMove -> {
            risks.addAll(validMove.risks(planContext));
            add(validMove.steps(planContext.policy(), FailurePolicy.MARK_LOST));
        });
        move.refusal().ifPresent(refusal -> skip(replica, refusal));
    }

    /** Adds a move by Pseudo-GTID. */
    void addByPseudoGtid(InstanceKey replica, Instance source) {
        Checked<PseudoGtidMove> move = planContext
                .requireReplica(replica)
                .then(probedReplica -> PseudoGtidMove.check(planContext, probedReplica, source));
        move.value().ifPresent(validMove -> {
            risks.addAll(validMove.risks(planContext));
            add(validMove.steps(planContext, FailurePolicy.MARK_LOST));
        });
        move.refusal().ifPresent(refusal -> skip(replica, refusal));
    }

    /** Adds a move by GTID, or by Pseudo-GTID if only that is possible. */
    void addByGtidOrPseudoGtid(InstanceKey replica, Instance source) {
        boolean usesPseudoGtid = planContext
                .requireReplica(replica)
                .value()
                .filter(probedReplica -> PseudoGtidMove.isPossible(probedReplica, source))
                .isPresent();
        if (usesPseudoGtid) {
            addByPseudoGtid(replica, source);
        } else {
            addByGtid(replica, source);
        }
    }

    /** Adds a move that keeps the replica's position: by GTID, or at the same coordinates. */
    void addRepoint(InstanceKey replica, InstanceKey source) {
        Checked<Repoint.ReplicaAndSource> pair = planContext
                .requireReplica(replica)
                .then(probedReplica -> Repoint.check(probedReplica, source, planContext));
        pair.value().ifPresent(validPair -> {
            risks.addAll(Repoint.risks(validPair, planContext));
            add(Repoint.steps(validPair, planContext, FailurePolicy.MARK_LOST));
        });
        pair.refusal().ifPresent(refusal -> skip(replica, refusal));
    }

    void add(ServerSteps serverSteps) {
        stepsPerServer.add(serverSteps);
        prediction = prediction.withSource(serverSteps.key(), target);
    }

    void skip(InstanceKey replica, Refusal refusal) {
        if (skipped.isEmpty()) {
            firstRefusalCode = refusal.code();
            firstRefusalCauses = refusal.causes();
        }
        skipped.put(replica, refusal.message());
    }

    /** Records which server was chosen as the replicas' new source, so that the API response can report it. */
    MoveBatch withReportedNewSource(InstanceKey chosenServer) {
        prediction = prediction.withChosen(chosenServer);
        return this;
    }

    boolean isEmpty() {
        return stepsPerServer.isEmpty() && skipped.isEmpty();
    }

    Stage stage(String purpose) {
        return new Stage(purpose, stepsPerServer, planContext.policy().maxConcurrency());
    }

    Prediction prediction() {
        return prediction.withSkipped(skipped).withRisks(risks);
    }

    /** Refuses if every replica was skipped. Returns an empty plan if there are no replicas. */
    PlanningResult toResult(String purpose) {
        return toResult(Plan.of(stage(purpose)));
    }

    /** Like {@link #toResult(String)}, for a plan that has other stages besides the moves. */
    PlanningResult toResult(Plan plan) {
        if (stepsPerServer.isEmpty() && !skipped.isEmpty()) {
            List<String> reasons = new ArrayList<>();
            for (Map.Entry<InstanceKey, String> entry : skipped.entrySet()) {
                reasons.add(entry.getKey() + ": " + entry.getValue());
            }
            return Refusal.of(firstRefusalCode, "none of the replicas can be moved: " + String.join("; ", reasons))
                    .because(Cause.NO_MOVABLE_REPLICA.of(skipped.size()))
                    .because(firstRefusalCauses);
        }
        return new PlanningResult.Ready(stepsPerServer.isEmpty() ? Plan.EMPTY : plan, prediction());
    }
}
