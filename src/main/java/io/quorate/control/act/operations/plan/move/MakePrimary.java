package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Promotes a replica of a dead primary and moves its siblings below it by GTID. Unlike a failover, it runs no hooks and
 * does not select a candidate. Refuses if the primary is reachable or a sibling is ahead of the replica.
 */
public record MakePrimary(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "make-master";
    }

    @Override
    public String describe() {
        return "make " + replica + " the primary";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> serversToChange = new ArrayList<>(namedServers());
        Optional<InstanceKey> source = knownTopology.sourceOf(replica).map(Member::key);
        source.ifPresent(sourceKey -> knownTopology.replicasOf(sourceKey).forEach(m -> serversToChange.add(m.key())));
        return OperationScope.changing(serversToChange)
                .alsoProbing(source.stream().toList());
    }

    @Override
    public boolean isOrderToMakeWritable() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .check(probedReplica -> Replica.checkNotGroupSecondary(probedReplica.instance()))
                .check(probedReplica -> checkSourceIsDeadPrimary(probedReplica, planContext))
                .check(probedReplica -> checkNoSiblingAhead(probedReplica, planContext))
                .check(probedReplica ->
                        RelayLogLossCheck.check(planContext.topology(), probedReplica, probedReplica.source()))
                .plan(probedReplica -> buildPlan(probedReplica, planContext));
    }

    private static Optional<Refusal> checkSourceIsDeadPrimary(Replica probedReplica, PlanContext planContext) {
        Optional<Member> source = planContext.member(probedReplica.source());
        // Only the replica's connection shows the state of a source that Quorate has never probed.
        boolean isAlive = source.flatMap(Member::instance).isPresent()
                ? source.get().isLastCheckValid()
                : probedReplica.channel().ioThread().isRunning();
        if (isAlive) {
            return Optional.of(new Refusal(
                            RefusalCode.WRONG_STATE,
                            probedReplica.source() + " is reachable and is still the primary",
                            "use graceful-master-takeover to replace a running primary without data loss")
                    .because(Cause.SOURCE_REACHABLE.of(probedReplica.source())));
        }
        return source.flatMap(Member::instance).filter(Instance::isReplica).isPresent()
                ? Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                probedReplica.source() + " is not the primary but a replica itself",
                                "use make-local-master to replace an intermediate source")
                        .because(Cause.SOURCE_IS_REPLICA.of(probedReplica.source())))
                : Optional.empty();
    }

    private Optional<Refusal> checkNoSiblingAhead(Replica probedReplica, PlanContext planContext) {
        Optional<GtidSet> executed = probedReplica.instance().executedGtids();
        if (executed.isEmpty() || !probedReplica.channel().usesGtid()) {
            return Optional.of(new Refusal(
                    RefusalCode.NO_GTID,
                    replica + " replicates by file and position",
                    "use recover, which tries the other methods"));
        }
        for (Member sibling : planContext.replicasOf(probedReplica.source())) {
            if (sibling.isLastCheckValid() && mayBeAheadWithoutGtids(sibling, probedReplica)) {
                return Optional.of(new Refusal(
                        RefusalCode.NO_GTID,
                        sibling.key() + " has read further than " + replica + ", and its GTID set is unknown",
                        "use recover, which tries the other methods"));
            }
            Optional<GtidSet> siblingExecuted = sibling.instance()
                    .filter(i -> !i.key().equals(replica) && sibling.isLastCheckValid())
                    .flatMap(Instance::executedGtids)
                    .filter(siblingSet -> !executed.get().contains(siblingSet));
            if (siblingExecuted.isPresent()) {
                return Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                sibling.key() + " has transactions that " + replica + " lacks: "
                                        + siblingExecuted
                                                .get()
                                                .subtract(executed.get())
                                                .toLine(),
                                "make that replica the primary, or use recover")
                        .because(Cause.SIBLING_AHEAD.of(replica, sibling.key())));
            }
        }
        return Optional.empty();
    }

    private static boolean mayBeAheadWithoutGtids(Member sibling, Replica probedReplica) {
        return sibling.instance()
                .filter(server -> server.executedGtids().isEmpty())
                .flatMap(Instance::channel)
                .filter(channel -> channel.readCoordinates()
                                .compareTo(probedReplica.channel().executedCoordinates())
                        > 0)
                .isPresent();
    }

    private PlanningResult buildPlan(Replica probedReplica, PlanContext planContext) {
        MoveBatch moveBatch = new MoveBatch(planContext, replica);
        for (Member sibling : planContext.replicasOf(probedReplica.source())) {
            if (!sibling.key().equals(replica)) {
                moveBatch.addByGtid(sibling.key(), probedReplica.instance());
            }
        }
        Stage detachStage = Stage.of(
                "Disconnect " + replica + " from " + probedReplica.source(),
                ServerSteps.of(
                        replica,
                        FailurePolicy.ABORT,
                        probedReplica.stopStep(),
                        new Step.DetachSource(replica, probedReplica.channel().name(), probedReplica.source())));
        Stage makeWritableStage = Stage.of(
                "Make " + replica + " writable",
                ServerSteps.of(
                        replica,
                        FailurePolicy.ABORT,
                        new Step.SetReadOnly(
                                replica, /* readOnly= */ false, /* superReadOnly= */ false, Step.STATEMENT_TIMEOUT)));
        return new PlanningResult.Ready(
                Plan.of(
                        detachStage,
                        moveBatch.stage("Place the siblings of " + replica + " below it"),
                        makeWritableStage),
                moveBatch
                        .prediction()
                        .withoutSource(replica)
                        .withRisks(
                                List.of("if " + probedReplica.source() + " comes back, there will be two primaries")));
    }
}
