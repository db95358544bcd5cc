package io.quorate.reconcile;

import io.quorate.analysis.ForcedReconnect;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.model.claims.Claim;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.LeaderLease;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.plan.ClientStep;
import io.quorate.operations.run.TopologyProbe;
import io.quorate.reconcile.plan.DurabilityMessages;
import io.quorate.reconcile.plan.DurabilityPlanner;
import io.quorate.reconcile.plan.DurabilityRules;
import io.quorate.reconcile.plan.DurabilityStep;
import io.quorate.reconcile.plan.DurabilityStep.ServerChange;
import io.quorate.reconcile.plan.ServerFacts;
import io.quorate.recovery.run.RecoveryServices;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.MetadataChange;
import io.quorate.statemachine.ReplicatedState;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the steps of the {@link DurabilityPlanner} on one cluster, with new probes after each change. Blocks the
 * calling thread. Each instance is used once.
 *
 * <p>The servers are not locked, because a locked primary is not failed over. Instead each change of a server follows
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
    private final ServerConnections connections;
    private final InstanceKey primary;
    private final Instant startedAt;
    private final Set<InstanceKey> changedServers = new TreeSet<>();
    private SemiSyncCluster cluster;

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
        this.connections = new ServerConnections(services.gateways());
        this.primary = cluster.primary().key();
        this.startedAt = services.tasks().instant();
    }

    /** @param probeNow receives the servers whose published state is outdated afterwards */
    void run(Consumer<Set<InstanceKey>> probeNow) {
        if (nextStep(Optional.empty()).isEmpty() || !schedule.tryStart(primary, startedAt)) {
            return;
        }
        try (connections) {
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
            if (step == null) {
                return;
            } else if (step instanceof DurabilityStep.StoreRecord store) {
                mayContinue = madeChanges.add(List.of(store)) && store(store.acknowledgers());
            } else if (step instanceof DurabilityStep.RemoveRecord remove) {
                mayContinue = commit(new MetadataChange.DeleteTag(remove.server(), Acknowledgers.TAG));
            } else if (step instanceof ServerChange change) {
                boolean isRepeated = !madeChanges.add(identityOf(change));
                attempt(change, isRepeated);
                // Findings compare the published probes with the record, which may change next.
                probeNow.accept(new TreeSet<>(List.of(change.server(), primary)));
                earlier = Optional.empty();
                mayContinue = probe();
            } else {
                earlier = Optional.of(cluster);
                services.tasks().sleep(PROBE_GAP);
                mayContinue = probe();
            }
        }
    }

    /** Equal for two changes that have the same effect on the same server. */
    private static List<Object> identityOf(ServerChange change) {
        return List.of(
                change.getClass(),
                change.server(),
                change instanceof DurabilityStep.WaitForReplicas wait ? wait.count() : 0);
    }

    private Optional<DurabilityStep> nextStep(Optional<SemiSyncCluster> earlier) {
        Instant now = services.tasks().instant();
        return new DurabilityPlanner(cluster, earlier, services.log().state(), schedule.postponedServers(now), now)
                .nextStep();
    }

    /** Returns whether the primary is still reachable, and still the primary. */
    private boolean probe() {
        TopologyProbe probe = new TopologyProbe(connections, services.tasks(), REPLY_TIMEOUT);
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

    private boolean mayChange(InstanceKey server) {
        return DurabilityRules.obstacle(
                                services.log().state(),
                                cluster.topology(),
                                server,
                                services.tasks().instant())
                        .isEmpty()
                && isUndisturbed();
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
            if (mayChange(server)) {
                changedServers.add(server);
                if (apply(change, connections.to(server))) {
                    DurabilityMessages.ofChange(change)
                            .ifPresent(message -> report(server, message, /* isWarning= */ false));
                }
            }
        } catch (ServerException e) {
            postpone(server, String.valueOf(e.getMessage()));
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

    /** Returns false if the change was abandoned, because it is no longer allowed or needed. */
    private boolean apply(ServerChange change, ServerGateway gateway) throws ServerException {
        InstanceKey server = change.server();
        if (change instanceof DurabilityStep.LoadPlugins) {
            gateway.loadSemiSyncPlugins();
            services.gateways().rereadVariableNames(server);
        } else if (change instanceof DurabilityStep.PresetSource) {
            gateway.configureSemiSync(DurabilityPolicy.sourceSettings(1));
            gateway.limitSemiSyncStopWait();
        } else if (change instanceof DurabilityStep.DisableSource) {
            gateway.setSemiSyncSource(false);
        } else if (change instanceof DurabilityStep.WaitForReplicas wait) {
            if (wait.count() > 0) {
                // A takeover can make this server a semi-sync replica.
                gateway.limitSemiSyncStopWait();
                gateway.configureSemiSync(DurabilityPolicy.sourceSettings(wait.count()));
                if (!mayChange(server)) {
                    return false;
                }
            }
            gateway.setSemiSyncSource(wait.count() > 0);
        } else if (change instanceof DurabilityStep.EnableReplica enable) {
            gateway.requireRestartable(enable.channel().name());
            gateway.limitSemiSyncStopWait();
            if (!mayChange(server)) {
                return false;
            }
            gateway.setSemiSyncReplica(true);
            reconnect(server, enable.channel());
        } else if (change instanceof DurabilityStep.DisableReplica disable) {
            gateway.setSemiSyncReplica(false);
            disable.channelToReconnect().ifPresent(channel -> reconnect(server, channel));
        } else if (change instanceof DurabilityStep.ReleaseCommits) {
            // The write waits for an acknowledgement itself, so it gets a short timeout.
            try (ServerGateway writer = services.gateways().withTimeout(server, REPLY_TIMEOUT)) {
                writer.binaryLogs().writePseudoGtid(ClientStep.ReleaseCommits.STATEMENT);
            }
        } else if (change instanceof DurabilityStep.EndWait endWait) {
            return gateway.clients().endSemiSyncWait(endWait.receivedGtids());
        } else {
            throw new IllegalArgumentException("Internal error: no action for " + change);
        }
        return true;
    }

    /** A forced reconnect is finished by the next leader if this node fails while the I/O thread is stopped. */
    private void reconnect(InstanceKey replica, ReplicationChannel channel) {
        CompletableFuture<ForcedReconnect> result = new CompletableFuture<>();
        if (mayChange(replica)
                && reconnects.mayStart(replica, channel.source())
                && reconnects
                        .start(replica, channel, services.tasks().instant(), result::complete)
                        .isPresent()) {
            services.tasks().waitFor(result, RECONNECT_TIMEOUT);
        }
    }

    private boolean store(Acknowledgers record) {
        Acknowledgers before = ServerFacts.tag(services.log().state(), primary, Acknowledgers.TAG)
                .flatMap(Acknowledgers::parse)
                .orElse(Acknowledgers.NONE);
        boolean isStored = commit(new MetadataChange.PutTag(primary, Acknowledgers.TAG, record.toTag()));
        if (isStored) {
            // A failover compares the record with the primary's number of semi-sync clients.
            changedServers.add(primary);
            DurabilityMessages.ofRecord(primary, before, record)
                    .ifPresent(message -> report(primary, message, record.count() < before.count()));
        }
        return isStored;
    }

    private boolean commit(Change change) {
        return services.tasks().await(services.log().propose(change)).isDone();
    }
}
