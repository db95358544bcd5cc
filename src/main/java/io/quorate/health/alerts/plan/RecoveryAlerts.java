package io.quorate.health.alerts.plan;

import io.quorate.base.text.Plurals;
import io.quorate.consensus.statemachine.AlertState;
import io.quorate.consensus.statemachine.AlertState.RecoveryCursor;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.alerts.ReceiverType;
import io.quorate.model.findings.FindingSeverity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Announces each recovery once, when it has ended. */
final class RecoveryAlerts {

    /** An older recovery is not announced. It ended while alerts were off, or came from a backup. */
    private static final Duration MAX_AGE = Duration.ofHours(1);

    /** A failed recovery that starts within this time after another failed one is a retry, and is not announced. */
    private static final Duration RETRY_WINDOW = Duration.ofMinutes(10);

    /** A takeover that runs longer than this no longer holds back its cluster's findings. */
    private static final Duration MAX_TAKEOVER_DURATION = Duration.ofMinutes(1);

    private RecoveryAlerts() {}

    /** Adds the recoveries that the state's cursor has not passed. A state without a cursor only gets a cursor. */
    static AlertState update(AlertState state, List<RecoveryRecord> recoveries, AlertSettings settings, Instant now) {
        AlertState next = state;
        long lastId = 0;
        NavigableSet<Long> runningIds = new TreeSet<>();
        for (RecoveryRecord recovery : recoveries) {
            lastId = Math.max(lastId, recovery.id());
            if (recovery.isRunning()) {
                runningIds.add(recovery.id());
            } else if (state.recoveryCursor().isPresent()
                    && !state.recoveryCursor().get().hasPassed(recovery.id())
                    && isWorthAnnouncing(recovery, recoveries, now)) {
                next = announce(next, recovery, settings);
            }
        }
        return next.with(new RecoveryCursor(lastId, runningIds));
    }

    /** Selects the alerts that are not critical, about clusters in which a planned takeover is running. */
    static Predicate<Alert> isInTakeover(List<RecoveryRecord> recoveries, Instant now) {
        List<FailureSummary> takeovers = recoveries.stream()
                .filter(recovery -> recovery.isRunning() && recovery.kind() == RecoveryKind.TAKEOVER)
                .filter(recovery -> now.isBefore(recovery.startedAt().plus(MAX_TAKEOVER_DURATION)))
                .map(RecoveryRecord::failure)
                .toList();
        return alert -> !alert.isAboutService()
                && alert.severity() != FindingSeverity.CRITICAL
                && takeovers.stream()
                        .anyMatch(takeover -> takeover.clusterName().equals(alert.clusterName())
                                || takeover.clusterAlias().equals(alert.cluster()));
    }

    private static boolean isWorthAnnouncing(RecoveryRecord recovery, List<RecoveryRecord> all, Instant now) {
        return !recovery.isImported()
                && recovery.ended().filter(now.minus(MAX_AGE)::isBefore).isPresent()
                && !wasResumed(recovery, all)
                && !isFailedRetry(recovery, all);
    }

    /** A new leader resumes an interrupted recovery by ending it and starting another at the same instant. */
    private static boolean wasResumed(RecoveryRecord recovery, List<RecoveryRecord> all) {
        return all.stream()
                .anyMatch(later -> later.id() > recovery.id()
                        && recovery.ended().equals(Optional.of(later.startedAt()))
                        && later.failure().equals(recovery.failure()));
    }

    private static boolean isFailedRetry(RecoveryRecord recovery, List<RecoveryRecord> all) {
        Instant windowStart = recovery.startedAt().minus(RETRY_WINDOW);
        return hasFailedWithoutSuccessor(recovery)
                && all.stream()
                        .filter(earlier -> earlier.id() < recovery.id()
                                && earlier.kind() == recovery.kind()
                                && earlier.failure()
                                        .key()
                                        .equals(recovery.failure().key())
                                && earlier.ended().filter(windowStart::isBefore).isPresent())
                        .anyMatch(earlier -> hasFailedWithoutSuccessor(earlier) && !wasResumed(earlier, all));
    }

