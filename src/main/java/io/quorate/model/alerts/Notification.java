package io.quorate.model.alerts;

/**
 * The latest state of one alert for one receiver. The component names are part of the stored format.
 *
 * @param receiver the receiver's name
 * @param isDelivered whether the receiver has accepted this status
 */
public record Notification(String receiver, Alert alert, Status status, boolean isDelivered) {

    public enum Status {
        /** The finding exists. */
        FIRING,
        /** The finding has ended. */
        RESOLVED,
        /** The finding still exists, but its server or cluster is in downtime. */
        SILENCED,
        /** The finding still exists, but its severity is now below the receiver's minimum. */
        DOWNGRADED,
        /** A recovery has ended. No resolution follows. */
        EVENT;

        /** Whether the status closes an alert that was firing. */
        public boolean isClosing() {
            return this != FIRING && this != EVENT;
        }
    }

    /** Creates a notification that has not been delivered. */
    public static Notification pending(String receiver, Alert alert, Status status) {
        return new Notification(receiver, alert, status, false);
    }

    /** The same for all notifications of one alert to one receiver. Names of receivers contain no spaces. */
    public static String key(String receiver, String alertId) {
        return receiver + " " + alertId;
    }

    public String key() {
        return key(receiver, alert.id());
    }

    public boolean isFiring() {
        return status == Status.FIRING;
    }

    public Notification delivered() {
        return new Notification(receiver, alert, status, true);
    }

    public Notification withAlert(Alert newAlert) {
        return new Notification(receiver, newAlert, status, isDelivered);
    }
}
