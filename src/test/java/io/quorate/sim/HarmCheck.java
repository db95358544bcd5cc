package io.quorate.sim;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.sim.Faults.OutagePeriod;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks {@link Invariant#DO_NO_HARM} for one cluster whose faults have stopped changing. */
final class HarmCheck {

    /** A fault that begins this shortly before a failover is not in its diagnosis. */
    private static final long DIAGNOSIS_NANOS = Duration.ofMillis(100).toNanos();

    private final Simulation sim;
    private final Faults faults;
    private final ScenarioCluster cluster;
    private final CheckedCluster checked;

    private HarmCheck(Simulation sim, ScenarioCluster cluster) {
        this.sim = sim;
        this.faults = sim.faults();
        this.cluster = cluster;
        this.checked = cluster.checked();
    }

    /** Blocks until clients can commit, unless they could not without Quorate either. */
    static void run(Simulation sim, ScenarioCluster cluster) {
        new HarmCheck(sim, cluster).awaitCommit();
    }

    private void awaitCommit() {
        // A replay can win a race between the servers that the real run lost, so it proves nothing about an untouched
        // cluster.
        if (cluster.canCommit() || cluster.isUntouched() || !ObservedRun.canCommit(sim, cluster)) {
            return;
        }
        sim.recordCoverage(Coverage.OBSERVED_RUN);
        long startNanos = sim.clock().nanoTime();
        while (!cluster.canCommit()
                && !isForbiddenByDurability()
                && !isLeftAloneAndReported()
                && !isUndoWaitingForServer()
                && !(cluster.hasPrimaryDivergedFromCandidate() && hasCriticalFinding())
                && !isIsolationFenceWaiting()
                && !isLeaderUnableToGiveWay()
                && !isPrimaryBehindItsReplicas()
                && !hasSuccessorFailedInBlockPeriod()
                && !isStoppedAcknowledgerUnreachable()) {
            long waitedNanos = sim.clock().nanoTime() - Math.max(startNanos, faults.lastFaultChangeNanos(checked));
            if (waitedNanos > sim.invariants().settleTimeoutNanos()) {
                throw new InvariantViolation(
                        Invariant.DO_NO_HARM,
                        "clients of " + cluster.name() + " cannot commit, but could if Quorate had only observed: "
                                + cluster.describeServers());
            }
            sim.sleep(Duration.ofSeconds(1));
        }
    }

    private boolean isForbiddenByDurability() {
        List<SimServer> usableServers = checked.servers().stream()
                .filter(server -> faults.ongoingOutage(server).isEmpty()
                        && !faults.wasStopped(server)
                        && !server.isNewAtAddress()
                        && !(checked.isTampered(server)
                                && !server.source()
                                        .equals(Optional.of(cluster.primary().key())))
                        && !sim.tags(server.name()).containsKey(PendingCopy.TAG)
                        && !(server.isRejectedBySource()
                                && (faults.hasSourceLostData(server) || hasReplicatedErrantTransaction(server)))
                        && !(server.isApplierBroken()
                                && !cluster.primary().executed().contains(server.executed()))
                        && !isFencedWithOwnWrites(server)
                        && !isIndirectReplica(server)
                        && !hasFollowedReplacedPrimary(server)
                        && !needsManualRejoin(server)
                        && !waitsForRecoveriesToBeEnabled(server)
                        && !wasRightlyReplaced(server)
                        && !mustStayAsynchronous(server))
                .toList();
        Optional<OutagePeriod> primaryOutage = faults.ongoingOutage(cluster.primary());
        // Quorate cannot let commits continue on a primary that it cannot reach.
        boolean mustWait = checked.blocksWrites()
                || (cluster.isOrWasLossless() && primaryOutage.isPresent())
                || checked.setting(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS)
                || (cluster.primary().isWritable() && hasLostAcknowledgerSinceFailover())
                || isSemiSyncEnforcedOnSuccessor();
        return mustWait
                && (primaryOutage
                                .filter(period -> period.outage.affectsReplicas())
                                .isPresent()
                        || !checked.canAcknowledge(cluster.primary(), usableServers));
    }

    /** The replicas of an errant server have its errant transactions too. */
    private boolean hasReplicatedErrantTransaction(SimServer server) {
        return checked.servers().stream()
                .filter(faults::hasErrantTransactions)
                .map(errant -> UnreplicatedTransactions.writtenBy(
                        server.executed(),
                        errant.instance().serverUuid(),
                        errant.instance().serverId()))
                .anyMatch(inherited -> !UnreplicatedTransactions.of(
                                inherited, cluster.primary().executed())
                        .isEmpty());
    }

    /** Without a durability or a semi-sync recovery, only an operator chooses the semi-sync replicas. */
    private boolean mustStayAsynchronous(SimServer server) {
        return hasLostAcknowledgerSinceFailover()
                && !cluster.plan().mayAdjustSemiSync()
                && !server.instance().semiSync().replicaEnabled();
    }

    /** A semi-sync priority demands semi-sync of every new primary, as {@code onTooFewReplicas=block} does. */
    private boolean isSemiSyncEnforcedOnSuccessor() {
        SimServer primary = cluster.primary();
        return cluster.plan().mayAdjustSemiSync()
                && checked.setting(DurabilityKeys.DURABILITY).equals("unmanaged")
                && primary.isWritable()
                && checked.recoveries().stream()
                        .anyMatch(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                                && recovery.successor().equals(Optional.of(primary.key())))
                && hasCriticalFinding();
    }

    /** A former primary that restarts writable can take writes before any probe sees it. */
    private boolean needsManualRejoin(SimServer server) {
        boolean hasRestartedWritable = faults.outages(server).stream().anyMatch(period -> period.restartsWritable);
        return sim.state()
                .recoveries()
                .serverStatuses()
                .of(server.key())
                .filter(ServerStatus::isLeftBehind)
                .filter(status -> status.role() == ServerStatus.Role.REPLICA
                        || (hasRestartedWritable && status.has(ServerStatus.Flag.REJOIN_REFUSED)))
                .filter(status -> status.has(ServerStatus.Flag.REJOIN_REFUSED)
                        || checked.setting(RecoveryKeys.AUTOMATIC_REJOIN).equals("never"))
                .isPresent();
    }

    /** No server rejoins while an operator has disabled recoveries. */
    private boolean waitsForRecoveriesToBeEnabled(SimServer server) {
        return sim.state().recoveries().areRecoveriesDisabled()
                && server.source().isEmpty()
                && sim.state()
                        .recoveries()
                        .serverStatuses()
                        .of(server.key())
                        .filter(ServerStatus::isLeftBehind)
                        .isPresent()
                && hasCriticalFinding();
    }

    /** Quorate does not move a replica in order to gain an acknowledger. */
    private boolean isIndirectReplica(SimServer server) {
        return server.source()
                .flatMap(sim.network()::find)
                .filter(source -> !checked.hasBeenPrimary(source))
                .isPresent();
    }

    /** A replica that restarts connects to its old source by itself, and only a person may give up what it receives there. */
    private boolean hasFollowedReplacedPrimary(SimServer server) {
        return faults.hadOutage(server, 0)
                && server.source()
                        .filter(sim.state().recoveries().serverStatuses()::isFenced)
                        .isPresent()
                && !cluster.primary().heldWrites().containsAll(server.heldWrites());
    }

    /**
     * A primary must stay read-only after a failed failover or takeover while it or the candidate cannot be reached, or if it has lost transactions.
     * An undo that had to wait for a server also waits for an operator's restraints.
     */
    private boolean isUndoWaitingForServer() {
        SimServer primary = cluster.primary();
        return primary.isReadOnly()
                && checked.recoveries().stream()
                        .filter(recovery -> recovery.kind().replacesPrimary()
                                && recovery.failure().key().equals(primary.key()))
                        .filter(recovery ->
                                !recovery.isRunning() && recovery.successor().isEmpty())
                        .anyMatch(recovery -> isUndoWaitingForServer(recovery, primary));
    }

    private boolean isUndoWaitingForServer(RecoveryRecord recovery, SimServer primary) {
        long startNanos = Invariants.toSimulatedNanos(recovery.startedAt());
        Stream<InstanceKey> earlierCandidates = sim.state()
                .recoveries()
                .serverStatuses()
                .findByPrimary(primary.key())
                .filter(status -> status.role() == ServerStatus.Role.CANDIDATE && status.isFenced())
                .map(ServerStatus::key);
        boolean isCandidateInDoubt = Stream.concat(
                        recovery.intent().flatMap(RecoveryRecord.RecoveryIntent::successor).stream(), earlierCandidates)
                .map(sim.network()::server)
                .filter(candidate -> faults.wasImpaired(candidate, startNanos))
                .filter(candidate -> faults.ongoingOutage(candidate).isPresent()
                        || (faults.mayHaveReusedErrantGtids(candidate) && hasCriticalFinding())
                        || cluster.operator().hasMaintenance()
                        || sim.state().recoveries().areRecoveriesDisabled())
                .findAny()
                .isPresent();
        return recovery.intent().isPresent()
                && (isCandidateInDoubt
                        || faults.ongoingOutage(primary).isPresent()
                        || ((faults.hasLostData(primary) || wasClosedAfterRestartByDeadLeader(recovery, primary))
                                && hasCriticalFinding()));
    }

    /** The next leader cannot tell that the process had started writable. */
    private boolean wasClosedAfterRestartByDeadLeader(RecoveryRecord recovery, SimServer primary) {
        RecoveryRecord first = sim.state().recoveries().attemptsUpTo(recovery).getFirst();
        return first.id() != recovery.id()
                && faults.outages(primary).stream()
                        .anyMatch(period -> period.restartsWritable
                                && period.endNanos >= Invariants.toSimulatedNanos(first.startedAt())
                                && period.endNanos <= Invariants.toSimulatedNanos(recovery.startedAt()));
    }

    /** The leader lifts an isolation fence only outside maintenance, and once a replica in another data center answers. */
    private boolean isIsolationFenceWaiting() {
        SimServer primary = cluster.primary();
        return sim.tags(primary.name()).containsKey(IsolationFence.TAG)
                && (cluster.operator().hasMaintenance()
                        || checked.servers().stream()
                                .filter(server -> !server.dataCenter().equals(primary.dataCenter()))
                                .allMatch(server -> faults.ongoingOutage(server).isPresent()
                                        || server.source().isEmpty()));
    }

    /** A real leader that alone misses the primary gives way. Simulated nodes compare what they reach only if they vote. */
    private boolean isLeaderUnableToGiveWay() {
        SimServer primary = cluster.primary();
        return !sim.configuration().get(RecoveryKeys.FAILURE_AGREEMENT).equals("quorum")
                && cluster.plan().hasProxy()
                && primary.isUnableToCommit()
                && hasCriticalFinding()
                && faults.ongoingOutage(primary)
                        .filter(period -> period.outage == Faults.Outage.CUT_FROM_LEADER)
                        .isPresent();
    }

    /** Only a person may open a primary that has lost transactions, or choose between them and those that it has taken since. */
    private boolean isPrimaryBehindItsReplicas() {
        SimServer primary = cluster.primary();
        return faults.hasLostData(primary)
                && hasCriticalFinding()
                && (primary.isReadOnly()
                        || checked.servers().stream()
                                .anyMatch(server -> server.isRejectedBySource()
                                        && !primary.heldWrites().containsAll(server.heldWrites())));
    }

    /** A candidate took writes while it was out of reach. Only a person may give them up. */
    private boolean isFencedWithOwnWrites(SimServer server) {
        return sim.state()
                        .recoveries()
                        .serverStatuses()
                        .of(server.key())
                        .filter(status -> status.isFenced() && status.role() == ServerStatus.Role.CANDIDATE)
                        .isPresent()
                && !cluster.primary().heldWrites().containsAll(server.heldWrites())
                && hasCriticalFinding();
    }

    /** {@code RecoveryPeriodBlockSeconds} forbids the failover of a new primary until an operator has acknowledged the last one. */
    private boolean hasSuccessorFailedInBlockPeriod() {
        SimServer primary = cluster.primary();
        Instant blockStart =
                sim.clock().instant().minusSeconds(checked.setting(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS));
        return faults.ongoingOutage(primary).isPresent()
                && hasCriticalFinding()
                && checked.recoveries().stream()
                        .filter(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                                && recovery.acknowledgement().isEmpty())
                        .filter(recovery -> recovery.successor().equals(Optional.of(primary.key())))
                        .anyMatch(recovery -> Invariants.isForced(recovery)
                                && recovery.startedAt().isAfter(blockStart));
    }

    /** Quorate has lost contact with a replica between stopping and starting it, and may not choose another acknowledger. */
    private boolean isStoppedAcknowledgerUnreachable() {
        return checked.setting(DurabilityKeys.DURABILITY).equals("unmanaged")
                && (!checked.setting(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER)
                        || checked.servers().stream()
                                .noneMatch(server -> server.isReplicating()
                                        && faults.ongoingOutage(server).isEmpty()))
                && cluster.primary().isWritable()
                && hasCriticalFinding()
                && checked.servers().stream()
                        .filter(server -> faults.ongoingOutage(server).isPresent())
                        .anyMatch(server -> sim.tags(server.name()).containsKey(StatementChecks.RECONNECT_TAG)
                                || sim.state()
                                        .clusterIntents()
                                        .changing(server.key())
                                        .isPresent());
    }

    /**
     * With {@code unmanaged}, the servers keep the semi-sync settings of an earlier durability. Quorate changes no server
     * that is in maintenance either, but a critical finding must then say that commits wait.
     */
    private boolean isLeftAloneAndReported() {
        return cluster.primary().isWritable()
                && (cluster.hasLeftoverSemiSync()
                        || ((cluster.operator().hasMaintenance()
                                        || isExactSemiSyncSuspended()
                                        || wasExactSemiSyncTurnedOff())
                                && hasCriticalFinding()));
    }

    /** Quorate does not turn unmanaged semi-sync off when a replica that a failover has counted on fails or is stopped. */
    private boolean hasLostAcknowledgerSinceFailover() {
        long promotedNanos = checked.recoveries().stream()
                .filter(recovery -> recovery.successor()
                        .equals(Optional.of(cluster.primary().key())))
                .mapToLong(recovery -> Invariants.toSimulatedNanos(recovery.startedAt()))
                .max()
                .orElse(Long.MAX_VALUE);
        boolean hasFailed = checked.servers().stream()
                .flatMap(server -> faults.ongoingOutage(server).stream())
                .anyMatch(period -> period.startNanos >= promotedNanos);
        boolean hasDiverged = checked.servers().stream()
                .anyMatch(server -> (needsManualRejoin(server) || hasFollowedReplacedPrimary(server))
                        && faults.hadOutage(server, promotedNanos));
        boolean wasStopped = faults.replicaFaults().stream()
                .anyMatch(fault -> checked.contains(fault.replica())
                        && faults.wasStopped(fault.replica())
                        && fault.nanos() >= promotedNanos);
        return checked.setting(DurabilityKeys.DURABILITY).equals("unmanaged")
                && (hasFailed || hasDiverged || wasStopped)
                && hasCriticalFinding();
    }

    /** {@code semiSync=exact} works through a recovery, and a downtime of the primary or disabled recoveries stop it. */
    private boolean isExactSemiSyncSuspended() {
        return checked.setting(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS)
                && (sim.state().recoveries().areRecoveriesDisabled()
                        || sim.leader()
                                .flatMap(leader ->
                                        leader.view().member(cluster.primary().key()))
                                .filter(primary ->
                                        primary.isDowntimedAt(sim.clock().instant()))
                                .isPresent());
    }

    /** The servers keep the settings that {@code semiSync=exact} has made. */
    private boolean wasExactSemiSyncTurnedOff() {
        return checked.setting(DurabilityKeys.DURABILITY).equals("unmanaged")
                && !checked.setting(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS)
                && !checked.setting(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER)
                && checked.recoveries().stream().anyMatch(recovery -> recovery.kind() == RecoveryKind.SEMI_SYNC);
    }

    private boolean hasCriticalFinding() {
        return sim.leader().stream()
                .flatMap(leader -> leader.view().clusterOf(cluster.primary().key()).stream()
                        .flatMap(view -> leader.services().ports().findings().ofCluster(view).stream()))
                .anyMatch(finding -> finding.severity() == FindingSeverity.CRITICAL);
    }

    /** A former primary need not become a replica. A stall within {@code stallSeconds} is no reason to lose it. */
    private boolean wasRightlyReplaced(SimServer server) {
        long stallNanos = Duration.ofSeconds(checked.setting(RecoveryKeys.PRIMARY_STALL_SECONDS))
                .minusMillis(200)
                .toNanos();
        return !server.isReplicating()
                && checked.recoveries().stream()
                        .filter(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                                && recovery.failure().key().equals(server.key()))
                        .anyMatch(recovery -> Invariants.isForced(recovery)
                                || couldSuccessorCommitAtStart(recovery)
                                || faults.outages(server).stream().anyMatch(period -> isSevere(period, stallNanos)));
    }

    /** A stalled primary is replaced early only if the successor can commit, unless another fault intervenes. */
    private boolean couldSuccessorCommitAtStart(RecoveryRecord failover) {
        long startNanos = Invariants.toSimulatedNanos(failover.startedAt());
        return (cluster.isOrWasLossless() || cluster.hasLosslessOptionFiles())
                && (failover.result()
                                .filter(RecoveryRecord.Result::isSuccessful)
                                .isPresent()
                        || checked.servers().stream()
                                .flatMap(server -> faults.outages(server).stream())
                                .anyMatch(period -> period.startNanos >= startNanos - DIAGNOSIS_NANOS));
    }

    private static boolean isSevere(OutagePeriod period, long stallNanos) {
        return period.outage.needsRestart() || period.endNanos - period.startNanos >= stallNanos;
    }
}
