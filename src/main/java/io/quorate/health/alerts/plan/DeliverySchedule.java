package io.quorate.health.alerts.plan;

import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.alerts.ReceiverStatus;
import io.quorate.model.alerts.ReceiverType;
import io.quorate.model.findings.FindingCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides when one receiver gets its next message, and which notifications that message holds. */
final class DeliverySchedule {

    /** Alertmanager ends an alert that is not sent again, so firing alerts are repeated at this interval. */
    static final Duration RESEND_INTERVAL = Duration.ofMinutes(1);

    private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);
    private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(5);

    /** Failed attempts by notification key. A notification that the receiver rejects must not block the others. */
    private final Map<String, Integer> failedAttempts = new HashMap<>();

    private boolean isSending;
    private Duration nextAttemptAt = Duration.ZERO;
    private Duration nextResendAt = Duration.ZERO;
    private Duration backoff = Duration.ZERO;
    private Optional<ReceiverStatus.Failure> failure = Optional.empty();
    private int pendingCount;
    private long deliveryCount;
    private long failureCount;

    /**
     * Returns the message to send now, if any. Until its result is reported, no other message is returned.
     *
     * @param pending the notifications that the receiver has not accepted
     * @param firing the delivered alerts that are still firing
     */
    Optional<Delivery> next(Receiver receiver, List<Notification> pending, List<Notification> firing, Duration now) {
        pendingCount = pending.size();
        if (isSending) {
            return Optional.empty();
        }
        failedAttempts
                .keySet()
                .retainAll(pending.stream().map(Notification::key).collect(Collectors.toSet()));
        boolean isResendDue =
                receiver.type() == ReceiverType.ALERTMANAGER && !firing.isEmpty() && now.compareTo(nextResendAt) >= 0;
        if (pending.isEmpty() && !isResendDue) {
            failure = Optional.empty();
            return Optional.empty();
        }
        if (now.compareTo(nextAttemptAt) < 0) {
            return Optional.empty();
        }
        List<Notification> batch = new ArrayList<>(pending);
        batch.sort(Comparator.comparing((Notification n) -> failedAttempts.getOrDefault(n.key(), 0))
                .thenComparing(n -> n.alert().severity(), Comparator.reverseOrder())
                .thenComparing(n -> !n.alert().is(FindingCode.LARGE_OUTAGE))
                .thenComparing(n -> n.alert().since()));
        batch.subList(Math.min(batch.size(), maxBatchSize(receiver.type())), batch.size())
                .clear();
        if (receiver.type() == ReceiverType.ALERTMANAGER) {
            batch.addAll(firing);
        }
        isSending = true;
        return Optional.of(new Delivery(receiver, batch));
    }

    private static int maxBatchSize(ReceiverType type) {
        return switch (type) {
            case PAGERDUTY -> 1;
            case SLACK -> 10;
            case EMAIL, ALERTMANAGER -> 100;
        };
    }

    void onDelivered(Duration now) {
        isSending = false;
        deliveryCount++;
        backoff = Duration.ZERO;
        failure = Optional.empty();
        nextResendAt = now.plus(RESEND_INTERVAL);
    }

    void onFailed(Delivery delivery, String reason, Duration retryAfter, Duration now, Instant wallTime) {
        isSending = false;
        failureCount++;
        delivery.notifications().forEach(notification -> failedAttempts.merge(notification.key(), 1, Integer::sum));
        backoff = backoff.isZero() ? Duration.ofSeconds(1) : min(backoff.multipliedBy(2), MAX_BACKOFF);
        nextAttemptAt = now.plus(Collections.max(List.of(backoff, min(retryAfter, MAX_RETRY_AFTER))));
        failure = Optional.of(new ReceiverStatus.Failure(
                failure.map(ReceiverStatus.Failure::since).orElse(wallTime), reason));
    }

    private static Duration min(Duration first, Duration second) {
        return first.compareTo(second) <= 0 ? first : second;
    }

    ReceiverStatus status(Receiver receiver) {
        return new ReceiverStatus(receiver.name(), receiver.type(), pendingCount, deliveryCount, failureCount, failure);
    }
}
