package io.quorate.health.alerts.send;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.model.Secret;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;

/** Sends one event of PagerDuty's Events API v2 for each notification. */
record PagerDutySender(Receiver.PagerDuty target, JsonPoster poster, AlertText text) implements Sender {

    private static final int MAX_DEDUP_KEY_BYTES = 255;

    @Override
    public void send(List<Notification> notifications, Instant now) throws DeliveryException {
        for (Notification notification : notifications) {
            poster.post(target.url(), Secret.NONE, event(notification));
        }
    }

    private ObjectNode event(Notification notification) {
        Alert alert = notification.alert();
        ObjectNode event = JsonNodeFactory.instance
                .objectNode()
                .put("routing_key", target.routingKey().reveal())
                .put("dedup_key", dedupKey(alert));
        if (notification.status().isClosing()) {
            return event.put("event_action", "resolve");
        }
        event.put("event_action", "trigger").put("client", "Quorate");
        text.link(alert).ifPresent(link -> event.put("client_url", link));
        ObjectNode payload = event.putObject("payload")
                .put("summary", text.summary(alert))
                .put("severity", AlertText.severity(alert))
                .put("source", alert.server().isEmpty() ? text.source() : alert.server())
                .put("timestamp", alert.since().truncatedTo(ChronoUnit.MILLIS).toString())
                .put("class", alert.code());
        if (!alert.isAboutService()) {
            payload.put("group", alert.cluster());
        }
        ObjectNode details = payload.putObject("custom_details");
        AlertText.details(alert).forEach(details::put);
        return event;
    }

    private String dedupKey(Alert alert) {
        String key = text.source() + "/" + alert.id();
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= MAX_DEDUP_KEY_BYTES ? key : text.source() + "/" + UUID.nameUUIDFromBytes(bytes);
    }
}
