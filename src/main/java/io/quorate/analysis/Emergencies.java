package io.quorate.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Which {@link EmergencyAction}s a diagnosis asks for. */
final class Emergencies {

    private static final Duration EAGER = Duration.ofMillis(200);
    private static final Duration STEADY = Duration.ofSeconds(1);
    /** A failure older than this is looked at in the steady rhythm. */
    private static final Duration FRESH = Duration.ofSeconds(10);

    private static final Duration RESTART_LEAST = Duration.ofSeconds(30);
    private static final Duration RESTART_FOR_ANOTHER_FAILURE = Duration.ofSeconds(10);
    private static final Duration RESTART_MOST = Duration.ofMinutes(10);
    private static final int CONFIRMING_ATTEMPTS = 2;

    private Emergencies() {}

    static List<EmergencyAction> of(DiagnosisCode code, Facts facts, Actionability verdict) {
        return switch (code) {
            case UNREACHABLE_PRIMARY,
                    UNREACHABLE_PRIMARY_WITH_LAGGING_REPLICAS,
                    UNREACHABLE_CO_PRIMARY,
                    UNREACHABLE_INTERMEDIATE_SOURCE,
                    UNREACHABLE_INTERMEDIATE_SOURCE_WITH_LAGGING_REPLICAS -> lookAndRestart(facts);
            case DEAD_PRIMARY_AND_REPLICAS -> look(facts);
            case LOCKED_SEMI_SYNC_PRIMARY_HYPOTHESIS ->
                List.of(reread(facts.key(), STEADY, "whether its binary log advances"));
            case ALL_PRIMARY_REPLICAS_NOT_REPLICATING, ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD ->
                List.of(reread(facts.key(), STEADY, "whether it is still reachable"));
            case FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY ->
                facts.source()
                        .filter(InstanceKey::isValid)
                        .map(source -> List.of(reread(source, STEADY, "a replica cannot connect to it")))
                        .orElse(List.of());
            case STUCK_REPLICA -> facts.receivesNothing() ? List.of(reconnect(facts)) : List.of();
            default ->
                code.handling() == Handling.RECOVER_ON_WITNESS && verdict.kind() != Actionability.Kind.ACTIONABLE
                        ? lookAndRestart(facts)
                        : List.of();
        };
    }

    /** Whether that is done, the policy of the cluster says. */
    private static EmergencyAction reconnect(Facts facts) {
        return new EmergencyAction(
                EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS,
                List.of(facts.key()),
                facts.key(),
                RESTART_MOST,
                "it receives nothing, though its source writes");
    }

    private static List<EmergencyAction> look(Facts facts) {
        Duration rhythm = facts.failingFor().compareTo(FRESH) < 0 ? EAGER : STEADY;
        List<EmergencyAction> actions = new ArrayList<>(3);
        actions.add(reread(facts.key(), rhythm, "whether it still fails"));
        actions.add(new EmergencyAction(
                EmergencyAction.Kind.RE_READ_REPLICAS,
                facts.replicaKeys(),
                facts.key(),
                rhythm,
                "whether they are connected to " + facts.key() + ", which is unreachable"));
        return actions;
    }

    private static EmergencyAction reread(InstanceKey key, Duration rhythm, String why) {
        return new EmergencyAction(EmergencyAction.Kind.RE_READ_SOURCE, List.of(key), key, rhythm, why);
    }

    private static List<EmergencyAction> lookAndRestart(Facts facts) {
        List<EmergencyAction> actions = look(facts);
        if (facts.timing()
                .filter(timing -> !facts.now().isBefore(timing.reconnectFrom()))
                .isEmpty()) {
            return actions;
        }
        retryOfUnconfirmed(facts).ifPresent(actions::add);
        List<InstanceKey> targets = facts.witnesses().stream()
                .filter(Witness::canBeAskedToReconnect)
                .map(Witness::key)
                .toList();
        if (looksHung(facts) && !targets.isEmpty()) {
            actions.add(new EmergencyAction(
                    EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS,
                    targets,
                    facts.key(),
                    restartRhythm(facts),
                    facts.key() + " is not responding, though replicas report a connection: it may be hung"));
        }
        return actions;
    }

    /** Without it, the evidence would come with the replicas' own retry, up to a minute later, or never. */
    private static Optional<EmergencyAction> retryOfUnconfirmed(Facts facts) {
        boolean isRefused = facts.failure()
                .filter(f -> f.kind() == ProbeFailure.Kind.REFUSED)
                .isPresent();
        boolean isNeeded = facts.wasEverSeen()
                && (looksHung(facts)
                        || (isRefused
                                && facts.witnesses().stream()
                                        .map(Witness::testimony)
                                        .noneMatch(t -> t.isContrary() || t.isUndecided())));
        List<InstanceKey> targets = facts.witnesses().stream()
                .filter(w -> w.testimony() == Testimony.UNCONFIRMED_ERROR || w.testimony() == Testimony.GAVE_UP)
                .filter(w -> Witness.canRetryNow(w.replica()))
                .map(Witness::key)
                .toList();
        return isNeeded && !targets.isEmpty()
                ? Optional.of(new EmergencyAction(
                        EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS,
                        targets,
                        facts.key(),
                        within(STEADY, facts.failingFor().dividedBy(2), RESTART_MOST),
                        facts.key() + " is unreachable, and the replica's connection error may predate the failure"))
                : Optional.empty();
    }

    /** No answer at all, more than once, for a while; and nobody has received anything from it meanwhile. */
    private static boolean looksHung(Facts facts) {
        boolean noAnswer =
                facts.failure().map(f -> f.kind() == ProbeFailure.Kind.TIMEOUT).orElse(false);
        return noAnswer
                && facts.failedAttempts() >= CONFIRMING_ATTEMPTS
                && facts.failingFor().compareTo(facts.settings().hungAfter()) >= 0
                && facts.count(Testimony.RECEIVING) == 0;
    }

    /**
     * Half a minute at first. The longer a source has been out of our reach with its replicas connected to it, the less
     * often they are disturbed. What was done before it began to fail was for another failure, and counts for less.
     */
    private static Duration restartRhythm(Facts facts) {
        Duration failing = facts.failingFor();
        return failing.compareTo(RESTART_LEAST) < 0
                ? within(RESTART_FOR_ANOTHER_FAILURE, failing, RESTART_LEAST)
                : within(RESTART_LEAST, failing.dividedBy(2), RESTART_MOST);
    }

    private static Duration within(Duration least, Duration wanted, Duration most) {
        if (wanted.compareTo(least) < 0) {
            return least;
        }
        return wanted.compareTo(most) > 0 ? most : wanted;
    }
}
