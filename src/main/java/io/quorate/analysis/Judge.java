package io.quorate.analysis;

import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides how far one may go on a diagnosis. Stricter than the codes:
 *
 * <ul>
 *   <li>The server's own failure must be real: it refused the connection, or two attempts in a row had no answer. A
 *       server that answers with an error is not dead, nor is one whose address is unknown.
 *   <li>A silent primary that could still acknowledge commits is waited for ({@link StallPolicy}).
 *   <li>A replica must testify to it: since the server was last known to be alive, its I/O thread tried to reach the
 *       server and could not ({@link Testimony}). A replica that somebody stopped is no witness.
 *   <li>No replica may contradict: none that was looked at since may have its I/O thread running.
 *   <li>Nobody may be undecided: a replica not looked at since, or in the middle of connecting, is waited for. That
 *       ends by itself: one that does not answer soon counts as unreachable, one that does not get through as witness.
 * </ul>
 *
 * <p>Operators may ask for more attempts, more witnesses and more time ({@link Confirmation}).
 */
final class Judge {

    private static final Duration SOON = Duration.ofMillis(200);
    private static final int CONFIRMING_ATTEMPTS = 2;

    private Judge() {}

    static Actionability judge(DiagnosisCode code, Facts facts) {
        if (code == DiagnosisCode.PRIMARY_CANNOT_WRITE) {
            return ofOneThatCannotWrite(facts.writeFailures().orElseThrow(), facts);
        }
        if (code == DiagnosisCode.REFUSES_CLIENTS && facts.subject() == Subject.PRIMARY) {
            return ofOneThatRefusesClients(facts);
        }
        if (code == DiagnosisCode.NO_WRITABLE_PRIMARY && !facts.otherWriters().isEmpty()) {
            return Actionability.detectionOnly("The cluster already has a writable primary: " + facts.otherWriters());
        }
        if (code == DiagnosisCode.STUCK_REPLICA && facts.isPaused()) {
            return Actionability.none("Replication was stopped manually; start-replica resumes it");
        }
        return switch (code.handling()) {
            case SHOW -> Actionability.none("This diagnosis has no automatic recovery");
            case DETECT ->
                facts.isValid() ? detectedInReplicas(code, facts) : detectedWhenLasting(code.meaning(), facts);
            case RECOVER_ON_SIGHT -> onSight(code, code.recovery().orElseThrow(), facts);
            case RECOVER_ON_WITNESS -> onWitness(code.recovery().orElseThrow(), facts);
        };
    }

    // ---- codes about a server that does not answer

    private static Actionability onWitness(RecoveryKind recovery, Facts facts) {
        Optional<String> refusal = refusal(facts);
        if (refusal.isPresent()) {
            return detectedWhenLasting(refusal.get(), facts);
        }
        if (isAnyoneUndecided(facts)) {
            return Actionability.notYet("Waiting for evidence from some replicas: " + tally(facts), soon(facts));
        }
        SourceFailure timing = facts.timing().orElseThrow();
        if (timing.mayBeStall()) {
            return Actionability.notYet(
                    "The primary may only be stalled; it is replaced after " + Confirmation.seconds(timing.stallDelay())
                            + " of silence (PrimaryStallSeconds)",
                    later(timing.lastAlive().plus(timing.stallDelay()), soon(facts)));
        }
        int witnesses = wanted(facts).witnessesWanted(facts.answeringReplicas());
        if (facts.witnessCount() < witnesses) {
            return detectedWhenLasting(tooFewWitnesses(witnesses, facts), facts);
        }
        return waiting(facts).orElseGet(() -> Actionability.actionable(recovery, confirmed(witnesses, facts)));
    }

    private static String tooFewWitnesses(int wanted, Facts facts) {
        return (facts.witnessCount() == 0
                        ? "No replica confirms the failure: "
                        : "Only " + facts.witnessCount() + " of the " + wanted + " required replicas "
                                + (facts.witnessCount() == 1 ? "confirms" : "confirm") + " the failure: ")
                + tally(facts);
    }

