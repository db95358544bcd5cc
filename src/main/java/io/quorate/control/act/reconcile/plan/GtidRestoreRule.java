package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.model.GtidsOff;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Ends {@link GtidsOff}. That deletes the relay logs, so it waits until they hold no acknowledged commit that is not applied. */
final class GtidRestoreRule {

    /** The entry is stored before the statement is sent. */
    private static final Duration START_DELAY = Duration.ofSeconds(5);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** Short, because commits may wait for the replica meanwhile. */
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(2);

    private GtidRestoreRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        InstanceKey key = facts.key();
        GtidsOff entry = facts.record().get(GtidsOff.class).orElse(null);
        Instance server = facts.probedSince(
                        key, facts.firstSeenAt(GtidsOff.class).plus(START_DELAY))
                .orElse(null);
        if (entry == null
                || server == null
                || facts.topology()
                        .filter(cluster -> facts.obstacle(cluster).isEmpty())
                        .isEmpty()) {
            return Optional.empty();
        }
        ReplicationChannel channel = server.channels().stream()
                .filter(found -> found.name().equals(entry.channel()))
                .findFirst()
                .orElse(null);
        if (channel == null || (channel.usesGtid() && (!entry.isRestoring() || channel.isReplicating()))) {
            return Optional.of(facts.removal(GtidsOff.class));
        }
        if (channel.sqlError().isPresent()
                || facts.reachableInstance(channel.source()).isEmpty()
                || facts.statuses()
                        .of(channel.source())
                        .filter(ServerStatus::isUnresolved)
                        .isPresent()) {
            return Optional.empty();
        }
        boolean isReady = isReady(server, channel, entry);
        if (channel.isReplicating() && isReady != entry.isRestoring()) {
            return Optional.of(new ServerRepair.Commit(
                    RecordChange.put(key, facts.record(), new GtidsOff(entry.channel(), entry.received(), isReady))));
        }
        if (!entry.isRestoring() && !(isReady && channel.ioThread() == ThreadState.STOPPED)) {
            return Optional.empty();
        }
        return Optional.of(new ServerRepair.RunOperation(
                new Restore(key, channel.source(), entry),
                GtidsOff.TAG,
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        key + " replicates by GTID again",
                        /* logsSuccessAsWarning= */ false,
                        "Cannot turn GTIDs on again on " + key + " yet",
                        "Failed to turn GTIDs on again on " + key + "; retrying"),
                Optional.of(facts.removal(GtidsOff.class))));
    }

    /** Turning GTIDs off makes the coordinates equal, so they count only once the old relay logs are applied. */
    private static boolean isReady(Instance server, ReplicationChannel channel, GtidsOff entry) {
        return server.executedGtids()
                        .filter(executed -> executed.contains(entry.received()))
                        .isPresent()
                && (mayRefetch(server, channel)
                        || channel.isSqlThreadUpToDate()
                        || channel.lag().fold(lag -> lag.compareTo(APPLY_TIMEOUT) < 0, () -> false));
    }

    /** A delayed replica never catches up with a busy source. */
    private static boolean mayRefetch(Instance server, ReplicationChannel channel) {
        return !channel.configuredDelay().isZero() && !server.semiSync().replicaEnabled();
    }

    private record Restore(InstanceKey key, InstanceKey source, GtidsOff entry) implements SingleServerOperation {

        @Override
        public String name() {
            return "restore-gtid";
        }

        @Override
        public String describe() {
            return "turn GTIDs on again on " + key;
        }

        /** The source selects the cluster, and with it the channel of a multi-source replica. */
        @Override
        public List<InstanceKey> namedServers() {
            return List.of(key, source);
        }

        @Override
        public OperationScope scope(Topology knownTopology) {
            return OperationScope.changing(List.of(key)).alsoProbing(List.of(source));
        }

        @Override
        public PlanningResult plan(PlanContext context) {
            return context.requireReachable(source)
                    .then(_ -> context.requireReplica(key))
                    .plan(replica -> replica.source().equals(source)
                                    && replica.channel().name().equals(entry.channel())
                                    && (entry.isRestoring() || replica.channel().ioThread() == ThreadState.STOPPED)
                            ? restore(replica)
                            : PlanningResult.Refusal.of(RefusalCode.TOPOLOGY_CHANGED, key + " has just been changed"));
        }

        private PlanningResult restore(Replica replica) {
            String channel = replica.channel().name();
            List<Step> restart = entry.isRestoring()
                    ? List.of(new Step.StartReplication(key, channel, Threads.BOTH))
                    : replica.restartSteps();
            List<Step> steps = new ArrayList<>();
            if (!replica.channel().usesGtid()) {
                steps.add(new Step.StopReplication(key, channel, Threads.IO));
                if (!mayRefetch(replica.instance(), replica.channel())) {
                    steps.add(new Step.AwaitRelayLogsApplied(key, channel, APPLY_TIMEOUT));
                }
                steps.add(replica.stopStep());
                steps.add(replica.changeSource(source, Positioning.MARIADB_GTID));
            }
            steps.addAll(restart);
            return SingleServerPlans.ready("Turn GTIDs on again on " + key, key, steps, restart);
        }
    }
}
