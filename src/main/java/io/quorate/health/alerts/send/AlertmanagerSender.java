package io.quorate.health.alerts.send;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.model.Secret;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Collections;
import java.util.List;

/** Posts alerts to Alertmanager's API v2. Alertmanager identifies an alert by its labels, so these never change. */
record AlertmanagerSender(Receiver.Alertmanager target, JsonPoster poster, AlertText text) implements Sender {

    /** Alertmanager ends an alert after this time unless it is sent again. Outlasts several missed repeats. */
    private static final Duration LIFETIME = Duration.ofMinutes(10);

    @Override
    public void send(List<Notification> notifications, Instant now) throws DeliveryException {
        ArrayNode alerts = JsonNodeFactory.instance.arrayNode();
        for (Notification notification : notifications) {
            // Alertmanager rejects an alert that ends before it starts. The start may come from another node's clock.
            Instant start = Collections.min(List.of(notification.alert().since(), now));
            if (notification.status().isClosing()) {
                // If its clock is behind, Alertmanager ignores an earlier end within the alert's period. An empty
                // period overlaps nothing, and so replaces that period first.
                write(notification, start, start, alerts.addObject());
            }
            write(
                    notification,
                    start,
                    notification.status().isClosing() ? now : now.plus(LIFETIME),
                    alerts.addObject());
        }
        poster.post(
                Secret.of(target.url().reveal().replaceFirst("/+$", "") + "/api/v2/alerts"), authorization(), alerts);
    }

    private void write(Notification notification, Instant start, Instant end, ObjectNode json) {
        Alert alert = notification.alert();
        ObjectNode labels = json.putObject("labels")
                .put(
                        "alertname",
                        notification.status() == Notification.Status.EVENT ? "QuorateRecovery" : "QuorateFinding")
                .put("source", text.source())
                .put("id", alert.id())
                .put("severity", AlertText.severity(alert));
        if (!alert.isAboutService()) {
            labels.put("cluster", alert.cluster());
        }
        if (!alert.server().isEmpty()) {
            labels.put("server", alert.server());
        }
        ObjectNode annotations = json.putObject("annotations").put("summary", text.summary(alert));
        AlertText.details(alert).forEach(annotations::put);
        json.put("startsAt", start.truncatedTo(ChronoUnit.MILLIS).toString());
        json.put("endsAt", end.truncatedTo(ChronoUnit.MILLIS).toString());
        text.link(alert).ifPresent(link -> json.put("generatorURL", link));
    }

    private Secret authorization() {
        if (!target.token().isEmpty()) {
            return Secret.of("Bearer " + target.token().reveal());
        }
        return target.login()
                .map(login -> (login.user() + ":" + login.password().reveal()).getBytes(StandardCharsets.UTF_8))
                .map(credentials -> Secret.of("Basic " + Base64.getEncoder().encodeToString(credentials)))
                .orElse(Secret.NONE);
    }
}
