package io.quorate.sim;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Checks {@link Invariant#CONVERGENCE}, {@link Invariant#TABLES_AGREE} and {@link Invariant#DURABILITY} at the end. */
final class FinalStateChecks {

    private static final List<String> TEMPORARY_TAGS =
            List.of(StatementChecks.RECONNECT_TAG, "original-net-timeout", "isolation-fence");

    /** How long to wait after a fault or a recovery, so that any reaction to it has begun. */
    private static final long QUIET_PERIOD_NANOS = Duration.ofSeconds(2).toNanos();

    /**
     * Longer than {@code PrimaryStallSeconds}, so that a failover that has not started yet is not mistaken for a
     * refused one.
     */
    private static final long QUIET_PERIOD_WITHOUT_PRIMARY_NANOS =
            Duration.ofSeconds(12).toNanos();

    private static final long MAX_TASK_WAIT_NANOS = Duration.ofSeconds(2).toNanos();

    private static final int MAX_FAILED_RECOVERIES_THAT_RESET_QUIET_PERIOD = 3;

    private final Simulation simulation;
    private final EventLoop loop;
    private final CheckedCluster cluster;
    private final long lastRecoveryEndNanos;

    /** The checks of one cluster at this moment. */
    FinalStateChecks(Simulation simulation, EventLoop loop, CheckedCluster cluster) {
        this.simulation = simulation;
        this.loop = loop;
        this.cluster = cluster;
        this.lastRecoveryEndNanos = lastRecoveryEndNanos(cluster);
    }

    /** A refused recovery is repeated for as long as the failure lasts, so only its first attempts count. */
    private static long lastRecoveryEndNanos(CheckedCluster cluster) {
        long endNanos = 0;
        int failedAttempts = 0;
        for (RecoveryRecord recovery : cluster.recoveries()) {
            failedAttempts = recovery.successor().isPresent() ? 0 : failedAttempts + 1;
            if (failedAttempts <= MAX_FAILED_RECOVERIES_THAT_RESET_QUIET_PERIOD) {
                endNanos = Math.max(
                        endNanos,
                        recovery.ended().map(Invariants::toSimulatedNanos).orElse(0L));
            }
        }
        return endNanos;
    }

    /** The first violation in the current state; empty if there is none. */
    Optional<InvariantViolation> violation() {

        return findUnfinishedWork()
                .or(this::findWrongPrimaryCount)
                .or(this::findUnreportedBrokenReplica)
                .or(this::findWrongRoute)
                .map(text -> new InvariantViolation(Invariant.CONVERGENCE, text))
                .or(() -> findTableMismatch().map(text -> new InvariantViolation(Invariant.TABLES_AGREE, text)))
                .or(() -> loop.stacksOfTasksWaitingSince(loop.now() - MAX_TASK_WAIT_NANOS).stream()
                        .findFirst()
                        .map(stack ->
                                new InvariantViolation(Invariant.NO_DEADLOCK, "a task is still blocked: " + stack)))
                .or(() -> simulation.network().unmodelledCalls().stream()
                        .findFirst()
                        .map(call -> new InvariantViolation(
                                Invariant.NO_EXCEPTION, "the simulation does not model this call: " + call)));
    }

    private long nanosSinceLastChange() {
        return loop.now() - Math.max(lastRecoveryEndNanos, simulation.faults().lastFaultChangeNanos());
    }

    private Optional<String> findUnfinishedWork() {
        if (nanosSinceLastChange() < QUIET_PERIOD_NANOS || simulation.leader().isEmpty()) {
            return Optional.of("there is no leader, or faults and recoveries have not stopped");
        }
        for (RecoveryRecord recovery : cluster.recoveries()) {
            if (recovery.isRunning() || recovery.hasPendingHooks()) {
                return Optional.of("recovery " + recovery.id()
                        + (recovery.isRunning() ? " is still running" : " has pending hooks"));
            }
        }
        for (SimServer server : reachable(cluster.servers())) {
            for (String tag : TEMPORARY_TAGS) {
                // A candidate that has no source keeps its tags until it has converged, and so does a replica that
                // waits for the primary.
                boolean waitsForPrimary =
                        primary().isEmpty() && status(server).equals(Optional.of(ServerStatus.State.REPOINT_PENDING));
                if (tagsOf(server).containsKey(tag) && server.source().isPresent() && !waitsForPrimary) {
                    return Optional.of(server.name() + " still has the tag " + tag);
                }
            }
            if (server.isNetTimeoutLowered() && !tagsOf(server).containsKey(StatementChecks.RECONNECT_TAG)) {
                return Optional.of(
                        server.name() + " still has replica_net_timeout lowered to " + server.netTimeoutSeconds());
            }
            if (status(server).equals(Optional.of(ServerStatus.State.REPOINT_PENDING))
                    && primary().isPresent()
                    // An unfinished copy claims the server, and repoints it when it ends.
                    && !tagsOf(server).containsKey(PendingCopy.TAG)
                    && !cluster.isTampered(server)) {
                return Optional.of(server.name() + " is still waiting to be repointed");
            }
        }
        return simulation.state().metadata().maintenances().values().stream()
                .filter(lock -> cluster.contains(lock.key()) && !isCopyBlocked(lock.key()))
                .filter(lock -> lock.ends()
                        .filter(simulation.clock().instant()::isBefore)
                        .isPresent())
                .findFirst()
                .map(lock -> lock.key() + " still has a maintenance lock");
    }

    private Optional<String> findWrongPrimaryCount() {
        List<String> writableHosts = reachableServers().stream()
                .filter(SimServer::isWritable)
                .map(SimServer::name)
                .toList();
        if (writableHosts.size() > 1) {
            return Optional.of(writableHosts + " are writable");
        }
        if (writableHosts.size() == 1) {
            return primary()
                    .filter(server ->
                            simulation.state().recoveries().serverStatuses().isFenced(server.key()))
                    .map(server -> server.name() + " is fenced but writable");
        }
        if (simulation.isSpare(cluster.newestPrimary()) || cluster.hasUnrecognizablePrimary()) {
            return Optional.empty();
        }
        if (cluster.servers().stream()
                        .noneMatch(server ->
                                server.isNewAtAddress() || simulation.faults().wasImpaired(server, 0))
                && simulation.faults().nodeFaultCount(0) <= 1
                && cluster.recoveries().stream().noneMatch(Invariants::isForced)) {
            return Optional.of(
                    "no server of " + cluster + " failed, but none of " + reachableServers() + " is writable");
        }
        SimNode leader = simulation.leader().orElseThrow();
        if (nanosSinceLastChange() < QUIET_PERIOD_WITHOUT_PRIMARY_NANOS || !isRefusalRecorded(leader)) {
            return Optional.of("no server is writable, and no reason for refusing a failover is recorded");
        }
        return viewsOf(leader).stream()
                .map(leader::readiness)
                .filter(readiness -> readiness.state() == Readiness.State.READY)
                .findFirst()
                .map(readiness -> "no server is writable, but the readiness check reports: " + readiness.description());
    }

    /**
     * Whether the leader has recorded why there is no primary: the last recovery of a primary failed with an
     * error, a diagnosis is blocked or not actionable, or a stranger at the primary's address has a critical finding.
     */
    private boolean isRefusalRecorded(SimNode leader) {
        if (isRestartedPrimaryLeftReadOnly() || tagsOf(cluster.newestPrimary()).containsKey(IsolationFence.TAG)) {
            return true;
        }
        List<RecoveryRecord> recoveries = cluster.recoveries().stream()
                .filter(recovery -> recovery.kind() != RecoveryKind.INTERMEDIATE_SOURCE)
                .toList();
        if (!recoveries.isEmpty()
                && recoveries
                        .get(recoveries.size() - 1)
                        .result()
                        .filter(result ->
                                !result.isSuccessful() && !result.errors().isEmpty())
                        .isPresent()) {
            return true;
        }
        for (ClusterView view : viewsOf(leader)) {
            if (cluster.newestPrimary().isNewAtAddress()
                    && leader.services().ports().findings().ofCluster(view).stream()
                            .anyMatch(finding -> finding.severity() == FindingSeverity.CRITICAL)) {
                return true;
            }
            for (Diagnosis diagnosis : view.diagnoses()) {
                if (view.recoveryRefusalReason(diagnosis.key()).isPresent()
                        || (diagnosis.code() != DiagnosisCode.NO_PROBLEM && !diagnosis.isActionable())) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * A primary that restarted read-only is recovered only if {@code RecoverNonWriteableMaster} is set and it has a
     * reachable replica. In all other cases it stays read-only, and only the {@code readiness} command reports it.
     */
    private boolean isRestartedPrimaryLeftReadOnly() {
        boolean recoversReadOnlyPrimaries = cluster.setting(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER);
        return reachableServers().stream()
                .filter(server -> !recoversReadOnlyPrimaries
                        || reachableServers().stream()
                                .noneMatch(replica -> replica.source().equals(Optional.of(server.key()))))
                .filter(server -> server.source().isEmpty()
                        && status(server)
                                .filter(state -> state != ServerStatus.State.REJOINED)
                                .isEmpty())
                .anyMatch(simulation.faults()::hasRestartedUnexpectedly);
    }

    /** A replica that had no fault must still replicate, unless a recovery reported it or its source is down. */
    private Optional<String> findUnreportedBrokenReplica() {
        SimServer primary = primary().orElse(null);
        for (SimServer server : cluster.untamperedServers()) {
            if (server == primary
                    || simulation.faults().wasImpaired(server, 0)
                    || simulation.faults().wasStopped(server)
                    || tagsOf(server).containsKey(PendingCopy.TAG)
                    || isReportedByRecovery(server)) {
                continue;
            }
            if (primary == null) {
                if (isLeftStopped(server)) {
                    return Optional.of(server.name() + " is still stopped, and no recovery reported it");
                }
                continue;
            }
            Optional<SimServer> source = server.source().map(simulation.network()::server);
            boolean isSourceUnavailable = source.filter(sourceServer ->
                            sourceServer != primary && sourceServer.source().isPresent())
                    .flatMap(simulation.faults()::ongoingOutage)
                    .isPresent();
            boolean isAttached = server.isReplicating()
                    && source.filter(sourceServer -> sourceServer == primary
                                    || sourceServer.source().isPresent())
                            .isPresent();
            boolean isAheadOfSource =
                    server.isRejectedBySource() && simulation.faults().hasSourceLostData(server);
            if (!isAttached
                    && !isSourceUnavailable
                    && source.filter(this::isFailedCandidate).isEmpty()
                    && !isAheadOfSource
                    && !simulation.faults().isCutOffByOperator(server)
                    && !holdsLostWrites(server, primary)) {
                return Optional.of(server.name() + " does not replicate from " + primary.name()
                        + ", and no recovery reported it; its source is " + server.source());
            }
        }
        return Optional.empty();
    }

    /** Quorate does not connect such a replica, because the replica has the only copy. */
    private boolean holdsLostWrites(SimServer replica, SimServer primary) {
        return simulation.network().writes().stream()
                .anyMatch(write ->
                        simulation.faults().affectedWrites().wasLostBy(primary, write) && replica.hasReceived(write));
    }

    /**
     * Even if there is no primary, a replica must keep trying to connect, so that it resumes when its source returns.
     */
    private static boolean isLeftStopped(SimServer server) {
        return server.instance()
                .channel()
                .filter(ReplicationChannel::isStoppedByOperator)
                .isPresent();
    }

    /** A clone waits for the donor's commits, which an operator may have blocked by stopping a replica. */
    private boolean isCopyBlocked(InstanceKey recipient) {
        return tagsOf(simulation.network().server(recipient)).containsKey(PendingCopy.TAG)
                && simulation.servers().stream().anyMatch(SimServer::isUnableToCommit);
    }

    /** A failed candidate may have no source, although it has never been the primary. */
    private boolean isFailedCandidate(SimServer server) {
        return isReportedByRecovery(server)
                && simulation.state().recoveries().involving(server.key()).stream()
                        .noneMatch(recovery -> recovery.kind().replacesPrimary());
    }

    private boolean isReportedByRecovery(SimServer server) {
        return simulation
                        .state()
                        .recoveries()
                        .serverStatuses()
                        .of(server.key())
                        .filter(ServerStatus::isUnresolved)
                        .isPresent()
                || cluster.recoveries().stream()
                        .flatMap(recovery -> recovery.result().stream())
                        .anyMatch(result -> result.lostReplicas().contains(server.key())
                                || result.errors().stream()
                                        .anyMatch(error ->
                                                error.contains(server.key().toString())));
    }

    private Optional<String> findWrongRoute() {
        return primary()
                .flatMap(primary -> simulation.proxies().of(cluster).stream()
                        .map(SimProxy::state)
                        .filter(state -> state.isHeld() || !state.writers().equals(List.of(primary.key())))
                        .findFirst()
                        .map(state -> "a proxy does not send writes to " + primary.name() + ": " + state));
    }

    private Optional<String> findTableMismatch() {
        SimServer primary = primary().orElse(null);
        if (primary == null) {
            return Optional.empty();
        }
        Set<Long> ignored = unreplicatedWrites(primary);
        Set<Long> expected = difference(primary.rows().values(), ignored);
        for (SimServer server : reachableServers()) {

            if (isInStepWith(server, primary)
                    && !tagsOf(server).containsKey("incomplete-data")
                    && !wasAwayWhileItsSourceLostData(server)
                    && !hasFollowedALossWithoutAnError(server)
                    && !isLeftBlockedBySemiSync(server, primary)) {
                Set<Long> actual = difference(server.rows().values(), ignored);
                // A commit that still waits for semi-sync is not in the primary's table yet.
                if (!actual.containsAll(expected)
                        || (actual.size() > expected.size() + primary.waitingCommits()
                                && !isReportedByRecovery(server)
                                && !simulation.faults().hasSourceLostData(server))) {
                    return Optional.of(server.name() + " replicates from " + primary.name() + ", but lacks the writes "
                            + difference(expected, actual) + " and has " + difference(actual, expected)
                            + " in addition");
                }
            }
        }
        return Optional.empty();
    }

    /** A simulated server reports that it syncs every commit, so only a replica that answers can show its loss. */
    private boolean wasAwayWhileItsSourceLostData(SimServer server) {
        Faults faults = simulation.faults();
        return server.source().flatMap(simulation.network()::find).stream()
                .flatMap(source -> faults.outages(source).stream())
                .filter(loss -> loss.hasLostData)
                .anyMatch(loss -> faults.outages(server).stream()
                        .anyMatch(away -> away.startNanos <= loss.endNanos && away.endNanos > loss.endNanos));
    }

    /** Its first attempt to reconnect has found the lost GTIDs reused already, so no probe could see it disconnected. */
    private boolean hasFollowedALossWithoutAnError(SimServer server) {
        return server.source().flatMap(simulation.network()::find).stream()
                .flatMap(source -> simulation.faults().outages(source).stream())
                .anyMatch(loss -> loss.hasLostData
                        && loss.restartsWritable
                        && loss.endNanos == loss.startNanos
                        && !server.hasHadIoErrorSince(loss.startNanos));
    }

    /** The server's option file blocks its applier, and Quorate corrects that only where it may also fail over. */
    private boolean isLeftBlockedBySemiSync(SimServer server, SimServer primary) {
        return SemiSyncVerdict.blocksApplier(server.instance())
                && viewsOf(simulation.leader().orElseThrow()).stream()
                        .noneMatch(view ->
                                cluster.policy().recoversPrimary(primary.key().toString(), view.alias()));
    }

    /** The IDs of the writes that need not be the same on all servers. */
    private Set<Long> unreplicatedWrites(SimServer primary) {
        return simulation.network().writes().stream()
                .filter(write -> write.isByAdministrator()
                        || isOfReplicaThatRestartedWritable(write)
                        || simulation.faults().affectedWrites().mayBeMissingOn(primary, write))
                .map(Write::id)
                .collect(Collectors.toSet());
    }

    private boolean isOfReplicaThatRestartedWritable(Write write) {
        return write.wasLoggedByReplica()
                && simulation.faults().outages(write.server()).stream().anyMatch(period -> period.restartsWritable);
    }

    private static Set<Long> difference(Collection<Long> all, Set<Long> excluded) {
        return all.stream().filter(id -> !excluded.contains(id)).collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isInStepWith(SimServer server, SimServer primary) {
        SimServer current = server;
        for (int hops = 0; hops < cluster.servers().size(); hops++) {
            if (!current.isReplicating()
                    || simulation.faults().ongoingOutage(current).isPresent()
                    || current.instance().configuredDelay().toNanos()
                            > simulation.invariants().settleTimeoutNanos()) {
                return false;
            }
            current = simulation.network().server(current.source().orElseThrow());
            if (current == primary) {
                return true;
            }
        }
        return false;
    }

    void checkDurability() {
        SimServer primary = primary().orElse(null);
        Faults faults = simulation.faults();
        List<Write> acknowledgedWrites = simulation.network().writes().stream()
                .filter(write -> cluster.contains(write.server()) && write.wasAcknowledgedByReplicas())
                .toList();
        if (primary == null || acknowledgedWrites.isEmpty()) {
            return;
        }
        simulation.recordCoverage(Coverage.SEMI_SYNC_COMMIT);
        for (Write write : acknowledgedWrites) {
            if (!primary.hasRowOf(write)
                    && !faults.affectedWrites().mayBeMissingOn(primary, write)
                    && !isLossReported(write)
                    && !LosslessChecks.wasAcknowledgedByLostReplicas(simulation, cluster, write)
                    && !write.receivers().stream()
                            .map(simulation::server)
                            .allMatch(server -> server.isNewAtAddress()
                                    || faults.wasImpaired(server, write.loggedAtNanos())
                                    || server.hasHiddenStatusSince(write.loggedAtNanos())
                                    || wasStartedWithUnmanagedSemiSync(server, write))) {
                throw new InvariantViolation(
                        Invariant.DURABILITY,
                        primary.name() + " lacks " + write.gtid().orElseThrow() + ", which " + write.receivers()
                                + " acknowledged");
            }
        }
    }

    /** An operator's start lets a replica acknowledge a primary that is being replaced, unless Quorate may disable its semi-sync. */
    private boolean wasStartedWithUnmanagedSemiSync(SimServer replica, Write write) {
        return cluster.setting(DurabilityKeys.DURABILITY).equals("unmanaged")
                && cluster.recoveries().stream()
                        .filter(recovery ->
                                recovery.failure().key().equals(write.server().key()))
                        .anyMatch(recovery -> simulation.faults().wasStartedDuring(replica, recovery));
    }

    /**
     * Whether a forced failover reported the loss of this write: it could not set the primary read-only, and it
     * lists every replica that acknowledged the write as lost. A replica that restarts also resumes its acknowledgements.
     */
    private boolean isReportedByForcedFailover(Write write) {
        return cluster.recoveries().stream()
                .filter(recovery -> Invariants.isForced(recovery)
                        && recovery.failure().key().equals(write.server().key())
                        && simulation
                                .faults()
                                .wasImpaired(write.server(), Invariants.toSimulatedNanos(recovery.startedAt())))
                .flatMap(recovery -> recovery.result().stream())
                .anyMatch(result -> !result.errors().isEmpty()
                        && write.receivers().stream()
                                .allMatch(host -> result.lostReplicas().contains(simulation.key(host))
                                        || simulation.faults().hadOutage(simulation.server(host), 0)));
    }

    private boolean isLossReported(Write write) {
        return isReportedByForcedFailover(write)
                || isReportedByFailoverOfLaterPrimary(write)
                || cluster.recoveries().stream()
                        .filter(recovery ->
                                recovery.failure().key().equals(write.server().key()))
                        .flatMap(recovery -> recovery.result().stream())
                        .anyMatch(result -> result.successor().isPresent()
                                && (!result.isSuccessful() || result.loss().isPresent()));
    }

    private boolean isReportedByFailoverOfLaterPrimary(Write write) {
        return cluster.recoveries().stream()
                .filter(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                        && Invariants.toSimulatedNanos(recovery.startedAt()) > write.loggedAtNanos()
                        && simulation.network().server(recovery.failure().key()).hasRowOf(write))
                .flatMap(recovery -> recovery.result().stream())
                .filter(result -> !result.isSuccessful())
                .flatMap(result -> result.successor().stream())
                .anyMatch(successor -> !simulation.network().server(successor).hasRowOf(write));
    }

    /** After a failover, the leader may see the servers as several clusters. */
    private List<ClusterView> viewsOf(SimNode leader) {
        return leader.view().clusters().stream()
                .filter(view -> view.topology().members().stream().anyMatch(member -> cluster.contains(member.key())))
                .toList();
    }

    private List<SimServer> reachableServers() {
        return reachable(cluster.untamperedServers());
    }

    private List<SimServer> reachable(List<SimServer> servers) {
        return servers.stream()
                .filter(server -> simulation
                        .faults()
                        .ongoingOutage(server)
                        .filter(this::makesUnreachableFromLeader)
                        .isEmpty())
                .toList();
    }

    /** A server that was cut off from an earlier leader is reachable from the current leader. */
    private boolean makesUnreachableFromLeader(Faults.OutagePeriod period) {
        return period.outage != Faults.Outage.CUT_FROM_LEADER
                || simulation
                        .raft()
                        .leader()
                        .map(period.disconnectedHosts::contains)
                        .orElse(true);
    }

    private Optional<SimServer> primary() {
        return reachableServers().stream().filter(SimServer::isWritable).findFirst();
    }

    private Optional<ServerStatus.State> status(SimServer server) {
        return simulation.state().recoveries().serverStatuses().of(server.key()).map(ServerStatus::state);
    }

    private Map<String, String> tagsOf(SimServer server) {
        return simulation.state().tagsOf(server.key());
    }
}
