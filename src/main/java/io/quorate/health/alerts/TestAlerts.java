package io.quorate.health.alerts;

import io.quorate.health.alerts.send.DeliveryException;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Notification.Status;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.alerts.ReceiverTestResult;
import io.quorate.model.alerts.ReceiverType;
import io.quorate.model.findings.FindingSeverity;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends a test alert to all receivers at once. Uses workers of its own, so that no real alert waits for a test. */
final class TestAlerts {

    /** A mail server can stretch a delivery beyond the receiver's timeout, which applies to each SMTP reply. */
    private static final int MAX_SECONDS = 25;

    private TestAlerts() {}

    static CompletableFuture<List<ReceiverTestResult>> send(AlertSettings settings, InstantSource clock) {
        Alert alert = new Alert(
                "test:" + UUID.randomUUID(),
                "test",
                FindingSeverity.INFO,
                "",
                "",
                "",
                "This is a test of Quorate's alerts.",
                "No action is needed.",
                "",
                clock.instant());
        List<CompletableFuture<ReceiverTestResult>> results = settings.receivers().stream()
                .map(receiver -> send(alert, receiver, settings, clock))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }

    private static CompletableFuture<ReceiverTestResult> send(
            Alert alert, Receiver receiver, AlertSettings settings, InstantSource clock) {
        Notification firing = Notification.pending(receiver.name(), alert, Status.FIRING);
        // PagerDuty keeps an alert open until it is resolved. Alertmanager ends the alert by itself.
        List<Notification> notifications = receiver.type() == ReceiverType.PAGERDUTY
                ? List.of(firing, Notification.pending(receiver.name(), alert, Status.RESOLVED))
                : List.of(firing);
        try (ReceiverWorker worker = new ReceiverWorker(receiver, settings, clock)) {
            return worker.send(notifications)
                    .thenApply(failure -> failure.map(DeliveryException::reason))
                    .completeOnTimeout(
                            Optional.of("no response within " + MAX_SECONDS + " s"), MAX_SECONDS, TimeUnit.SECONDS)
                    .thenApply(error -> new ReceiverTestResult(receiver.name(), receiver.type(), error));
        }
    }
}
