package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.TopologyProbe;
import io.quorate.control.act.reconcile.plan.DurabilityPlanner;
import io.quorate.control.act.reconcile.plan.DurabilityRules;
import io.quorate.control.act.reconcile.plan.DurabilityStep;
import io.quorate.control.act.reconcile.plan.DurabilityStep.ServerChange;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerRecord;
import io.quorate.model.Topology;
import io.quorate.model.claims.Claim;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the steps of the {@link DurabilityPlanner} on one cluster, with new probes after each change. Blocks the
 * calling thread. Each instance is used once.
 *
 * <p>The work stores no claim, so a failover never waits for it. Instead each change of a server follows
 * this order: commit the weaker record, check that no recovery has started, send the statement. A failover that starts
 * later therefore reads the weaker record.
 */
final class DurabilityAction {

    private static final Logger LOG = LoggerFactory.getLogger(DurabilityAction.class);
    private static final String AUDIT_TYPE = "durability";
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** A replica that has received a position within this time counts as caught up. */
    private static final Duration PROBE_GAP = Duration.ofMillis(500);

    private final RecoveryServices services;
    private final ForcedReconnects reconnects;
    private final DurabilitySchedule schedule;
    private final LeaderLease lease;
    private final ServerWriters writers;
    private final InstanceKey primary;
    private final Instant startedAt;
    private final Set<InstanceKey> changedServers = new TreeSet<>();
    private volatile SemiSyncCluster cluster;
    private volatile Optional<InstanceKey> serverBeingChanged = Optional.empty();

    DurabilityAction(
            RecoveryServices services,
            ForcedReconnects reconnects,
            DurabilitySchedule schedule,
            SemiSyncCluster cluster,
            LeaderLease lease) {
        this.services = services;
        this.reconnects = reconnects;
        this.schedule = schedule;
        this.lease = lease;
        this.cluster = cluster;
        this.writers = services.writers(
                WriteClaim.Kind.REPAIR, AUDIT_TYPE, lease, () -> serverBeingChanged.flatMap(this::obstacle));
        this.primary = cluster.primary().key();
        this.startedAt = services.tasks().instant();
    }

    /**
     * @param canWait see {@link DurabilitySchedule#tryStart}
     * @param probeNow receives the servers whose published state is outdated afterwards
     */
    void run(boolean canWait, Consumer<Set<InstanceKey>> probeNow) {
        if (nextStep(Optional.empty()).isEmpty() || !schedule.tryStart(primary, canWait, startedAt)) {
            return;
        }
        try (writers) {
            converge(probeNow);
        } finally {
            schedule.end(primary, services.tasks().instant());
            if (!changedServers.isEmpty()) {
                changedServers.add(primary);
                probeNow.accept(changedServers);
            }
        }
    }

    private void converge(Consumer<Set<InstanceKey>> probeNow) {
        Set<List<Object>> madeChanges = new HashSet<>();
        Optional<SemiSyncCluster> earlier = Optional.empty();
        boolean mayContinue = probe();
        while (mayContinue && isUndisturbed()) {
            DurabilityStep step = nextStep(earlier).orElse(null);
            switch (step) {
                case DurabilityStep.StoreRecord store ->
                    mayContinue = madeChanges.add(List.of(store)) && store(store.acknowledgers());
                case DurabilityStep.RemoveRecord remove ->
                    mayContinue = RecordChange.remove(remove.server(), recordOf(remove.server()), Acknowledgers.class)
                            .map(this::commit)
                            .orElse(true);
                case DurabilityStep.StoreRole store ->
                    mayContinue = commit(RecordChange.put(store.primary(), recordOf(store.primary()), store.role()));
                case DurabilityStep.Disconnect disconnect -> {
                    disconnect(disconnect.replica(), disconnect.reason());
                    earlier = Optional.empty();
                    mayContinue = probe();
                }
                case ServerChange change -> {
                    boolean isRepeated = !madeChanges.add(List.of(
                            change.server(),
                            change.steps().stream().map(Step::describe).toList()));
                    attempt(change, isRepeated);
                    // Findings compare the published probes with the record, which may change next.
                    probeNow.accept(new TreeSet<>(List.of(change.server(), primary)));
                    earlier = Optional.empty();
                    mayContinue = probe();
                }
                case null -> {
                    return;
                }
                default -> {
                    earlier = Optional.of(cluster);
                    services.tasks().sleep(PROBE_GAP);
                    mayContinue = probe();
                }
            }
        }
    }

