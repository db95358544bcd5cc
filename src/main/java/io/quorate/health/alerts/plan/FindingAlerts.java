package io.quorate.health.alerts.plan;

import io.quorate.consensus.statemachine.AlertState;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Notification.Status;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.alerts.ReceiverType;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Opens an alert for a finding that has lasted long enough, and closes it once the finding has stayed away. */
final class FindingAlerts {

    /** In a large outage, a running failover gets an alert of its own only after this time. */
    private static final Duration MAX_SUMMARIZED_FAILOVER = Duration.ofMinutes(5);

    /** For each finding, since when it has had at least each severity without interruption. */
    private Map<String, Map<FindingSeverity, Duration>> presentSince = Map.of();

    /** For each firing notification, since when its finding has been absent or below the receiver's minimum. */
    private Map<String, Duration> absentSince = Map.of();

    /**
     * Returns the state with the notifications that the findings call for.
     *
     * @param isComplete whether the absence of a finding shows that it has ended
     * @param isHeldBack selects findings that must not open an alert now, but keep an open alert firing
     * @param now monotonic time
     */
    AlertState update(
            AlertState state,
            List<ObservedFinding> findings,
            boolean isComplete,
            Predicate<Alert> isHeldBack,
            AlertSettings settings,
            Duration now) {
        List<Alert> lastingAlerts = trackPresence(findings, isHeldBack, settings.delay(), now);
        Map<String, Routing> routings = new HashMap<>();
        AlertState next = state;
        for (Receiver receiver : settings.receivers()) {
            Routing routing = new Routing(receiver);
            routings.put(receiver.name(), routing);
            boolean getsOutageSummary = lastingAlerts.stream()
                    .anyMatch(alert -> alert.is(FindingCode.LARGE_OUTAGE) && routing.accepts(alert));
            for (Alert alert : lastingAlerts) {
                if (routing.accepts(alert) && !(getsOutageSummary && isRecentFailover(alert, now))) {
                    next = open(next, receiver, alert);
                }
            }
        }
        return closeEnded(next, findings, isComplete, routings, now.minus(settings.resolveDelay()), now);
    }

    private boolean isRecentFailover(Alert alert, Duration now) {
        Duration since = presentSince.getOrDefault(alert.id(), Map.of()).getOrDefault(alert.severity(), now);
        return alert.is(FindingCode.FAILOVER_RUNNING) && now.minus(since).compareTo(MAX_SUMMARIZED_FAILOVER) < 0;
    }

    /** Call while the findings are not observed, so that this time does not count as their absence. */
    void forgetAbsences() {
        absentSince = Map.of();
    }

    /** Returns the alerts that have had their current severity, or a higher one, for the whole delay. */
    private List<Alert> trackPresence(
            List<ObservedFinding> findings, Predicate<Alert> isHeldBack, Duration delay, Duration now) {
        Map<String, Map<FindingSeverity, Duration>> updated = new HashMap<>();
        List<Alert> lastingAlerts = new ArrayList<>();
        for (ObservedFinding finding : findings) {
            Alert alert = finding.alert();
            if (finding.isSilenced() || isHeldBack.test(alert) || updated.containsKey(alert.id())) {
                continue;
            }
            Map<FindingSeverity, Duration> before = presentSince.getOrDefault(alert.id(), Map.of());
            Map<FindingSeverity, Duration> since = new EnumMap<>(FindingSeverity.class);
            for (FindingSeverity severity : FindingSeverity.values()) {
                if (severity.compareTo(alert.severity()) <= 0) {
                    since.put(severity, before.getOrDefault(severity, now));
                }
            }
            updated.put(alert.id(), since);
            if (now.minus(before.getOrDefault(alert.severity(), now)).compareTo(delay) >= 0) {
                lastingAlerts.add(alert);
            }
        }
        presentSince = updated;
        return lastingAlerts;
    }

    /** An alert that is already firing is sent again only if its severity rises. */
    private static AlertState open(AlertState state, Receiver receiver, Alert alert) {
        Optional<Notification> firing =
                state.find(Notification.key(receiver.name(), alert.id())).filter(Notification::isFiring);
        if (firing.isEmpty()) {
            return state.with(Notification.pending(receiver.name(), alert, Status.FIRING));
        }
        Alert earlier = firing.get().alert();
        if (alert.severity().compareTo(earlier.severity()) > 0) {
            return state.with(Notification.pending(
                    receiver.name(), earlier.withDescriptionOf(alert).withSeverity(alert.severity()), Status.FIRING));
        }
        // A resolution must quote the text that people saw. Only Alertmanager gets a delivered alert again.
        boolean keepsText = firing.get().isDelivered() && receiver.type() != ReceiverType.ALERTMANAGER;
        return keepsText || alert.code().equals(earlier.code())
                ? state
                : state.with(firing.get().withAlert(earlier.withDescriptionOf(alert)));
    }

    private AlertState closeEnded(
            AlertState state,
            List<ObservedFinding> findings,
            boolean isComplete,
            Map<String, Routing> routings,
            Duration latestAbsenceStart,
            Duration now) {
        Map<String, ObservedFinding> findingsById = new HashMap<>();
        findings.forEach(finding -> findingsById.putIfAbsent(finding.alert().id(), finding));
        Set<String> hiddenClusters = findings.stream()
                .filter(ObservedFinding::hidesOtherFindings)
                .map(finding -> finding.alert().cluster())
                .collect(Collectors.toSet());
        Map<String, Duration> updated = new HashMap<>();
        AlertState next = state;
        for (Notification notification : state.notifications().values()) {
            Routing routing = routings.get(notification.receiver());
            if (routing == null) {
                next = next.without(notification.key());
                continue;
            }
            ObservedFinding finding = findingsById.get(notification.alert().id());
            if (!notification.isFiring()) {
                continue;
            }
            if (finding != null && finding.isSilenced()) {
                next = close(next, notification, Status.SILENCED);
            } else if (isComplete
                    && (finding != null
                            || !hiddenClusters.contains(notification.alert().cluster()))
                    && (finding == null || !routing.isSevereEnough(finding.alert()))) {
                Duration since = absentSince.getOrDefault(notification.key(), now);
                if (since.compareTo(latestAbsenceStart) <= 0) {
                    next = close(next, notification, finding == null ? Status.RESOLVED : Status.DOWNGRADED);
                } else {
                    updated.put(notification.key(), since);
                }
            }
        }
        absentSince = updated;
        return next;
    }

    /** Also closes an alert that was not delivered, because a request that timed out may still have arrived. */
    private static AlertState close(AlertState state, Notification firing, Status status) {
        return state.with(Notification.pending(firing.receiver(), firing.alert(), status));
    }
}
