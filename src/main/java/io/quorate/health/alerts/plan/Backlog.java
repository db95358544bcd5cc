package io.quorate.health.alerts.plan;

import io.quorate.consensus.statemachine.AlertState;
import io.quorate.model.alerts.Notification;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Limits what piles up for a receiver that is down. Firing alerts need no limit, since each has a current finding. */
final class Backlog {

    static final int MAX_PER_RECEIVER = 1_000;

    private Backlog() {}

    /** Drops the oldest recoveries first, because a dropped resolution leaves an alert open at the receiver. */
    static AlertState trim(AlertState state) {
        if (state.notifications().size() <= MAX_PER_RECEIVER) {
            return state;
        }
        List<Notification> mostImportantFirst = state.notifications().values().stream()
                .filter(notification -> !notification.isFiring())
                .sorted(Comparator.comparing((Notification n) -> n.status().isClosing())
                        .thenComparing(n -> n.alert().since())
                        .reversed())
                .toList();
        Map<String, Integer> counts = new HashMap<>();
        AlertState trimmed = state;
        for (Notification notification : mostImportantFirst) {
            if (counts.merge(notification.receiver(), 1, Integer::sum) > MAX_PER_RECEIVER) {
                trimmed = trimmed.without(notification.key());
            }
        }
        return trimmed;
    }
}
