package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.FormerPrimaries;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.ServerStatus.State;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps fenced servers and {@linkplain FormerPrimaries former primaries} read-only. Also notices when a former primary
 * or lost replica has rejoined or has become the primary again.
 */
public final class FenceRules {

    static final String RETURNED_READ_ONLY =
            " came back and is read-only; it stays fenced until you run rejoin or release-fence";

    private static final Duration UPTIME_PRECISION = Duration.ofMillis(1500);

    private final ServerFacts facts;
    private final ServerStatus status;
    private final FenceEvidence evidence;

    private FenceRules(ServerFacts facts, ServerStatus status) {
        this.facts = facts;
        this.status = status;
        this.evidence = new FenceEvidence(status, facts::reachableInstance);
    }

    /**
     * Whether these rules apply to a server with this status. A replica that still has to be repointed is handled by
     * {@link ConvergenceRule}.
     */
    public static boolean appliesTo(ServerStatus status) {
        return status.isUnresolved() && status.state() != State.REPOINT_PENDING;
    }

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return FirstReleaseStatuses.migration(facts)
                .or(() -> fenceAfterRestart(facts))
                .or(() -> of(facts).flatMap(FenceRules::nextRepair));
    }

    private static Optional<ServerRepair> fenceAfterRestart(ServerFacts facts) {
        return facts.latestValidObservation()
                .filter(observation -> FormerPrimaries.hasRestartedWritable(facts.state(), observation))
                .map(observation -> new ServerRepair.EnforceFence(
                        FormerPrimaries.statusOf(facts.state(), facts.key()).orElseThrow(),
                        observation.instance().orElseThrow(),
                        /* wasChangedBySql= */ false));
    }

    static Optional<ServerRepair> releaseIfPrimaryAgain(ServerFacts facts) {
        return of(facts).flatMap(FenceRules::releaseIfPrimaryAgain);
    }

    private static Optional<FenceRules> of(ServerFacts facts) {
        return facts.status().filter(FenceRules::appliesTo).map(status -> new FenceRules(facts, status));
    }

    private Optional<ServerRepair> nextRepair() {
        Optional<Instance> server = facts.reachableInstance(status.key());
        if (server.isEmpty()) {
            return releaseIfPrimaryAgain();
        }
        if (!server.get().isReadOnly() && status.isFenced()) {
            return repairForWritableServer(server.get());
        }
        return !isRecoveryRunning() && isProbedSinceStatusChange()
                ? repairForReturnedServer(server.get())
                : Optional.empty();
    }

    private Optional<ServerRepair> repairForWritableServer(Instance server) {
        Instant serverStartTime = facts.latestValidObservation()
                .flatMap(Observation::lastChecked)
                .orElse(facts.now())
                .minus(server.uptime());
        boolean wasMadeWritableWithoutRestart = facts.startTimeWhenLastReadOnly()
                .filter(previousStartTime -> serverStartTime.isBefore(previousStartTime.plus(UPTIME_PRECISION)))
                .isPresent();
        return Optional.of(new ServerRepair.EnforceFence(status, server, wasMadeWritableWithoutRestart));
    }

    private Optional<ServerRepair> repairForReturnedServer(Instance server) {
        if (status.state() == State.REPLACING) {
            return resolveUnfinishedFailover(server);
        }
        if (wasNeverReplaced(server)) {
            return statusChange(Event.REJOINED, " is still the primary: " + status.primary() + " was not promoted");
        }
        if (evidence.hasRejoined(server, facts.statuses())) {
            // Do not record the rejoin while an operation holds the server's lock: a clone, for example, may still
            // restart the server.
            return ServerFacts.isInMaintenance(facts.state(), status.key(), facts.now())
                    ? Optional.empty()
                    : Optional.of(new ServerRepair.RecordRejoin(
                            status, server.channel().orElseThrow().source()));
        }
        if (status.state() == State.FENCE_PENDING) {
            return statusChange(Event.FENCED, RETURNED_READ_ONLY);
        }
        return releaseIfPrimaryAgain();
    }

    /** Whether the server was fenced only because a candidate did not answer, and that candidate proves never to have been used. */
    private boolean wasNeverReplaced(Instance server) {
        return status.isFenced()
                && status.role() == ServerStatus.Role.PRIMARY
                && facts.statuses().isFenced(status.primary())
                && facts.state()
                        .recoveries()
                        .recovery(status.recoveryUid())
                        .filter(failover -> failover.successor().isEmpty())
                        .isPresent()
                && facts.policy(status).promotion().appliesMySqlPromotion()
                && facts.probedSince(status.primary(), status.since())
                        .filter(Instance::isReadOnly)
                        .filter(candidate -> candidate.upstream().equals(Optional.of(status.key()))
                                || isUnusedAfterReset(candidate, server))
                        .isPresent();
    }

    /** The candidate's replicas must answer too, because they may hold writes that it has lost in a restart. */
    private boolean isUnusedAfterReset(Instance candidate, Instance oldPrimary) {
        boolean isToReturn = facts.state()
                .clusterIntents()
                .entryOf(candidate.key())
                .filter(entry -> entry.wantedSource().equals(Optional.of(oldPrimary.key())))
                .isPresent();
        GtidSet held = oldPrimary.executedGtids().orElse(null);
        if (!isToReturn
                || held == null
                || candidate.isReplica()
                || candidate.semiSync().waitingCommits() > 0) {
            return false;
        }
        Observation observation = facts.latestValidObservation().orElseThrow();
        boolean hasLostTransactions = facts.state()
                .recoveries()
                .failoverStart(status)
                .filter(start -> LostTransactions.lacksSinceRestart(observation, start, candidate))
                .isPresent();
        return !hasLostTransactions
                && (candidate.version().isMariaDb() || candidate.gtid().supportsOracleGtid())
                && Stream.concat(Stream.of(candidate.key()), replicasOfCandidate())
                        .allMatch(key -> facts.probedSince(key, status.since())
                                .flatMap(LostTransactions::receivedGtids)
                                .filter(received -> UnreplicatedTransactions.of(received, held)
                                        .isEmpty())
                                .isPresent());
    }

    private Optional<ServerRepair> resolveUnfinishedFailover(Instance server) {
        boolean mayBeReplaced = hasCandidateTakenOverReplicas(server) && !hasCandidateStayedReadOnly();
        // Fencing both servers would keep the failover from being undone when the candidate returns.
        boolean isWaitingForCandidate = server.isReadOnly()
                && facts.statuses().isFenced(status.primary())
                && facts.record().has(WritesToRestore.class);
        Optional<ServerStatus> candidateFence =
                facts.statuses().of(status.primary()).filter(ServerStatus::isFenced);
        return mayBeReplaced && isWaitingForCandidate
                ? Optional.empty()
                : Optional.of(new ServerRepair.ResolveUnfinishedFailover(
                        status,
                        mayBeReplaced,
                        candidateFence,
                        Optional.of(server).filter(primary -> candidateFence.isPresent() && mayPause(primary))));
    }

    /** If the candidate has only the replicas that it always had, nothing shows a promotion, and the failover may yet be undone. */
    private boolean mayPause(Instance server) {
        return !server.isReadOnly()
                && facts.record().get(ReusedGtids.class).isEmpty()
                && facts.state()
                        .recoveries()
                        .recovery(status.recoveryUid())
                        .filter(failover -> replicasOfCandidate()
                                .noneMatch(failover.failure().replicas()::contains))
                        .isPresent();
    }

    /** As last seen. */
    private Stream<InstanceKey> replicasOfCandidate() {
        return facts.observations().values().stream()
                .filter(observation -> observation.upstream().equals(Optional.of(status.primary())))
                .map(Observation::key)
                .filter(key -> facts.state().fleet().known().contains(key));
    }

    /**
     * Whether the failover ended without trying to make its candidate writable, and no probe has shown a promotion since.
     * The candidate's replicas are then those that it always had.
     */
    private boolean hasCandidateStayedReadOnly() {
        InstanceKey candidate = status.primary();
        return facts.state().recoveries().endedAttemptsSince(status.key(), status.recoveryId()).stream()
                        .filter(failover -> !failover.wasAbandoned())
                        .findFirst()
                        .filter(failover -> failover.successor().isEmpty()
                                && !facts.statuses().isFenced(candidate))
                        .flatMap(RecoveryRecord::result)
                        .filter(result -> !result.lostReplicas().contains(candidate))
                        .isPresent()
                && Optional.ofNullable(facts.observations().get(candidate))
                        .flatMap(Observation::instance)
                        .filter(Instance::isReadOnly)
                        .isPresent();
    }

    private Optional<ServerRepair> releaseIfPrimaryAgain() {
        return status.state() != State.REPLACING
                        && !isRecoveryRunning()
                        && !isPrimaryLastProbedBeforeFailover()
                        && evidence.isPrimaryAgain(
                                facts.state(), facts.policy(status).promotion().appliesMySqlPromotion())
                ? Optional.of(new ServerRepair.ReleasePrimary(status))
                : Optional.empty();
    }

    /** Such a probe still shows the successor as a replica of this server. */
    private boolean isPrimaryLastProbedBeforeFailover() {
        return !status.primary().equals(status.key())
                && Optional.ofNullable(facts.observations().get(status.primary()))
                        .flatMap(Observation::lastSeen)
                        .flatMap(seenAt ->
                                facts.state().recoveries().failoverStart(status).filter(seenAt::isBefore))
                        .isPresent();
    }

    private Optional<ServerRepair> statusChange(Event event, String messageSuffix) {
        return Optional.of(new ServerRepair.ChangeStatus(status, event, messageSuffix));
    }

    private boolean isRecoveryRunning() {
        return Claims.recoveryOn(facts.state(), status.failed()).isPresent();
    }

    private boolean isProbedSinceStatusChange() {
        return facts.latestValidObservation()
                .flatMap(Observation::lastSeen)
                .filter(lastSeenAt -> !lastSeenAt.isBefore(status.since()))
                .isPresent();
    }

    /** A primary that was hung still lists its former replicas for a while. */
    private boolean hasCandidateTakenOverReplicas(Instance oldPrimary) {
        List<InstanceKey> formerReplicas = facts.state()
                .recoveries()
                .recovery(status.recoveryUid())
                .map(failover -> failover.failure().replicas())
                .orElse(List.of());
        return replicasOfCandidate()
                .filter(replica -> facts.reachableInstance(replica).isPresent())
                .anyMatch(replica -> oldPrimary.replicas().isEmpty() || formerReplicas.contains(replica));
    }
}