    private static boolean hasFailedWithoutSuccessor(RecoveryRecord recovery) {
        return !isSuccessful(recovery) && recovery.successor().isEmpty();
    }

    private static boolean isSuccessful(RecoveryRecord recovery) {
        return recovery.result().filter(RecoveryRecord.Result::isSuccessful).isPresent();
    }

    private static AlertState announce(AlertState state, RecoveryRecord recovery, AlertSettings settings) {
        Alert alert = toAlert(recovery);
        AlertState next = state;
        for (Receiver receiver : settings.receivers()) {
            boolean wouldPageForTakeover =
                    recovery.kind() == RecoveryKind.TAKEOVER && receiver.type() == ReceiverType.PAGERDUTY;
            if (receiver.route().includesRecoveries()
                    && new Routing(receiver).accepts(alert)
                    && !wouldPageForTakeover) {
                next = next.with(Notification.pending(receiver.name(), alert, Notification.Status.EVENT));
            }
        }
        return next;
    }

    private static Alert toAlert(RecoveryRecord recovery) {
        FailureSummary failure = recovery.failure();
        return new Alert(
                "recovery:" + recovery.uid(),
                (recovery.kind() == RecoveryKind.TAKEOVER ? "takeover" : "recovery")
                        + (isSuccessful(recovery) ? "_succeeded" : "_failed"),
                severityOf(recovery),
                failure.clusterName(),
                failure.clusterAlias().isEmpty() ? failure.clusterName() : failure.clusterAlias(),
                failure.key().toString(),
                describe(recovery),
                "",
                "",
                recovery.ended().orElse(recovery.startedAt()));
    }

    /**
     * A failed recovery is only a warning, because the failure that remains is a finding with its own alert. That alert
     * pages, and is resolved when the failure ends.
     */
    private static FindingSeverity severityOf(RecoveryRecord recovery) {
        return switch (recovery.kind()) {
            case TAKEOVER -> isAlarming(recovery) ? FindingSeverity.CRITICAL : FindingSeverity.INFO;
            case SEMI_SYNC -> isSuccessful(recovery) ? FindingSeverity.INFO : FindingSeverity.WARNING;
            case PRIMARY, CO_PRIMARY, INTERMEDIATE_SOURCE, GROUP_MEMBER, WRITABILITY ->
                isAlarming(recovery) ? FindingSeverity.CRITICAL : FindingSeverity.WARNING;
        };
    }

    private static boolean isAlarming(RecoveryRecord recovery) {
        return recovery.cost().filter(RecoveryCost::isAlarming).isPresent();
    }

    private static String describe(RecoveryRecord recovery) {
        InstanceKey server = recovery.failure().key();
        String toSuccessor = recovery.successor().map(key -> " to " + key).orElse("");
        StringBuilder text = new StringBuilder(
                recovery.costOfReplacement().map(cost -> cost.describe() + ". ").orElse(""));
        text.append(
                switch (recovery.kind()) {
                    case TAKEOVER -> "The planned takeover from " + server + toSuccessor;
                    case PRIMARY, CO_PRIMARY -> "The failover from " + server + toSuccessor;
                    case INTERMEDIATE_SOURCE, GROUP_MEMBER -> "Moving the replicas of " + server + toSuccessor;
                    case SEMI_SYNC -> "Adjusting semi-sync replication on " + server;
                    case WRITABILITY -> "Restoring the primary's settings on " + server;
                });
        boolean hasPromoted =
                recovery.kind().replacesPrimary() && recovery.successor().isPresent();
        text.append(
                isSuccessful(recovery)
                        ? " succeeded."
                        : hasPromoted ? " has changed the primary, with errors." : " failed.");
        recovery.result().ifPresent(result -> {
            if (!result.lostReplicas().isEmpty()) {
                text.append(" " + Plurals.of(result.lostReplicas().size(), "replica") + " could not be repointed.");
            }
            result.errors().stream().findFirst().ifPresent(error -> text.append(" Error: " + error));
        });
        return text.toString();
    }
}
