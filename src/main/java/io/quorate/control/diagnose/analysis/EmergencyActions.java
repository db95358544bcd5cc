package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Selects the {@link EmergencyAction}s for a diagnosis. */
final class EmergencyActions {

    private static final Duration FAST_INTERVAL = Duration.ofMillis(200);
    private static final Duration NORMAL_INTERVAL = Duration.ofSeconds(1);
    /**
     * After a failure has lasted this long, the interval between emergency probes grows from {@code FAST_INTERVAL} to
     * {@link #NORMAL_INTERVAL}.
     */
    private static final Duration FAST_PROBING_PERIOD = Duration.ofSeconds(10);

    private static final Duration LASTING_FAILURE_RESTART_INTERVAL = Duration.ofSeconds(30);
    private static final Duration NEW_FAILURE_RESTART_INTERVAL = Duration.ofSeconds(10);
    private static final Duration MAX_RESTART_INTERVAL = Duration.ofMinutes(10);
    private static final int MIN_TIMED_OUT_ATTEMPTS = 2;

    /** Replicas normally lose a crashed source at once. The delay spares them a reconnect after a brief refusal. */
    private static final Duration UNSEEN_CRASH_DELAY = Duration.ofSeconds(5);

    private EmergencyActions() {}

    static List<EmergencyAction> of(DiagnosisCode code, Facts facts, Actionability actionability) {
        return switch (code) {
            case UNREACHABLE_PRIMARY,
                    UNREACHABLE_PRIMARY_WITH_LAGGING_REPLICAS,
                    UNREACHABLE_CO_PRIMARY,
                    UNREACHABLE_INTERMEDIATE_SOURCE,
                    UNREACHABLE_INTERMEDIATE_SOURCE_WITH_LAGGING_REPLICAS -> probeAndReconnect(facts);
            case DEAD_PRIMARY_AND_REPLICAS -> probeSourceAndReplicas(facts);
            case LOCKED_SEMI_SYNC_PRIMARY_HYPOTHESIS ->
                List.of(probeSource(facts.key(), NORMAL_INTERVAL, "to check whether the binary log advances"));
            case ALL_PRIMARY_REPLICAS_NOT_REPLICATING, ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD ->
                List.of(probeSource(facts.key(), NORMAL_INTERVAL, "to check whether the primary is still reachable"));
            case FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY ->
                facts.source()
                        .filter(InstanceKey::isValid)
                        .map(source -> List.of(
                                probeSource(source, NORMAL_INTERVAL, "a replica cannot connect to the primary")))
                        .orElse(List.of());
            case STUCK_REPLICA ->
                facts.threads().isIoThreadStuck()
                                && facts.threads().storageStall().isEmpty()
                        ? List.of(reconnectStuckReplica(facts))
                        : List.of();
            default ->
                code.handling() == Handling.RECOVER_IF_CONFIRMED
                                && actionability.kind() != Actionability.Kind.ACTIONABLE
                        ? probeAndReconnect(facts)
                        : List.of();
        };
    }

    /**
     * Requests a restart of the I/O thread of a stuck replica. The cluster's policy decides whether the restart is
     * carried out.
     */
    private static EmergencyAction reconnectStuckReplica(Facts facts) {
        return new EmergencyAction(
                EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS,
                List.of(facts.key()),
                facts.key(),
                MAX_RESTART_INTERVAL,
                "the replica receives no events although its source is writing");
    }

    private static List<EmergencyAction> probeSourceAndReplicas(Facts facts) {
        Duration interval =
                facts.failureDuration().compareTo(FAST_PROBING_PERIOD) < 0 ? FAST_INTERVAL : NORMAL_INTERVAL;
        List<EmergencyAction> actions = new ArrayList<>(3);
        actions.add(probeSource(facts.key(), interval, "to check whether the source is still unreachable"));
        actions.add(new EmergencyAction(
                EmergencyAction.Kind.PROBE_REPLICAS,
                facts.replicaKeys(),
                facts.key(),
                interval,
                "to check whether the replicas are connected to " + facts.key() + ", which is unreachable"));
        return actions;
    }

    private static EmergencyAction probeSource(InstanceKey key, Duration interval, String reason) {
        return new EmergencyAction(EmergencyAction.Kind.PROBE_SOURCE, List.of(key), key, interval, reason);
    }