    private static String confirmed(int witnesses, Facts facts) {
        int attempts = facts.failedAttempts();
        return "The probe has failed " + (attempts == 1 ? "once" : attempts + " times in a row") + " over "
                + Confirmation.seconds(facts.failingFor()) + ", and replicas confirm the failure: " + tally(facts)
                + " (required: "
                + Confirmation.words(
                        attemptsWanted(facts),
                        max(patience(facts), facts.timing().orElseThrow().stallDelay()),
                        witnesses)
                + ")";
    }

    /** Why nobody's word would be enough. */
    private static Optional<String> refusal(Facts facts) {
        if (!facts.wasEverSeen()) {
            return Optional.of("The server was never reached, so its role is unknown");
        }
        Optional<ProbeFailure> failure = facts.failure();
        if (failure.isEmpty()) {
            return Optional.of("The probe is still running");
        }
        if (!failure.get().isUnreachable()) {
            return Optional.of(
                    "The server is not known to be dead: " + failure.get().message());
        }
        if (facts.subject() == Subject.PRIMARY
                && !facts.wasSeenByThisProcess()
                && !facts.otherWriters().isEmpty()) {
            return Optional.of(
                    "It may have been replaced while this node was down; writable now: " + facts.otherWriters());
        }
        int contrary = facts.count(Testimony.CONNECTED) + facts.count(Testimony.RECEIVING);
        return contrary == 0 ? Optional.empty() : Optional.of("Replicas are connected to it: " + tally(facts));
    }

    private static boolean isAnyoneUndecided(Facts facts) {
        return facts.count(Testimony.STALE) + facts.count(Testimony.CONNECTING) > 0;
    }

    /** What only time is missing for. */
    private static Optional<Actionability> waiting(Facts facts) {
        int attempts = attemptsWanted(facts);
        if (facts.failedAttempts() < attempts) {
            return Optional.of(Actionability.notYet(
                    facts.failedAttempts() == 1 && attempts == 2
                            ? "A single unanswered probe does not confirm a failure"
                            : facts.failedAttempts() + " attempts have failed; " + attempts + " are required",
                    soon(facts)));
        }
        Duration patience = patience(facts);
        if (facts.failingFor().compareTo(patience) < 0) {
            return Optional.of(Actionability.notYet(
                    "Probes have failed for " + Confirmation.seconds(facts.failingFor()) + "; "
                            + Confirmation.seconds(patience) + " are required",
                    since(facts).plus(patience)));
        }
        return Optional.empty();
    }

    private static Confirmation wanted(Facts facts) {
        return facts.settings().confirmation();
    }

    private static int attemptsWanted(Facts facts) {
        return wanted(facts)
                .attemptsWanted(facts.failure()
                        .map(f -> f.kind() == ProbeFailure.Kind.REFUSED)
                        .orElse(false));
    }

    private static Duration patience(Facts facts) {
        return facts.timing().orElseThrow().window();
    }

    /** Hooks are not run for what may be over in a moment: it must last as long as the time between two full probes. */
    private static Actionability detectedWhenLasting(String reason, Facts facts) {
        Duration lasting = facts.settings().pollPeriod();
        boolean isConfirmed = facts.failingFor().compareTo(lasting) >= 0
                && (facts.failedAttempts() >= CONFIRMING_ATTEMPTS
                        || facts.failure().isEmpty());
        return isConfirmed
                ? Actionability.detectionOnly(reason)
                : Actionability.notYet(reason, later(since(facts).plus(lasting), soon(facts)));
    }

    // ---- codes about a server that answers

