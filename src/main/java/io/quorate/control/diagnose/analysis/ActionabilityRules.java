package io.quorate.control.diagnose.analysis;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.CommitStall;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Verdict;
import io.quorate.model.WriteCheckResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides which action a diagnosis justifies. A code such as {@code DeadMaster} is not enough to start the recovery of
 * an unreachable server. All of the following must also hold:
 *
 * <ul>
 *   <li>The server refused the connection, or two consecutive attempts timed out. A server that answers with an error,
 *       or whose name does not resolve, is not known to be dead.
 *   <li>An unresponsive primary that could still acknowledge commits has had time to resume ({@link StallPolicy}).
 *   <li>A replica confirms the failure: its I/O thread failed to reach the server after the server was last known to be
 *       alive ({@link ReplicaEvidence}). A manually stopped replica confirms nothing.
 *   <li>No replica that was probed since the failure began has a running I/O thread.
 *   <li>No replica is undecided, that is, still connecting or not probed since the failure began. This wait is bounded:
 *       a replica that does not answer soon counts as unreachable, and a replica that cannot connect confirms the
 *       failure.
 * </ul>
 *
 * <p>Operators can require more attempts, more replicas and more time ({@link Confirmation}).
 */
final class ActionabilityRules {

    private static final Duration REEVALUATION_DELAY = Duration.ofMillis(200);
    private static final int MIN_FAILED_ATTEMPTS = 2;

    /** How long a disk must be full, and the binary log must stand still, before the primary is replaced. */
    private static final Duration FULL_DISK_WAIT = Duration.ofSeconds(5);

    /** How long no write may complete before a primary is replaced. A snapshot's freeze or one slow sync ends sooner. */
    private static final Duration STALLED_DISK_WAIT = Duration.ofSeconds(30);

    /** With a long interval between write probes, space may have been freed since the last one. */
    private static final Duration MAX_PROOF_AGE = Duration.ofSeconds(15);

    private ActionabilityRules() {}

    static Actionability evaluate(DiagnosisCode code, Facts facts) {
        if (code == DiagnosisCode.PRIMARY_CANNOT_WRITE) {
            return forPrimaryThatCannotWrite(facts);
        }
        if (code == DiagnosisCode.REFUSES_CLIENTS && facts.serverRole() == ServerRole.PRIMARY) {
            return forPrimaryThatRefusesClients(facts);
        }
        if (code == DiagnosisCode.NO_WRITABLE_PRIMARY
                && !facts.history().otherWritablePrimaries().isEmpty()) {
            return Actionability.detectionOnly("The cluster already has a writable primary: "
                    + facts.history().otherWritablePrimaries());
        }
        if (code == DiagnosisCode.STUCK_REPLICA && facts.threads().isReplicationStoppedManually()) {
            return Actionability.none("Replication was stopped manually; start-replica resumes it");
        }
        return switch (code.handling()) {
            case SHOW -> Actionability.none("This diagnosis has no automatic recovery");
            case DETECT ->
                facts.isReachable()
                        ? detectUnlessReplicasAreConnecting(code, facts)
                        : detectIfPersistent(code.meaning(), facts);
            case RECOVER -> forReachableServer(code, code.recovery().orElseThrow(), facts);
            case RECOVER_IF_CONFIRMED -> forUnreachableServer(code.recovery().orElseThrow(), facts);
        };
    }

    // ---- unreachable servers

    private static Actionability forUnreachableServer(RecoveryKind recovery, Facts facts) {
        if (checkMayBeDead(facts) instanceof Verdict.Objection objection) {
            return detectIfPersistent(objection.reason(), facts);
        }
        if (hasUndecidedReplica(facts)) {
            return Actionability.notYet(
                    "Waiting for evidence from some replicas: " + summarizeEvidence(facts), nextEvaluationTime(facts));
        }
        SourceFailure timing = facts.failureTiming().orElseThrow();
        if (timing.mayBeTemporaryStall()) {
            return Actionability.notYet(
                    "The primary may be stalled rather than dead; it is replaced after "
                            + Confirmation.formatSeconds(timing.stallDelay())
                            + " without a response (PrimaryStallSeconds)",
                    later(timing.lastAlive().plus(timing.stallDelay()), nextEvaluationTime(facts)));
        }
        int requiredReplicas = confirmation(facts).requiredReplicas(facts.reachableReplicaCount());
        if (facts.confirmingReplicaCount() < requiredReplicas) {
            return detectIfPersistent(describeTooFewConfirmations(requiredReplicas, facts), facts);
        }
        return pendingConfirmation(facts)
                .orElseGet(() -> Actionability.actionable(recovery, describeConfirmation(requiredReplicas, facts)));
    }

