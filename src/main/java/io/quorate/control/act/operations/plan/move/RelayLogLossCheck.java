package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;

/** Refuses to delete a replica's relay logs while they hold the last copy of a failed primary's commits. */
public final class RelayLogLossCheck {

    private RelayLogLossCheck() {}

    /**
     * Checks a change of source. It is allowed if the relay logs are applied, or if a reachable server has the same
     * transactions.
     */
    static Optional<Refusal> check(Topology topology, Replica replica, InstanceKey newSource) {
        return check(topology, replica, newSource, "changing the source of ");
    }

    /** Checks an operation that keeps the source. Returns the given plan, or a refusal if the steps would lose data. */
    public static PlanningResult refuseIfDataLoss(
            Topology topology, Replica replica, List<Step> steps, PlanningResult plan) {
        return actionThatDeletesRelayLogs(replica, steps)
                .<PlanningResult>flatMap(action -> check(topology, replica, replica.source(), action))
                .orElse(plan);
    }

    /**
     * Describes the first step that deletes the relay logs, as a message prefix to which the caller appends the server
     * name. While both threads are stopped, any {@code CHANGE REPLICATION SOURCE} deletes the relay logs, and so does
     * starting a thread on MariaDB with GTIDs.
     */
    private static Optional<String> actionThatDeletesRelayLogs(Replica replica, List<Step> steps) {
        boolean isIoRunning = replica.channel().ioThread() != ThreadState.STOPPED;
        boolean isSqlRunning = replica.channel().sqlThread() != ThreadState.STOPPED;
        for (Step step : steps) {
            boolean areBothStopped = !isIoRunning && !isSqlRunning;
            if (step instanceof Step.StopReplication stop) {
                isIoRunning &= stop.threads() == Threads.SQL;
                isSqlRunning &= stop.threads() == Threads.IO;
            } else if (step instanceof Step.StartReplication start) {
                if (areBothStopped && replica.positioning() == ReplicationChannel.Positioning.MARIADB_GTID) {
                    return Optional.of("starting replication with both threads stopped on ");
                }
                isIoRunning |= start.threads() != Threads.SQL;
                isSqlRunning |= start.threads() != Threads.IO;
            } else if (step instanceof Step.ResetReplication) {
                return Optional.of("resetting replication on ");
            } else if (areBothStopped && changesSourceOptions(step)) {
                return Optional.of("changing the replication settings with both threads stopped on ");
            }
        }
        return Optional.empty();
    }

    private static boolean changesSourceOptions(Step step) {
        return step instanceof Step.ChangeSource || step instanceof ChannelStep.SetDelay;
    }

    private static Optional<Refusal> check(Topology topology, Replica replica, InstanceKey newSource, String action) {
        Optional<GtidSet> executed = replica.instance().executedGtids();
        Optional<GtidSet> retrieved = replica.channel().retrievedGtids();
        if (!mayHoldLastCopy(topology, replica)) {
            return Optional.empty();
        }
        if (executed.isEmpty() || retrieved.isEmpty()) {
            return replica.channel().usesGtid() && hasUnappliedEvents(replica.channel())
                    ? Optional.of(new Refusal(
                            RefusalCode.ERRANT_TRANSACTIONS,
                            action + replica.key()
                                    + " would delete its relay logs, which hold unapplied events whose GTIDs are unknown",
                            remedy(replica)))
                    : Optional.empty();
        }
        GtidSet gtidsOnlyInRelayLogs = retrieved.get().subtract(executed.get());
        for (Member other : topology.members()) {
            if (other.isLastCheckValid() && !other.key().equals(replica.key())) {
                gtidsOnlyInRelayLogs = other.instance()
                        .flatMap(server ->
                                server.key().equals(newSource) ? receivedGtids(server) : server.executedGtids())
                        .map(gtidsOnlyInRelayLogs::subtract)
                        .orElse(gtidsOnlyInRelayLogs);
            }
        }
        return gtidsOnlyInRelayLogs.isEmpty()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.ERRANT_TRANSACTIONS,
                        action + replica.key() + " would delete its relay logs, which hold"
                                + " transactions that no reachable server has applied: "
                                + gtidsOnlyInRelayLogs.toLine(),
                        remedy(replica)));
    }

    private static String remedy(Replica replica) {
        String saveAdvice = "save them with mysqlbinlog and run RESET REPLICA";
        boolean canApply = replica.positioning() != ReplicationChannel.Positioning.MARIADB_GTID
                || replica.runningThreads().isPresent();
        return canApply ? "let its SQL thread apply them first, or " + saveAdvice : saveAdvice;
    }

    /** Judges by coordinates, for a channel that does not report the GTIDs that it has received. */
    public static boolean hasUnappliedEvents(ReplicationChannel channel) {
        return !channel.readCoordinates().isEmpty() && !channel.isSqlThreadUpToDate();
    }

    /**
     * A reachable ancestor has everything that the replica received, even if its last probe does not show that yet. Only the
     * replica's own connection shows that an unmonitored source is reachable.
     */
    private static boolean mayHoldLastCopy(Topology topology, Replica replica) {
        if (topology.sourceOf(replica.key()).flatMap(Member::instance).isEmpty()) {
            return !replica.channel().ioThread().isRunning() && hasUnappliedEvents(replica.channel());
        }
        return topology.members().stream()
                .filter(member -> member.isLastCheckValid() && !member.key().equals(replica.key()))
                .noneMatch(member -> topology.isAncestor(member.key(), replica.key()));
    }

    static Optional<GtidSet> receivedGtids(Instance server) {
        Optional<GtidSet> retrieved = server.channel().flatMap(ReplicationChannel::retrievedGtids);
        return server.executedGtids()
                .map(executed -> retrieved.map(executed::union).orElse(executed));
    }
}