    private Optional<DurabilityStep> nextStep(Optional<SemiSyncCluster> earlier) {
        Instant now = services.tasks().instant();
        return new DurabilityPlanner(
                        cluster,
                        earlier,
                        services.log().state(),
                        schedule.postponedServers(now),
                        schedule.recentDisconnects(now),
                        now)
                .nextStep();
    }

    /** Returns whether the primary is still reachable, and still the primary. */
    private boolean probe() {
        TopologyProbe probe = new TopologyProbe(writers.readers(), services.tasks(), REPLY_TIMEOUT);
        List<InstanceKey> replicas = cluster.topology().members().stream()
                .filter(server -> server.isLastCheckValid() && !server.key().equals(primary))
                .map(Member::key)
                .toList();
        Topology topology = probe.refresh(probe.refresh(cluster.topology(), replicas), List.of(primary));
        Optional<SemiSyncCluster> probed = SemiSyncCluster.of(topology, cluster.policy())
                .filter(result -> result.primary().key().equals(primary));
        cluster = probed.orElse(cluster);
        return probed.isPresent();
    }

    /** Whether this node still leads, the policy is unchanged, and no recovery has run since this action began. */
    private boolean isUndisturbed() {
        ReplicatedState state = services.log().state();
        return state.recoveries().recoveries().stream()
                        .filter(recovery ->
                                recovery.ended().filter(startedAt::isAfter).isEmpty())
                        .noneMatch(recovery -> Claim.of(recovery).covers(cluster.topology()))
                && !DurabilityRules.isPrimaryInDoubt(state, primary)
                && services.policies()
                        .of(cluster.topology().name())
                        .recovery()
                        .durability()
                        .equals(cluster.policy())
                && lease.rejectionReason().isEmpty();
    }

    private Optional<String> obstacle(InstanceKey server) {
        return DurabilityRules.obstacle(
                        services.log().state(),
                        cluster.topology(),
                        server,
                        services.tasks().instant())
                .or(() -> isUndisturbed()
                        ? Optional.empty()
                        : Optional.of("the leader, the policy or the primary may have changed"));
    }

    /** Returns whether all steps ran. A rejection by the guard is no failure. */
    private boolean execute(List<Step> steps, Consumer<String> onFailure) {
        InstanceKey server = steps.get(0).key();
        changedServers.add(server);
        serverBeingChanged = Optional.of(server);
        PlanReport report = new PlanExecutor(writers, services.tasks())
                .run(
                        Plan.of(Stage.of(
                                "Maintain semi-sync", new ServerSteps(server, ServerSteps.FailurePolicy.ABORT, steps))),
                        () -> obstacle(server),
                        stepReport -> {});
        if (report.guardRejection().isEmpty()) {
            report.abortingFailure().map(ServerStepsReport::describeState).ifPresent(onFailure);
        }
        return report.ranToCompletion();
    }

    /** A failure does not postpone the primary's other changes, on which commits can depend. */
    private void disconnect(Instance replica, String reason) {
        schedule.recordDisconnect(replica.key(), services.tasks().instant());
        if (execute(
                List.of(new ClientStep.DisconnectReplica(primary, replica)),
                failure -> RepairAudit.recordFailure(services, AUDIT_TYPE, primary, failure))) {
            report(
                    replica.key(),
                    "Disconnected " + replica.key() + " from " + primary + ", because " + reason,
                    /* isWarning= */ true);
        }
    }