    private static String describeTooFewConfirmations(int requiredReplicas, Facts facts) {
        return (facts.confirmingReplicaCount() == 0
                        ? "No replica confirms the failure: "
                        : "Only " + facts.confirmingReplicaCount() + " of the " + requiredReplicas
                                + " required replicas " + (facts.confirmingReplicaCount() == 1 ? "confirms" : "confirm")
                                + " the failure: ")
                + summarizeEvidence(facts);
    }

    private static String describeConfirmation(int requiredReplicas, Facts facts) {
        int attempts = facts.failedAttempts();
        return "The probe has failed " + (attempts == 1 ? "once" : attempts + " times in a row") + " over "
                + Confirmation.formatSeconds(facts.failureDuration()) + ", and replicas confirm the failure: "
                + summarizeEvidence(facts)
                + " (required: "
                + Confirmation.describe(
                        requiredAttempts(facts),
                        max(
                                requiredDuration(facts),
                                facts.failureTiming().orElseThrow().stallDelay()),
                        requiredReplicas)
                + ")";
    }

    /** An objection rules out a recovery, no matter how many replicas confirm the failure. */
    private static Verdict checkMayBeDead(Facts facts) {
        if (!facts.wasEverSeen()) {
            return Verdict.unknown("The server was never reached, so its role is unknown");
        }
        Optional<ProbeFailure> failure = facts.failure();
        if (failure.isEmpty()) {
            return Verdict.unknown("The probe is still running");
        }
        if (!failure.get().isUnreachable()) {
            return Verdict.unknown(
                    "The server is not known to be dead: " + failure.get().message());
        }
        if (facts.serverRole() == ServerRole.PRIMARY
                && !facts.wasSeenByThisProcess()
                && !facts.history().otherWritablePrimaries().isEmpty()) {
            return Verdict.unknown(
                    "The primary may have been replaced while this node was down; other writable primaries: "
                            + facts.history().otherWritablePrimaries());
        }
        int connectedReplicas =
                facts.countReplicasWith(ReplicaEvidence.CONNECTED) + facts.countReplicasWith(ReplicaEvidence.RECEIVING);
        return connectedReplicas == 0
                ? Verdict.allowed()
                : Verdict.refused("Replicas are connected to the server: " + summarizeEvidence(facts));
    }

    private static boolean hasUndecidedReplica(Facts facts) {
        return facts.countReplicasWith(ReplicaEvidence.STALE) + facts.countReplicasWith(ReplicaEvidence.CONNECTING) > 0;
    }

    /**
     * Returns a "not yet" result until the failure has lasted for the required number of attempts and the required
     * time; empty after that.
     */
    private static Optional<Actionability> pendingConfirmation(Facts facts) {
        int attempts = requiredAttempts(facts);
        if (facts.failedAttempts() < attempts) {
            return Optional.of(Actionability.notYet(
                    facts.failedAttempts() == 1 && attempts == 2
                            ? "A single unanswered probe does not confirm a failure"
                            : facts.failedAttempts() + " attempts have failed; " + attempts + " are required",
                    nextEvaluationTime(facts)));
        }
        Duration requiredDuration = requiredDuration(facts);
        if (facts.failureDuration().compareTo(requiredDuration) < 0) {
            return Optional.of(Actionability.notYet(
                    "Probes have failed for " + Confirmation.formatSeconds(facts.failureDuration()) + "; "
                            + Confirmation.formatSeconds(requiredDuration) + " are required",
                    failingSince(facts).plus(requiredDuration)));
        }
        return Optional.empty();
    }

    private static Confirmation confirmation(Facts facts) {
        return facts.settings().confirmation();
    }