    private static List<EmergencyAction> probeAndReconnect(Facts facts) {
        List<EmergencyAction> actions = probeSourceAndReplicas(facts);
        if (facts.failureTiming()
                .filter(timing -> !facts.now().isBefore(timing.earliestReconnectTime()))
                .isEmpty()) {
            return actions;
        }
        reconnectReplicasWithUnconfirmedErrors(facts).ifPresent(actions::add);
        List<InstanceKey> targets = facts.replicaReports().stream()
                .filter(ReplicaReport::canForceReconnect)
                .map(ReplicaReport::key)
                .toList();
        if ((appearsHung(facts) || appearsCrashedUnseen(facts)) && !targets.isEmpty()) {
            actions.add(new EmergencyAction(
                    EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS,
                    targets,
                    facts.key(),
                    restartInterval(facts),
                    facts.key() + " is not responding, though replicas report a connection: it may be hung"));
        }
        return actions;
    }

    /**
     * Forces a new connection attempt by replicas whose connection error may predate the source's failure. Such an
     * error cannot confirm the failure, and the replica's own next attempt may be a minute away, or never come if the
     * I/O thread has given up.
     */
    private static Optional<EmergencyAction> reconnectReplicasWithUnconfirmedErrors(Facts facts) {
        boolean isRefused = facts.failure()
                .filter(f -> f.kind() == ProbeFailure.Kind.REFUSED)
                .isPresent();
        boolean isNeeded = facts.wasEverSeen()
                && (appearsHung(facts)
                        || (isRefused
                                && facts.replicaReports().stream()
                                        .map(ReplicaReport::replicaEvidence)
                                        .noneMatch(
                                                evidence -> evidence.contradictsFailure() || evidence.isUndecided())));
        List<InstanceKey> targets = facts.replicaReports().stream()
                .filter(report -> report.replicaEvidence() == ReplicaEvidence.UNCONFIRMED_ERROR
                        || report.replicaEvidence() == ReplicaEvidence.RETRIES_EXHAUSTED)
                .filter(report -> ReplicaReport.canRetryNow(report.replica()))
                .map(ReplicaReport::key)
                .toList();
        return isNeeded && !targets.isEmpty()
                ? Optional.of(new EmergencyAction(
                        EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS,
                        targets,
                        facts.key(),
                        clamp(NORMAL_INTERVAL, facts.failureDuration().dividedBy(2), MAX_RESTART_INTERVAL),
                        facts.key() + " is unreachable, and the replica's connection error may predate the failure"))
                : Optional.empty();
    }

    /** Whether probes have timed out repeatedly for long enough, and no replica has received events in that time. */
    private static boolean appearsHung(Facts facts) {
        boolean hasTimedOut =
                facts.failure().map(f -> f.kind() == ProbeFailure.Kind.TIMEOUT).orElse(false);
        return hasTimedOut
                && facts.failedAttempts() >= MIN_TIMED_OUT_ATTEMPTS
                && facts.failureDuration().compareTo(facts.settings().hungAfter()) >= 0
                && facts.countReplicasWith(ReplicaEvidence.RECEIVING) == 0;
    }

    /** Replicas keep a dead connection if the source crashes while its link to them is down, or if its host is back before its server. */
    private static boolean appearsCrashedUnseen(Facts facts) {
        return facts.wasEverSeen()
                && facts.failure()
                        .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                        .isPresent()
                && facts.failureDuration().compareTo(UNSEEN_CRASH_DELAY) >= 0
                && facts.countReplicasWith(ReplicaEvidence.RECEIVING) == 0;
    }

    /**
     * The minimum time between two restarts of a replica's I/O thread. The interval grows as the failure lasts: if only
     * this node cannot reach the source, the replicas are healthy and should rarely be disturbed. A new failure gets a
     * shorter interval, so that its first restart is not delayed by a restart from a previous failure.
     */
    private static Duration restartInterval(Facts facts) {
        Duration failureDuration = facts.failureDuration();
        return failureDuration.compareTo(LASTING_FAILURE_RESTART_INTERVAL) < 0
                ? clamp(NEW_FAILURE_RESTART_INTERVAL, failureDuration, LASTING_FAILURE_RESTART_INTERVAL)
                : clamp(LASTING_FAILURE_RESTART_INTERVAL, failureDuration.dividedBy(2), MAX_RESTART_INTERVAL);
    }

    private static Duration clamp(Duration min, Duration value, Duration max) {
        if (value.compareTo(min) < 0) {
            return min;
        }
        return value.compareTo(max) > 0 ? max : value;
    }
}
