package io.quorate.health.alerts.plan;

import io.quorate.consensus.statemachine.AlertChange.UpdateAlerts;
import io.quorate.consensus.statemachine.AlertState;
import io.quorate.model.alerts.Notification;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Computes the change that brings the stored alert state closer to the leader's. */
final class StateDifference {

    /** Keeps log entries small, so that many alerts at once do not delay the entries of a recovery. */
    private static final int MAX_NOTIFICATIONS = 50;

    private StateDifference() {}

    static Optional<UpdateAlerts> between(AlertState stored, AlertState wanted) {
        NavigableMap<String, Notification> changed = new TreeMap<>();
        wanted.notifications().forEach((key, notification) -> {
            if (changed.size() < MAX_NOTIFICATIONS
                    && !notification.equals(stored.notifications().get(key))) {
                changed.put(key, notification);
            }
        });
        NavigableSet<String> removedKeys = new TreeSet<>();
        stored.notifications().keySet().stream()
                .filter(key -> !wanted.notifications().containsKey(key))
                .limit(MAX_NOTIFICATIONS)
                .forEach(removedKeys::add);
        // The cursor must not pass a recovery whose notifications are left for a later change.
        boolean movesCursor =
                changed.size() < MAX_NOTIFICATIONS && !wanted.recoveryCursor().equals(stored.recoveryCursor());
        return changed.isEmpty() && removedKeys.isEmpty() && !movesCursor
                ? Optional.empty()
                : Optional.of(new UpdateAlerts(
                        changed, removedKeys, movesCursor ? wanted.recoveryCursor() : Optional.empty()));
    }
}