    private static int requiredAttempts(Facts facts) {
        return confirmation(facts)
                .requiredAttempts(facts.failure()
                        .map(f -> f.kind() == ProbeFailure.Kind.REFUSED)
                        .orElse(false));
    }

    private static Duration requiredDuration(Facts facts) {
        return facts.failureTiming().orElseThrow().confirmationWindow();
    }

    /** The failure must last one poll interval, so that hooks do not run for a transient fault. */
    private static Actionability detectIfPersistent(String reason, Facts facts) {
        Duration duration = facts.settings().pollPeriod();
        boolean isConfirmed = facts.failureDuration().compareTo(duration) >= 0
                && (facts.failedAttempts() >= MIN_FAILED_ATTEMPTS
                        || facts.failure().isEmpty());
        return isConfirmed
                ? Actionability.detectionOnly(reason)
                : Actionability.notYet(reason, later(failingSince(facts).plus(duration), nextEvaluationTime(facts)));
    }

    // ---- reachable servers

    /** The primary is alive, so no replica can confirm the failure. Only the write probe can prove it. */
    private static Actionability forPrimaryThatCannotWrite(Facts facts) {
        if (!facts.settings().replacesPrimaryThatCannotWrite()) {
            return Actionability.detectionOnly(
                    "A reachable primary is not replaced while ReplacePrimaryThatCannotWrite is off");
        }
        return facts.writes()
                .writeFailures()
                .filter(failures -> (failures.proofs() > 0
                                || failures.stalledSince().isPresent())
                        && failures.latest().startedAt().plus(MAX_PROOF_AGE).isAfter(facts.now()))
                .map(failures -> failures.proofs() > 0
                        ? forProvenStorageFault(failures, facts)
                        : forStalledStorage(failures, facts))
                .orElseGet(() -> Actionability.detectionOnly(
                        facts.writes().commitStall().equals(Optional.of(CommitStall.LOCK))
                                ? "A session holds a lock, which does not justify a failover"
                                : "No write probe has proved a full or stalled disk. A session may hold a lock,"
                                        + " or a commit may be slow"));
    }

    private static Actionability forProvenStorageFault(WriteFailures failures, Facts facts) {
        int attempts = Math.max(MIN_FAILED_ATTEMPTS, requiredAttempts(facts));
        Duration window = max(FULL_DISK_WAIT, confirmation(facts).window());
        Duration duration = Duration.between(failures.provenSince(), facts.now());
        String message = "The primary has committed none of " + failures.proofs() + " writes in "
                + Confirmation.formatSeconds(duration);
        if (failures.proofs() < attempts || duration.compareTo(window) < 0) {
            return Actionability.notYet(
                    message + "; a failover requires " + attempts + " failed writes over "
                            + Confirmation.formatSeconds(window),
                    later(failures.provenSince().plus(window), nextEvaluationTime(facts)));
        }
        // A large commit blocks the query for the position while the log grows on another volume.
        boolean mayGrowUnseen = facts.binlogCoordinates().equals(BinlogCoordinates.NONE)
                && failures.latest().result() != WriteCheckResult.Result.BINARY_LOG_FULL;
        return mayGrowUnseen || failures.standstillDuration(facts.member()).compareTo(FULL_DISK_WAIT) < 0
                ? Actionability.detectionOnly("The disk is full, but a primary is not replaced until its binary log"
                        + " has stood still for " + Confirmation.formatSeconds(FULL_DISK_WAIT))
                : Actionability.actionable(RecoveryKind.PRIMARY, message);
    }

    /** The wait is measured between write probes, so it ends only when a new probe finds the stall. */
    private static Actionability forStalledStorage(WriteFailures failures, Facts facts) {
        if (!facts.isLossless()) {
            return Actionability.detectionOnly(
                    "The disk has stalled, but without the lossless guarantee the primary could"
                            + " resume and acknowledge commits that its successor lacks");
        }
        Duration wait = max(
                STALLED_DISK_WAIT,
                max(confirmation(facts).window(), confirmation(facts).stallTimeout()));
        Duration probed = Duration.between(
                failures.stalledSince().orElseThrow(), failures.latest().startedAt());
        Duration standstill = failures.standstillDuration(facts.member());
        Duration duration = probed.compareTo(standstill) < 0 ? probed : standstill;
        String message = "A test write hangs, and neither logs nor data files have advanced for "
                + Confirmation.formatSeconds(duration);
        return duration.compareTo(wait) < 0
                ? Actionability.detectionOnly(
                        message + "; the primary is replaced after " + Confirmation.formatSeconds(wait))
                : Actionability.actionable(RecoveryKind.PRIMARY, message);
    }

