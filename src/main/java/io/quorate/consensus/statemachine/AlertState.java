package io.quorate.consensus.statemachine;

import io.quorate.model.alerts.Notification;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.pcollections.TreePMap;

/**
 * What the receivers of alerts have been told, and what they must still be told.
 *
 * @param notifications the alerts that are firing or wait for delivery, by {@link Notification#key()}
 * @param recoveryCursor empty until a leader has had a receiver
 */
public record AlertState(SortedMap<String, Notification> notifications, Optional<RecoveryCursor> recoveryCursor) {

    public static final AlertState EMPTY = new AlertState(TreePMap.empty(), Optional.empty());

    /**
     * Marks the recoveries that have been considered for an alert: those up to {@code lastId}, except the running ones.
     */
    public record RecoveryCursor(long lastId, SortedSet<Long> runningIds) {

        public RecoveryCursor {
            runningIds = PersistentCollections.set(runningIds);
        }

        public boolean hasPassed(long recoveryId) {
            return recoveryId <= lastId && !runningIds.contains(recoveryId);
        }
    }

    public AlertState {
        notifications = PersistentCollections.map(notifications);
    }

    public Optional<Notification> find(String key) {
        return Optional.ofNullable(notifications.get(key));
    }

    /** Replaces any earlier notification of the same alert to the same receiver. */
    public AlertState with(Notification notification) {
        return new AlertState(
                PersistentCollections.map(notifications).plus(notification.key(), notification), recoveryCursor);
    }

    public AlertState with(RecoveryCursor cursor) {
        return new AlertState(notifications, Optional.of(cursor));
    }

    public AlertState without(String key) {
        return new AlertState(PersistentCollections.map(notifications).minus(key), recoveryCursor);
    }
}
