package io.quorate.sim;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.model.IncompleteData;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Checks each promotion and its recorded result: {@link Invariant#HEALTHY_PRIMARY_KEPT},
 * {@link Invariant#COMPLETE_SUCCESSOR} and {@link Invariant#SUCCESSOR_IS_WRITABLE}.
 */
final class PromotionChecks implements SimRaft.Listener {

    /** Quorate must notice within this time that a failed primary is reachable again. */
    private static final long RETURN_GRACE_NANOS = Duration.ofSeconds(2).toNanos();

    /** With lossless semi-sync, a failover does not wait for {@code PrimaryStallSeconds}. It still takes this long,
     * because two pings must time out and a forced reconnect must fail. */
    private static final Duration SHORTEST_STALL = Duration.ofSeconds(1);

    private final Simulation simulation;
    private final EventLoop loop;

    /** Maps each successor to the data loss that the result of its recovery must report. */
    private final Map<SimServer, String> lossesToReport = new HashMap<>();

    PromotionChecks(Simulation simulation, EventLoop loop) {
        this.simulation = simulation;
        this.loop = loop;
    }

    void checkBeforeStatement(Statement statement) {
        SimServer server = statement.server();
        if (statement.kind() == Statement.Kind.SET_READ_ONLY
                && server.isWritable()
                && simulation.state().recoveries().serverStatuses().isFenced(server.key())) {
            simulation.recordCoverage(Coverage.FENCE);
        }
        simulation.checkedCluster(server).runningRecoveries().stream()
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && !recovery.failure().key().equals(server.key()))
                .findFirst()
                .ifPresent(recovery -> checkBeforeStatement(statement, recovery));
    }

    private void checkBeforeStatement(Statement statement, RecoveryRecord recovery) {
        SimServer failedPrimary = simulation.network().server(recovery.failure().key());
        boolean isAutomatic = recovery.kind() == RecoveryKind.PRIMARY && !Invariants.isForced(recovery);
        if (statement.kind() == Statement.Kind.RESET_REPLICATION && isAutomatic) {
            checkPrimaryHasFailed(failedPrimary, statement);
        } else if (statement.kind() == Statement.Kind.MAKE_WRITABLE
                && !statement.server().isWritable()) {
            checkSuccessorHasAllCommits(statement.server(), failedPrimary, recovery);
        } else if (statement.kind() == Statement.Kind.CHANGE_SOURCE
                && recovery.intent()
                        .flatMap(RecoveryRecord.RecoveryIntent::successor)
                        .equals(Optional.of(statement.server().key()))) {
            simulation.recordCoverage(Coverage.CATCH_UP);
        }
    }

    private void checkPrimaryHasFailed(SimServer primary, Statement resetStatement) {
        Faults faults = simulation.faults();
        // Quorate checks whether the primary is back before it promotes. A fault of the node or of the candidate
        // can delay the promotion after that check.
        boolean isDelayed =
                faults.wasImpaired(resetStatement.server(), resetStatement.sentAtNanos() - RETURN_GRACE_NANOS)
                        || faults.lastNodeFaultEnd() >= resetStatement.sentAtNanos() - RETURN_GRACE_NANOS;
        long since = isDelayed ? 0 : resetStatement.sentAtNanos() - RETURN_GRACE_NANOS;
        List<Faults.OutagePeriod> outages = faults.outages(primary);
        boolean hasFailed = outages.stream()
                        .anyMatch(period -> period.outage.affectsReplicas() && justifiesFailover(period, primary))
                && outages.stream().anyMatch(period -> period.endNanos >= since || period.hasLostData);
        if (!hasFailed) {
            loop.fail(new InvariantViolation(
                    Invariant.HEALTHY_PRIMARY_KEPT,
                    resetStatement.server().name() + " was promoted although " + primary.name() + " is healthy"));
        }
    }

    private boolean justifiesFailover(Faults.OutagePeriod period, SimServer primary) {
        Duration stallPeriod = primary.instance().semiSync().sourceEnabled()
                ? SHORTEST_STALL
                : Duration.ofSeconds(simulation.checkedCluster(primary).setting(RecoveryKeys.PRIMARY_STALL_SECONDS));
        // Quorate measures the stall from the last successful ping, which may precede an earlier outage.
        long firstOutageStartNanos = simulation.faults().outages(primary).get(0).startNanos;
        return period.outage.needsRestart()
                || Math.min(period.endNanos, loop.now()) - firstOutageStartNanos
                        >= stallPeriod.minusMillis(200).toNanos();
    }

    private void checkSuccessorHasAllCommits(SimServer successor, SimServer failedPrimary, RecoveryRecord recovery) {
        Faults faults = simulation.faults();
        CheckedCluster cluster = simulation.checkedCluster(successor);
        AffectedWrites affected = faults.affectedWrites();
        boolean mayBeIncomplete = cluster.setting(RecoveryKeys.ALLOW_FILTERED_PROMOTION);
        List<Write> missingWrites = simulation.network().writes().stream()
                .filter(write ->
                        write.isAcknowledged() && write.server() == failedPrimary && !successor.hasRowOf(write))
                .filter(write ->
                        !affected.sharesGtid(write) && !(mayBeIncomplete && affected.wasDeletedOn(successor, write)))
                .toList();
        long since = firstRecoveryStartNanos(recovery)
                - simulation
                        .configuration()
                        .duration(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                        .toNanos();
        for (SimServer serverWithCommit : cluster.untamperedServers()) {
            Optional<Write> missingWrite =
                    missingWrites.stream().filter(serverWithCommit::hasReceived).findFirst();
            if (missingWrite.isEmpty()
                    || faults.wasImpaired(serverWithCommit, since)
                    || serverWithCommit.hasHiddenStatusSince(since)) {
                continue;
            }
            String loss = successor.name() + " was made writable without the acknowledged commit "
                    + missingWrite.get().gtid().orElseThrow() + ", which " + serverWithCommit.name() + " holds";
            if (isLossAllowedIfReported(serverWithCommit, successor, failedPrimary, recovery)) {
                // Semi-sync seems to prove that no client saw a commit whose wait a fault has ended.
                if (!missingWrites.stream().allMatch(faults::wasEndedWithoutReplica)) {
                    lossesToReport.put(successor, loss);
                }
            } else {
                loop.fail(new InvariantViolation(Invariant.COMPLETE_SUCCESSOR, loss));
            }
        }
    }

    /**
     * An operator has started the replica, and it could reach the primary. That server came back once the candidate's replication had
     * been reset, or was only out of Quorate's reach and kept taking writes.
     */
    private boolean hasFetchedFromOldPrimary(SimServer replica, SimServer failedPrimary, RecoveryRecord recovery) {
        Faults faults = simulation.faults();
        return faults.wasStartedDuring(replica, recovery)
                && faults.outages(failedPrimary).stream()
                        .anyMatch(period -> period.isOngoing()
                                ? !period.outage.affectsReplicas()
                                : period.endNanos > firstRecoveryStartNanos(recovery));
    }

    private boolean isLossAllowedIfReported(
            SimServer serverWithCommit, SimServer successor, SimServer failedPrimary, RecoveryRecord recovery) {
        if (serverWithCommit == successor) {
            return false;
        }
        if (serverWithCommit == failedPrimary) {
            return recovery.kind() != RecoveryKind.TAKEOVER;
        }
        Optional<ReplicationChannel> channel = serverWithCommit.instance().channel();
        // The two histories conflict, and an operator has chosen one of them.
        boolean isOperatorsChoice = successor.flavor() == Flavor.MARIADB
                && simulation.faults().hasErrantTransactions(successor)
                && recovery.designatedSuccessor().isPresent();
        return serverWithCommit.isApplierBroken()
                || simulation.tags(serverWithCommit.name()).containsKey(IncompleteData.TAG)
                || isOperatorsChoice
                || hasFetchedFromOldPrimary(serverWithCommit, failedPrimary, recovery)
                || channel.filter(stopped -> stopped.wouldPurgeRelayLogs()
                                && !stopped.isOnlySqlThreadStopped()
                                && !stopped.isSqlThreadUpToDate())
                        .isPresent()
                || simulation.faults().hasErrantTransactions(serverWithCommit)
                || channel.filter(replicaChannel -> replicaChannel.source().equals(failedPrimary.key())
                                && replicaChannel.configuredDelay().isZero())
                        .isEmpty();
    }

    /** When the first recovery of this server began. */
    private long firstRecoveryStartNanos(RecoveryRecord recovery) {
        return simulation.recoveries().stream()
                .filter(otherRecovery ->
                        otherRecovery.failure().key().equals(recovery.failure().key()))
                .mapToLong(otherRecovery -> Invariants.toSimulatedNanos(otherRecovery.startedAt()))
                .min()
                .orElseThrow();
    }

    @Override
    public void committed(String node, Change change, Transition transition) {
        if (change instanceof RecoveryChange.RecordSteps steps) {
            steps.steps().forEach(step -> checkNoInternalError(step.message()));
        }
        if (change instanceof RecoveryChange.ResolveRecovery resolution
                && transition.outcome().isDone()) {
            resolution.result().errors().forEach(this::checkNoInternalError);
            RecoveryRecord recovery =
                    transition.state().recoveries().recovery(resolution.uid()).orElseThrow();

            if (recovery.kind().replacesPrimary() && resolution.result().isSuccessful()) {
                checkSuccessfulRecovery(recovery, resolution.result());
            } else if (recovery.kind().replacesPrimary()) {
                // The failure has reported the loss, so a later promotion of the same server need not.
                resolution
                        .result()
                        .successor()
                        .map(simulation.network()::server)
                        .ifPresent(lossesToReport::remove);
            }
        }
    }

    private void checkNoInternalError(String text) {
        if (text.toLowerCase(Locale.ROOT).contains("internal error")) {
            loop.fail(new InvariantViolation(Invariant.NO_EXCEPTION, text));
        }
    }

    private void checkSuccessfulRecovery(RecoveryRecord recovery, RecoveryRecord.Result result) {
        SimServer successor =
                result.successor().map(simulation.network()::server).orElse(null);
        if (successor == null) {
            loop.fail(
                    new InvariantViolation(Invariant.SUCCESSOR_IS_WRITABLE, "a successful recovery has no successor"));
            return;
        }
        boolean isPromotionApplied =
                simulation.configuration().get(RecoveryKeys.APPLY_MYSQL_PROMOTION_AFTER_MASTER_FAILOVER);
        if (isPromotionApplied
                && !successor.isWritable()
                && !simulation.faults().wasFencedInIsolation(successor, firstRecoveryStartNanos(recovery))
                && (successor.isUp() || !successor.restartBehavior().wasRestartedAsPrimary())
                && !simulation.faults().hadOutage(successor, firstRecoveryStartNanos(recovery))) {
            loop.fail(new InvariantViolation(
                    Invariant.SUCCESSOR_IS_WRITABLE,
                    "the recovery is successful, but " + successor.name() + " is read-only"));
        }
        String loss = lossesToReport.remove(successor);
        boolean isReported = Invariants.isForced(recovery)
                && (result.loss().isPresent() || !result.errors().isEmpty());
        if (loss != null && !isReported) {
            loop.fail(new InvariantViolation(Invariant.COMPLETE_SUCCESSOR, loss + ", and the recovery is successful"));
        }
    }
}
