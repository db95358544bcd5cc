package io.quorate.consensus.statemachine;

import io.quorate.consensus.statemachine.AlertState.RecoveryCursor;
import io.quorate.model.alerts.Notification;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/** Changes to the {@link AlertState}. */
public sealed interface AlertChange extends Change {

    /**
     * The difference between the leader's alert state and the stored one. A lost or late change is corrected by the
     * next difference.
     *
     * @param notifications the notifications to add or replace, by key
     * @param recoveryCursor empty to keep the stored cursor
     */
    record UpdateAlerts(
            SortedMap<String, Notification> notifications,
            SortedSet<String> removedKeys,
            Optional<RecoveryCursor> recoveryCursor)
            implements AlertChange {

        @Override
        public Transition applyTo(ReplicatedState state) {
            AlertState alerts = state.alertState();
            return Transition.done(state.with(new AlertState(
                    PersistentCollections.map(alerts.notifications())
                            .minusAll(removedKeys)
                            .plusAll(notifications),
                    recoveryCursor.or(alerts::recoveryCursor))));
        }

        @Override
        public int format() {
            return Formats.V4;
        }
    }
}
