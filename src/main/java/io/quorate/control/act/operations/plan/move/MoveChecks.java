package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.PurgedGtidCheck;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ReplicationCompatibility.Reason;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Downtime;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Preconditions for moving a replica. Each check returns a refusal, or empty if it passes. */
final class MoveChecks {

    private MoveChecks() {}

    /** A Group Replication member cannot be placed below another member of the same group. */
    static Optional<Refusal> checkDifferentGroup(Instance replica, Instance source) {
        boolean isSameGroup = replica.group().isPresent()
                && source.group().isPresent()
                && replica.group().get().groupName().equals(source.group().get().groupName());
        return isSameGroup
                ? Optional.of(Refusal.of(
                                RefusalCode.REPLICATION_CYCLE,
                                replica.key() + " and " + source.key() + " are members of the same replication group")
                        .because(Cause.SAME_GROUP.of()))
                : Optional.empty();
    }

    /** A server cannot replicate from itself or from one of its descendants. */
    static Optional<Refusal> checkNoCycle(PlanContext planContext, InstanceKey replica, InstanceKey source) {
        if (replica.equals(source)) {
            return Optional.of(Refusal.of(RefusalCode.REPLICATION_CYCLE, replica + " cannot replicate from itself")
                    .because(Cause.SAME_SERVER.of(replica)));
        }
        return planContext.topology().isAncestor(replica, source)
                ? Optional.of(new Refusal(
                                RefusalCode.REPLICATION_CYCLE,
                                source + " replicates from " + replica + ", directly or indirectly",
                                "move " + source + " out of that subtree first")
                        .because(Cause.TARGET_IS_DESCENDANT.of(source, replica)))
                : Optional.empty();
    }

    /** Applies the policy's checks of versions, binary log settings, server IDs, filters and delays. */
    static Optional<Refusal> checkCompatible(PlanContext planContext, Instance replica, Instance source) {
        List<Reason> reasons = planContext.policy().compatibility().check(replica, source);
        return reasons.isEmpty()
                ? Optional.empty()
                : Optional.of(Refusal.of(
                                RefusalCode.CANNOT_REPLICATE,
                                replica.key() + " cannot replicate from " + source.key() + ": "
                                        + String.join(
                                                "; ",
                                                reasons.stream()
                                                        .map(Reason::text)
                                                        .toList()))
                        .because(reasons.stream().map(Reason::detail).toList()));
    }