    /** It lives, so no replica can testify; what counts is the server's own word, and how often it was asked. */
    private static Actionability ofOneThatCannotWrite(WriteFailures failures, Facts facts) {
        if (!facts.settings().replacesUnableToWrite()) {
            return Actionability.detectionOnly("A reachable primary is not replaced (ReplacePrimaryThatCannotWrite)");
        }
        if (!failures.isUnable()) {
            return Actionability.detectionOnly("A session may hold a lock, which does not justify a failover");
        }
        int attempts = attemptsWanted(facts);
        Duration window = wanted(facts).window();
        Duration lasting = Duration.between(failures.since(), facts.now());
        String seen = "The primary has committed none of " + failures.attempts() + " writes in "
                + Confirmation.seconds(lasting);
        return failures.attempts() < attempts || lasting.compareTo(window) < 0
                ? Actionability.notYet(
                        seen + "; " + attempts + " and " + Confirmation.seconds(window) + " are required",
                        later(failures.since().plus(window), soon(facts)))
                : Actionability.actionable(RecoveryKind.PRIMARY, seen);
    }

    private static Actionability ofOneThatRefusesClients(Facts facts) {
        Duration patience = facts.settings().refusalPatience();
        if (patience.isZero()) {
            return Actionability.detectionOnly(
                    "A reachable primary is not replaced (ReplacePrimaryRefusingClientsSeconds)");
        }
        String seen = "The primary has refused clients for " + Confirmation.seconds(facts.refusingFor());
        return facts.refusingFor().compareTo(patience) < 0
                ? Actionability.notYet(seen + "; " + Confirmation.seconds(patience) + " are required", soon(facts))
                : Actionability.actionable(RecoveryKind.PRIMARY, seen);
    }

    private static Actionability detectedInReplicas(DiagnosisCode code, Facts facts) {
        return facts.count(Testimony.CONNECTING) > 0
                ? Actionability.notYet("Some replicas are connecting: " + tally(facts), soon(facts))
                : Actionability.detectionOnly("No recovery exists for a server that is " + code.meaning());
    }

    private static Actionability onSight(DiagnosisCode code, RecoveryKind recovery, Facts facts) {
        if (!facts.isValid()) {
            return Actionability.none("The server is unreachable, so its last known state may be stale");
        }
        if (!facts.wasSeenByThisProcess()) {
            return Actionability.none("The server was last seen before this node started");
        }
        return code == DiagnosisCode.ALL_INTERMEDIATE_SOURCE_REPLICAS_FAILING_TO_CONNECT_OR_DEAD
                ? onLastingLoss(recovery, facts)
                : Actionability.actionable(recovery, "The server reports this state");
    }

    /** A source that was restarted answers us before its replicas try again. */
    private static Actionability onLastingLoss(RecoveryKind recovery, Facts facts) {
        Duration lasting = facts.settings().pollPeriod();
        for (Witness witness : facts.witnesses()) {
            Optional<Instant> since = facts.memory().stateSince(witness.key());
            boolean isLasting = since.isPresent() && !since.get().plus(lasting).isAfter(facts.now());
            if (witness.testimony() == Testimony.LOST_CONNECTION && !isLasting) {
                Instant from = since.orElse(facts.now());
                return Actionability.notYet(
                        witness.key() + " may reconnect automatically", later(from.plus(lasting), soon(facts)));
            }
        }
        return facts.witnessCount() == 0
                ? Actionability.detectionOnly("No replica has lost its connection: " + tally(facts))
                : Actionability.actionable(recovery, "Its replicas cannot reach it: " + tally(facts));
    }

    // ---- words and times

    /** {@code 2 lost their connection, 1 was stopped by somebody}. */
    private static String tally(Facts facts) {
        List<String> parts = new ArrayList<>();
        for (Testimony testimony : Testimony.values()) {
            int count = facts.count(testimony);
            if (count > 0) {
                parts.add(count + " " + testimony.words());
            }
        }
        return parts.isEmpty() ? "no replicas" : String.join(", ", parts);
    }

    private static Instant since(Facts facts) {
        return facts.failingSince().orElse(facts.now());
    }

    private static Instant soon(Facts facts) {
        return facts.now().plus(SOON);
    }

    private static Instant later(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }

    private static Duration max(Duration a, Duration b) {
        return a.compareTo(b) >= 0 ? a : b;
    }
}
