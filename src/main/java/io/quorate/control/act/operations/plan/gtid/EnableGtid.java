package io.quorate.control.act.operations.plan.gtid;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.PurgedGtidCheck;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Switches a replica from binlog coordinates to GTID positioning. */
public record EnableGtid(InstanceKey key) implements SingleServerOperation {

    @Override
    public String name() {
        return "enable-gtid";
    }

    @Override
    public String describe() {
        return "switch GTID on for " + key;
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(namedServers())
                .alsoProbing(
                        knownTopology.sourceOf(key).map(Member::key).stream().toList());
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(key)
                .check(this::checkGtidOff)
                .check(replica -> planContext
                        .requireReachable(replica.source())
                        .check(source -> checkGtidSupported(replica, source))
                        .check(source -> PurgedGtidCheck.checkKnown(replica.instance(), source))
                        .check(source -> checkNotPurged(replica, source))
                        .check(source -> checkNoGap(replica, source, planContext))
                        .refusal())
                .plan(replica -> enable(replica, planContext));
    }

    private Optional<Refusal> checkGtidOff(Replica replica) {
        return replica.positioning() == Positioning.FILE_AND_POSITION
                ? Optional.empty()
                : Optional.of(Refusal.of(RefusalCode.WRONG_STATE, key + " uses GTID already")
                        .because(Cause.GTID_ALREADY_ON.of(key)));
    }

    private Optional<Refusal> checkGtidSupported(Replica replica, Instance source) {
        boolean isMariaDb = replica.instance().version().isMariaDb();
        if (isMariaDb) {
            return source.version().isMariaDb()
                    ? Optional.empty()
                    : Optional.of(Refusal.of(
                                    RefusalCode.NO_GTID,
                                    key + " is MariaDB and " + source.key() + " is not: their GTIDs differ")
                            .because(Cause.CANNOT_ENABLE_GTID.of(key)));
        }
        String modes = "gtid_mode is '" + replica.instance().gtid().mode() + "' on " + key + " and '"
                + source.gtid().mode() + "' on " + source.key();
        boolean isSupported = replica.instance().gtid().supportsOracleGtid()
                && source.gtid().mode().startsWith("ON");
        return isSupported
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.NO_GTID,
                                "GTID cannot be switched on for " + key + ": " + modes,
                                "set gtid_mode to ON on both")
                        .because(Cause.CANNOT_ENABLE_GTID.of(key)));
    }

    private Optional<Refusal> checkNotPurged(Replica replica, Instance source) {
        Optional<GtidSet> executed = replica.instance().executedGtids();
        Optional<GtidSet> purged = source.gtid().purged();
        if (executed.isEmpty() || purged.isEmpty() || executed.get().contains(purged.get())) {
            return Optional.empty();
        }
        return Optional.of(Refusal.of(
                        RefusalCode.PURGED,
                        source.key() + " has purged transactions that " + key + " has not executed: "
                                + purged.get().subtract(executed.get()).toLine())
                .because(Cause.CANNOT_ENABLE_GTID.of(key)));
    }

    /**
     * A MySQL replica that was restored without {@code gtid_purged} would apply old transactions again. Such a gap looks
     * like a backlog, so a replica that does not keep up must have all of the source's GTIDs.
     */
    private Optional<Refusal> checkNoGap(Replica replica, Instance source, PlanContext planContext) {
        boolean isComplete = replica.instance()
                .executedGtids()
                .flatMap(executed -> source.executedGtids().map(executed::contains))
                .orElse(false);
        return isComplete || replica.instance().version().isMariaDb() || keepsUp(replica, planContext)
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                key + " lacks GTIDs of " + source.key()
                                        + ", and may already have applied those transactions",
                                "let it catch up without a delay, then retry")
                        .because(Cause.CANNOT_ENABLE_GTID.of(key)));
    }

    private static boolean keepsUp(Replica replica, PlanContext planContext) {
        return replica.channel().isReplicating()
                && replica.channel().configuredDelay().isZero()
                && replica.instance()
                        .lag()
                        .fold(
                                lag -> lag.compareTo(planContext
                                                .policy()
                                                .thresholds()
                                                .maintenanceLag())
                                        <= 0,
                                () -> false);
    }

    private PlanningResult enable(Replica replica, PlanContext planContext) {
        Positioning positioning =
                replica.instance().version().isMariaDb() ? Positioning.MARIADB_GTID : Positioning.ORACLE_GTID;
        List<Step> steps = new ArrayList<>();
        if (positioning == Positioning.ORACLE_GTID && keepsUp(replica, planContext)) {
            planContext
                    .topology()
                    .instance(replica.source())
                    .flatMap(Instance::executedGtids)
                    .ifPresent(gtids -> steps.add(new Step.AwaitExecuted(
                            key,
                            gtids,
                            planContext
                                    .policy()
                                    .thresholds()
                                    .maintenanceLag()
                                    .plus(planContext.policy().replicaTimeout()))));
        }
        steps.add(replica.stopStep());
        if (positioning == Positioning.MARIADB_GTID) {
            steps.add(new BinlogStep.SetSlavePosFromCoordinates(
                    key, replica.channel().name(), replica.source()));
        }
        steps.add(replica.changeSource(replica.source(), positioning));
        steps.addAll(replica.restartSteps());
        if (replica.channel().isReplicating()) {
            steps.add(Step.AwaitReplicating.withSettleTime(
                    key, replica.channel().name(), planContext.policy().replicaTimeout()));
        }
        return SingleServerPlans.ready("Switch GTID on for " + key, key, steps, replica.restartSteps());
    }
}