    private void attempt(ServerChange change, boolean isRepeated) {
        InstanceKey server = change.server();
        if (isRepeated) {
            postpone(server, "the setting did not take effect");
            return;
        }
        // Commit even an unchanged record. An earlier proposal with an unknown outcome is then decided, and cannot
        // replace the record after the server has changed.
        if (!change.recordFirst().map(this::store).orElse(true)) {
            postpone(server, "the acknowledging replicas could not be stored");
            return;
        }
        try {
            if (change.channelToReconnect().isPresent()) {
                writers.to(server)
                        .requireRestartable(change.channelToReconnect().get().name());
            }
        } catch (ServerException e) {
            postpone(server, String.valueOf(e.getMessage()));
            return;
        }
        if (execute(change.steps(), failure -> postpone(server, failure))) {
            change.channelToReconnect().ifPresent(channel -> reconnect(server, channel));
            if (!change.message().isEmpty()) {
                report(server, change.message(), /* isWarning= */ false);
            }
        }
    }

    private void report(InstanceKey server, String message, boolean isWarning) {
        if (isWarning) {
            LOG.warn("{}", message);
        } else {
            LOG.info("{}", message);
        }
        RepairAudit.record(services, AUDIT_TYPE, server, message);
    }

    /** Only the first of a series of failures is audited. */
    private void postpone(InstanceKey server, String reason) {
        Duration delay = schedule.postpone(server, services.tasks().instant());
        LOG.warn("Failed to set up semi-sync on {}; retrying in {} s: {}", server, delay.toSeconds(), reason);
        if (delay.equals(DurabilitySchedule.FIRST_RETRY_DELAY)) {
            RepairAudit.recordFailure(
                    services, AUDIT_TYPE, server, "cannot set up semi-sync on " + server + ": " + reason);
        }
    }

    /** A forced reconnect is finished by the next leader if this node fails while the I/O thread is stopped. */
    private void reconnect(InstanceKey replica, ReplicationChannel channel) {
        CompletableFuture<ForcedReconnect> result = new CompletableFuture<>();
        if (obstacle(replica).isEmpty()
                && reconnects.mayStart(replica, channel.source(), ForcedReconnects.Purpose.REPAIR)
                && reconnects
                        .start(
                                replica,
                                channel,
                                ForcedReconnects.Purpose.REPAIR,
                                services.tasks().instant(),
                                result::complete)
                        .isPresent()) {
            if (services.tasks().waitFor(result, RECONNECT_TIMEOUT)
                    && services.tasks().await(result).result() == ForcedReconnect.Result.INCONCLUSIVE) {
                retryDeniedLogin(replica, channel.name());
            }
        }
    }

    /** A replica with an outdated password was still connected until this action restarted its I/O thread. */
    private void retryDeniedLogin(InstanceKey replica, String channel) {
        try {
            if (writers.to(replica)
                    .readStatus()
                    .channel(channel)
                    .filter(found -> found.isDenied() && found.sqlThread().isRunning())
                    .isPresent()) {
                execute(
                        List.of(new Step.AwaitReplicating(replica, channel, RECONNECT_TIMEOUT)),
                        failure -> postpone(replica, failure));
            }
        } catch (ServerException e) {
            postpone(replica, String.valueOf(e.getMessage()));
        }
    }

    private boolean store(Acknowledgers record) {
        ServerRecord seen = recordOf(primary);
        Acknowledgers before = seen.get(Acknowledgers.class).orElse(Acknowledgers.NONE);
        boolean isStored = commit(RecordChange.put(primary, seen, record));
        if (isStored) {
            // A failover compares the record with the primary's number of semi-sync clients.
            changedServers.add(primary);
            if (before.count() != record.count() || !before.servers().equals(record.servers())) {
                report(primary, describe(before, record), record.count() < before.count());
            }
        }
        return isStored;
    }

    private String describe(Acknowledgers before, Acknowledgers after) {
        String servers = after.servers().stream().map(InstanceKey::toString).collect(Collectors.joining(", "));
        if (after.isGuaranteed()) {
            return "Every acknowledged commit of " + primary + " is on at least " + after.count() + " of " + servers;
        }
        return before.isGuaranteed()
                ? "Commits of " + primary + " are no longer guaranteed to survive a failover"
                : "Chose " + servers + " to acknowledge the commits of " + primary;
    }

    private ServerRecord recordOf(InstanceKey server) {
        return services.log().state().recordOf(server);
    }

    private boolean commit(Change change) {
        return services.tasks().await(services.log().propose(change)).isDone();
    }
}
