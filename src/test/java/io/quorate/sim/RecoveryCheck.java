package io.quorate.sim;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.jobs.plan.SpareServerCheck.Risk;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.OutagePeriod;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Checks {@link Invariant#RECOVER} for one outage of a primary. It judges from the servers and the injected faults. */
final class RecoveryCheck {

    /** A replica that has been out for this long cannot hold a commit that the others lack. */
    static final Duration LONG_OUTAGE = Duration.ofSeconds(45);

    /** A replica is trusted once it has been free of faults for this long. */
    private static final Duration STEADY_TIME = Duration.ofSeconds(15);

    /** Covers detection, the slowest hooks of a plan, and the failover itself. */
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(25);

    private final Simulation sim;
    private final Faults faults;
    private final ScenarioCluster cluster;
    private final CheckedCluster checked;
    private final OutagePeriod failure;
    private final long steadySince;

    private RecoveryCheck(Simulation sim, ScenarioCluster cluster, OutagePeriod failure) {
        this.sim = sim;
        this.faults = sim.faults();
        this.cluster = cluster;
        this.checked = cluster.checked();
        this.failure = failure;
        this.steadySince = failure.startNanos - STEADY_TIME.toNanos();
    }

    /** If the primary is down and Quorate must replace it, blocks until clients can commit on a successor. */
    static void run(Simulation sim, ScenarioCluster cluster) {
        sim.faults()
                .ongoingOutage(cluster.primary())
                .filter(period -> period.outage.affectsReplicas())
                .ifPresent(period -> new RecoveryCheck(sim, cluster, period).awaitWrites());
    }

    private void awaitWrites() {
        for (Optional<SimServer> candidate = safeCandidate(); candidate.isPresent(); candidate = safeCandidate()) {
            if (cluster.primary() != failure.server && cluster.canCommit()) {
                sim.recordCoverage(Coverage.RECOVERY_CHECKED);
                return;
            }
            if (sim.clock().nanoTime() > deadlineNanos()) {
                throw new InvariantViolation(
                        Invariant.RECOVER,
                        "writes have not resumed "
                                + Duration.ofNanos(sim.clock().nanoTime() - failure.startNanos)
                                + " after " + failure.server + " failed, although " + candidate.get()
                                + " had every acknowledged commit: " + cluster.describeServers());
            }
            sim.sleep(Duration.ofMillis(200));
        }
    }

    private long deadlineNanos() {
        boolean isDisturbed = faults.nodeFaultCount(steadySince) > 0
                || faults.wasLagInjected(checked, steadySince)
                || faults.hadFailedStatement(failure.server, steadySince)
                || wasForcedFailoverRefused()
                || wasRefusedForStalledReplica()
                || hasReplicaBegunToConnect();
        int waitSeconds = checked.setting(RecoveryKeys.FAILURE_CONFIRMATION_SECONDS)
                + (failure.outage == Faults.Outage.KILL ? 0 : checked.setting(RecoveryKeys.PRIMARY_STALL_SECONDS));
        return Math.max(failure.startNanos, faults.lastNodeFaultEnd())
                + Duration.ofSeconds(waitSeconds).toNanos()
                + (isDisturbed ? sim.invariants().settleTimeoutNanos() : FAILOVER_TIME.toNanos());
    }

    /** Such a failover starts a short block period. */
    private boolean wasForcedFailoverRefused() {
        return checked.recoveries().stream()
                .filter(recovery -> Invariants.isForced(recovery)
                        && recovery.acknowledgement().isEmpty())
                .flatMap(recovery -> recovery.result().stream())
                .anyMatch(RecoveryRecord.Result::hasChangedNothing);
    }

    /** A stalled replica is not promoted, and may hold a commit alone. The failover is retried after a short block period. */
    private boolean wasRefusedForStalledReplica() {
        return checked.servers().stream().anyMatch(replica -> replica.wasStalledSince(failure.startNanos))
                && checked.recoveries().stream()
                        .filter(recovery -> Invariants.toSimulatedNanos(recovery.startedAt()) >= failure.startNanos)
                        .flatMap(recovery -> recovery.result().stream())
                        .anyMatch(RecoveryRecord.Result::hasChangedNothing);
    }

    /** When its stall ends, a MariaDB replica connects to the silent primary, and cannot be stopped until that attempt times out. */
    private boolean hasReplicaBegunToConnect() {
        return failure.outage != Faults.Outage.KILL
                && failure.server.flavor() == Flavor.MARIADB
                && checked.servers().stream()
                        .anyMatch(replica -> replica.wasStalledSince(failure.startNanos)
                                && !replica.wasStalledSince(sim.clock().nanoTime()));
    }

    /** A replica that Quorate can prove complete, and may promote; empty if the invariant does not apply. */
    private Optional<SimServer> safeCandidate() {
        List<SimServer> steadyReplicas =
                failure.replicas.stream().filter(this::isSteady).toList();
        // Beside a second replica that is stalled, nothing shows which of the two is still connected.
        boolean isAnyStalled = checked.servers().stream().anyMatch(replica -> replica.wasStalledSince(steadySince));
        boolean isNoReplicaInDoubt = checked.servers().stream()
                .allMatch(server ->
                        server == failure.server || isSteady(server) || (isLongGone(server) && !isAnyStalled));
        if (!failure.isOngoing()
                || !allowsFailover()
                || hasPreviewRuledOutFailover()
                || isKnownLossRefused()
                || isPossibleLossRefused()
                || !isNoReplicaInDoubt
                || hasJustRestartedAsAcknowledger(steadyReplicas)
                || steadyReplicas.size() < checked.setting(RecoveryKeys.FAILURE_CONFIRMATION_REPLICAS)
                || !wouldHaveEnoughAcknowledgers(steadyReplicas)) {
            return Optional.empty();
        }
        return steadyReplicas.stream()
                .filter(this::mayBePromoted)
                .filter(this::hasEveryAcknowledgedCommit)
                .findFirst();
    }

    private boolean allowsFailover() {
        return checked.policy().recoversPrimary(failure.server.key().toString(), cluster.name())
                && !cluster.operator().hasRestrained(failure.server, failure.startNanos)
                // This setting refuses a failover for any transaction that is still in a relay log.
                && !checked.setting(RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE)
                // The simulated servers have no ReplicationLagQuery, and this setting refuses an unknown lag.
                && checked.setting(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES) == 0
                && checked.recoveries().stream().noneMatch(this::startsBlockPeriod);
    }

    /** The policy covers every transaction of the primary's last probe. On MariaDB, those include unfinished commits. */
    private boolean isKnownLossRefused() {
        return checked.setting(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS)
                && sim.leader()
                        .flatMap(leader -> leader.view().clusterOf(failure.server.key()))
                        .flatMap(view -> view.topology().member(failure.server.key()))
                        .flatMap(Member::instance)
                        .flatMap(probed -> probed.gtid().executed())
                        .filter(written -> sim.clock().nanoTime() > deadlineNanos()
                                && failure.replicas.stream()
                                        .noneMatch(replica -> replica.executed().contains(written)))
                        .isPresent();
    }

    /** While the guarantee is suspended, only the primary could prove that a replica has its last commit. */
    private boolean isPossibleLossRefused() {
        return checked.isLossless()
                && !LosslessChecks.recordOf(sim, failure.server.key()).isGuaranteed();
    }

    private boolean hasPreviewRuledOutFailover() {
        return sim.state().jobRegistry().jobs().stream()
                .filter(job -> !job.state().hasEnded() || Invariants.toSimulatedNanos(job.updatedAt()) >= steadySince)
                .flatMap(job -> job.clusters().stream())
                .flatMap(work -> work.steps().stream())
                .anyMatch(step -> checked.contains(step.server()) && Risk.NO_FAILOVER.isAcceptedBy(step));
    }

    /** Planned work starts no block period. */
    private boolean startsBlockPeriod(RecoveryRecord recovery) {
        return !recovery.isPlanned()
                && recovery.acknowledgement().isEmpty()
                && Invariants.toSimulatedNanos(recovery.startedAt()) < failure.startNanos;
    }

    private boolean isSteady(SimServer replica) {
        return !faults.wasImpaired(replica, steadySince)
                && !faults.wasStopped(replica)
                && !faults.hasErrantTransactions(replica)
                && !(faults.hasLostData(failure.server)
                        && !replica.skippedWritesOf(failure.server).isEmpty())
                && !cluster.operator().hasRestrained(replica, failure.startNanos)
                && !replica.isDelayed()
                && !checked.isTampered(replica);
    }

    /** After a job's restart, an option file can make a replica acknowledge again. No probe rules out a second restart. */
    private boolean hasJustRestartedAsAcknowledger(List<SimServer> replicas) {
        long primaryProbedAtNanos = failure.startNanos
                - sim.configuration()
                        .duration(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                        .plusSeconds(2)
                        .toNanos();
        return checked.isLossless()
                && replicas.stream()
                        .filter(SimServer::isUp)
                        .map(SimServer::instance)
                        .anyMatch(replica -> (replica.semiSync().replicaEnabled()
                                        || LosslessChecks.recordOf(sim, failure.server.key())
                                                .servers()
                                                .contains(replica.key()))
                                && sim.clock().nanoTime() - replica.uptime().toNanos() > primaryProbedAtNanos);
    }

    private boolean isLongGone(SimServer server) {
        return faults.ongoingOutage(server)
                .filter(period -> period.outage.affectsReplicas()
                        && failure.startNanos - period.startNanos >= LONG_OUTAGE.toNanos())
                .isPresent();
    }

    /** With {@code block}, or with a semi-sync priority, the configuration may forbid commits on the successor. */
    private boolean wouldHaveEnoughAcknowledgers(List<SimServer> steadyReplicas) {
        boolean isSemiSyncEnforced = cluster.plan().mayAdjustSemiSync()
                && checked.setting(DurabilityKeys.DURABILITY).equals("unmanaged");
        List<SimServer> acknowledgers = steadyReplicas.stream()
                .filter(replica -> !isStalledAheadOfSuccessor(replica))
                .filter(replica -> !isSemiSyncEnforced
                        || replica.instance().semiSync().replicaEnabled()
                        || cluster.operator().promotionRule(replica) != PromotionRule.MUST_NOT)
                .toList();
        return !(checked.blocksWrites() || isSemiSyncEnforced)
                || steadyReplicas.stream()
                        .allMatch(successor -> checked.canAcknowledge(successor, acknowledgers)
                                && !(isSemiSyncEnforced && waitsForMoreThan(successor, acknowledgers)));
    }

    /** The failover could not read this replica, which therefore keeps its last transactions and stays out. */
    private boolean isStalledAheadOfSuccessor(SimServer replica) {
        return replica.wasStalledSince(failure.startNanos)
                && cluster.primary() != failure.server
                && sim.network().writes().stream()
                        .anyMatch(write ->
                                replica.hasReceived(write) && !cluster.primary().hasRowOf(write));
    }

    /** A server keeps its count when its cluster becomes unmanaged, and a failover never lowers it. */
    private static boolean waitsForMoreThan(SimServer successor, List<SimServer> acknowledgers) {
        return successor.isUp()
                && successor.instance().semiSync().waitForReplicas()
                        > acknowledgers.stream()
                                .filter(replica -> replica != successor)
                                .count();
    }

    private boolean mayBePromoted(SimServer replica) {
        boolean isInOtherDataCenter = !replica.dataCenter().equals(failure.server.dataCenter());
        return cluster.operator().promotionRule(replica) != PromotionRule.MUST_NOT
                && !(isInOtherDataCenter && checked.setting(RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER))
                && checked.setting(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS).stream()
                        .noneMatch(replica.name()::equals);
    }

    private boolean hasEveryAcknowledgedCommit(SimServer replica) {
        return sim.network().writes().stream()
                .filter(write -> write.server() == failure.server && write.isAcknowledged())
                .filter(write -> !write.isByAdministrator())
                .reduce((earlier, later) -> later)
                .map(replica::hasReceived)
                .orElse(true);
    }
}
