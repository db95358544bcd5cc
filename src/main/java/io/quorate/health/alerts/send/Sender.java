package io.quorate.health.alerts.send;

import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import java.time.Instant;
import java.util.List;

/** Sends notifications to one receiver. */
public interface Sender {

    /** Blocks until the receiver has accepted the notifications, or its timeout has expired. */
    void send(List<Notification> notifications, Instant now) throws DeliveryException;

    /** @throws IllegalArgumentException if the receiver's CA file cannot be read */
    static Sender of(Receiver receiver, AlertSettings settings) {
        AlertText text = new AlertText(settings.source(), settings.webUrl());
        if (receiver.target() instanceof Receiver.Slack slack) {
            return new SlackSender(slack, new JsonPoster(receiver), text);
        }
        if (receiver.target() instanceof Receiver.PagerDuty pagerDuty) {
            return new PagerDutySender(pagerDuty, new JsonPoster(receiver), text);
        }
        if (receiver.target() instanceof Receiver.Alertmanager alertmanager) {
            return new AlertmanagerSender(alertmanager, new JsonPoster(receiver), text);
        }
        return new EmailSender(receiver, (Receiver.Email) receiver.target(), text);
    }
}