    /**
     * Refuses if the replica has the same {@code server_id} or {@code server_uuid} as an ancestor or another replica of
     * its new source. A replica discards events that carry its own {@code server_id}, and a source disconnects one of
     * two replicas that share an ID. Unreachable servers are ignored, because the replica may be their replacement.
     */
    static Optional<Refusal> checkUniqueIdentity(PlanContext planContext, Instance replica, Instance source) {
        Topology topology = planContext.topology();
        for (Member member : topology.members()) {
            boolean isUpstream = topology.isAncestor(member.key(), source.key());
            boolean isSibling = member.observation().upstream().equals(Optional.of(source.key()));
            if (member.key().equals(replica.key()) || !member.isLastCheckValid() || !(isUpstream || isSibling)) {
                continue;
            }
            Optional<String> duplicateId = member.instance().flatMap(other -> sharedIdentity(replica, other));
            if (duplicateId.isPresent()) {
                return Optional.of(new Refusal(
                        RefusalCode.CANNOT_REPLICATE,
                        replica.key() + " and " + member.key() + " both have " + duplicateId.get(),
                        "give " + replica.key() + " a new ID: set server_id, or delete auto.cnf and restart for a new"
                                + " server_uuid"));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> sharedIdentity(Instance replica, Instance other) {
        if (replica.isBinlogServer() || other.isBinlogServer()) {
            return Optional.empty();
        }
        if (replica.serverId() == other.serverId()) {
            return Optional.of("server_id " + replica.serverId());
        }
        return Optional.of(replica.serverUuid())
                .filter(uuid -> !uuid.isEmpty() && uuid.equals(other.serverUuid()))
                .map(uuid -> "server_uuid " + uuid);
    }

    /** Refuses if the source has purged transactions that the replica has not executed. */
    static Optional<Refusal> checkNotPurged(Replica replica, Instance source) {
        return PurgedGtidCheck.checkKnown(replica.instance(), source)
                .or(() -> PurgedGtidCheck.mayCatchUp(
                                replica.key(), replica.instance().executedGtids(), source)
                        .objection()
                        .map(reason -> new Refusal(
                                        RefusalCode.PURGED,
                                        reason,
                                        "choose a source that still has them, or restore " + replica.key()
                                                + " from a backup")
                                .because(Cause.PURGED_GTIDS.of(source.key(), replica.key()))));
    }

    /** Refuses if the replica uses GTIDs. Called only when the new source is known to have no compatible GTIDs. */
    static Optional<Refusal> checkKeepsGtid(Replica replica, InstanceKey source) {
        return replica.channel().usesGtid()
                ? Optional.of(new Refusal(
                                RefusalCode.NO_GTID,
                                replica.key() + " replicates by GTID, and " + source + " has no compatible GTIDs",
                                "run disable-gtid first to replicate by file and position")
                        .because(Cause.GTID_INCOMPATIBLE.of(replica.key(), source)))
                : Optional.empty();
    }

    /**
     * Refuses a method that would disable the replica's GTID positioning.
     *
     * @param method the method's name for the message, such as "matching"
     */
    static Optional<Refusal> checkKeepsGtid(Replica replica, String method) {
        return replica.channel().usesGtid()
                ? Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replica.key() + " replicates by GTID, which " + method + " would disable",
                        "use relocate or move-gtid, or run disable-gtid first to replicate by" + " file and position"))
                : Optional.empty();
    }

    /** A move by binlog coordinates requires that the replica is replicating and has little lag. */
    static Optional<Refusal> checkReplicatingWithinLag(Replica replica, PlanContext planContext) {
        if (replica.runningThreads().filter(Step.Threads.BOTH::equals).isEmpty()
                || !replica.channel().isReplicating()) {
            return Optional.of(new Refusal(
                            RefusalCode.WRONG_STATE,
                            replica.key() + " does not replicate: its I/O thread is "
                                    + replica.channel().ioThread() + " and its SQL thread is "
                                    + replica.channel().sqlThread(),
                            "a move by position needs both threads running")
                    .because(Cause.NOT_REPLICATING.of(replica.key())));
        }
        Duration maxLag = planContext.policy().thresholds().maintenanceLag();
        Duration delay = replica.channel().configuredDelay();
        return replica.instance()
                .lag()
                .fold(
                        lag -> lag.minus(delay).compareTo(maxLag) > 0
                                ? Optional.of(Refusal.of(
                                                RefusalCode.REPLICATION_LAG,
                                                replica.key() + " lags " + lag.toSeconds()
                                                        + " s; a move by position allows "
                                                        + maxLag.toSeconds()
                                                        + " s (ReasonableMaintenanceReplicationLagSeconds)")
                                        .because(Cause.LAG_TOO_HIGH.of(replica.key())))
                                : Optional.<Refusal>empty(),
                        () -> Optional.of(
                                Refusal.of(RefusalCode.REPLICATION_LAG, "the lag of " + replica.key() + " is unknown")
                                        .because(Cause.LAG_UNKNOWN.of(replica.key()))));
    }

    /** Whether a recovery has left the top server of this replica's topology behind. */
    public static boolean isLeftBehind(PlanContext planContext, InstanceKey replica) {
        return planContext.topology().roots().stream()
                .filter(root -> planContext.topology().isAncestor(root.key(), replica))
                .flatMap(root -> root.annotations().ownDowntimeAt(planContext.now()).stream())
                .anyMatch(Downtime::isLostInRecovery);
    }
}
