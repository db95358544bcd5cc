package io.quorate.health.alerts.plan;

import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import java.util.List;

/** The notifications to send to a receiver in one message. */
public record Delivery(Receiver receiver, List<Notification> notifications) {

    public Delivery {
        notifications = List.copyOf(notifications);
    }
}
