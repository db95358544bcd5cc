package io.quorate.health.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.model.alerts.ReceiverStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;

/** The meters of each receiver of alerts. Not thread-safe. */
final class AlertMeters {

    private final MeterRegistry registry;
    private final Gauges gauges;

    /** Keeps a removed receiver's last status, because its counters stay registered. */
    private final Map<String, ReceiverStatus> statusesByName = new HashMap<>();

    AlertMeters(MeterRegistry registry, Gauges gauges) {
        this.registry = registry;
        this.gauges = gauges;
    }

    void update(List<ReceiverStatus> statuses) {
        for (ReceiverStatus status : statuses) {
            String name = status.name();
            if (statusesByName.put(name, status) == null) {
                registerCounter(
                        "deliveries", "Messages that the receiver accepted.", name, ReceiverStatus::deliveryCount);
                registerCounter("delivery.failures", "Failed attempts to send.", name, ReceiverStatus::failureCount);
            }
            gauges.setBoolean(
                    "alert.receiver.failing",
                    "Whether the last attempt to send to the receiver failed.",
                    status.failure().isPresent(),
                    "receiver",
                    name);
            gauges.set(
                    "alerts.pending", "Notifications that wait for delivery.", status.pendingCount(), "receiver", name);
        }
    }

    private void registerCounter(String name, String help, String receiver, ToLongFunction<ReceiverStatus> count) {
        FunctionCounter.builder("quorate.alert." + name, statusesByName, statuses ->
                        (double) count.applyAsLong(Objects.requireNonNull(statuses.get(receiver))))
                .description(help)
                .tag("receiver", receiver)
                .register(registry);
    }
}