    private static Actionability forPrimaryThatRefusesClients(Facts facts) {
        Duration requiredDuration = facts.settings().refusalTimeout();
        if (requiredDuration.isZero()) {
            return Actionability.detectionOnly(
                    "A reachable primary is not replaced while ReplacePrimaryRefusingClientsSeconds is 0");
        }
        String message = "The primary has refused clients for "
                + Confirmation.formatSeconds(facts.writes().clientRefusalDuration());
        return facts.writes().clientRefusalDuration().compareTo(requiredDuration) < 0
                ? Actionability.notYet(
                        message + "; " + Confirmation.formatSeconds(requiredDuration) + " are required",
                        nextEvaluationTime(facts))
                : Actionability.actionable(RecoveryKind.PRIMARY, message);
    }

    private static Actionability detectUnlessReplicasAreConnecting(DiagnosisCode code, Facts facts) {
        return facts.countReplicasWith(ReplicaEvidence.CONNECTING) > 0
                ? Actionability.notYet(
                        "Some replicas are connecting: " + summarizeEvidence(facts), nextEvaluationTime(facts))
                : Actionability.detectionOnly("No recovery exists for a server that is " + code.meaning());
    }

    private static Actionability forReachableServer(DiagnosisCode code, RecoveryKind recovery, Facts facts) {
        if (!facts.isReachable()) {
            return Actionability.none("The server is unreachable, so its last known state may be stale");
        }
        if (!facts.wasSeenByThisProcess()) {
            return Actionability.none("The server was last seen before this node started");
        }
        return code == DiagnosisCode.ALL_INTERMEDIATE_SOURCE_REPLICAS_FAILING_TO_CONNECT_OR_DEAD
                ? forSourceWithDisconnectedReplicas(recovery, facts)
                : Actionability.actionable(recovery, "The server reports this state");
    }

    /** Waits one poll interval, because a restarted source answers probes before its replicas retry. */
    private static Actionability forSourceWithDisconnectedReplicas(RecoveryKind recovery, Facts facts) {
        Duration duration = facts.settings().pollPeriod();
        for (ReplicaReport replicaReport : facts.replicaReports()) {
            Optional<Instant> since = facts.memory().ioStateSince(replicaReport.key());
            boolean isPersistent =
                    since.isPresent() && !since.get().plus(duration).isAfter(facts.now());
            if (replicaReport.replicaEvidence() == ReplicaEvidence.LOST_CONNECTION && !isPersistent) {
                Instant disconnectedAt = since.orElse(facts.now());
                return Actionability.notYet(
                        replicaReport.key() + " may reconnect automatically",
                        later(disconnectedAt.plus(duration), nextEvaluationTime(facts)));
            }
        }
        return facts.confirmingReplicaCount() == 0
                ? Actionability.detectionOnly("No replica has lost its connection: " + summarizeEvidence(facts))
                : Actionability.actionable(
                        recovery, "The server's replicas cannot reach it: " + summarizeEvidence(facts));
    }

    // ---- helpers

    /** For example {@code 2 lost the connection, 1 stopped manually}. */
    private static String summarizeEvidence(Facts facts) {
        List<String> parts = new ArrayList<>();
        for (ReplicaEvidence replicaEvidence : ReplicaEvidence.values()) {
            int count = facts.countReplicasWith(replicaEvidence);
            if (count > 0) {
                parts.add(count + " " + replicaEvidence.description());
            }
        }
        return parts.isEmpty() ? "no replicas" : String.join(", ", parts);
    }

    private static Instant failingSince(Facts facts) {
        return facts.failingSince().orElse(facts.now());
    }

    private static Instant nextEvaluationTime(Facts facts) {
        return facts.now().plus(REEVALUATION_DELAY);
    }

    private static Instant later(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }

    private static Duration max(Duration a, Duration b) {
        return a.compareTo(b) >= 0 ? a : b;
    }
}
