package io.quorate.health.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.model.alerts.ReceiverStatus;
import io.quorate.model.alerts.ReceiverType;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AlertMetersTest {

    @Test
    void exportsTheLatestStatusOfEachReceiver() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        AlertMeters meters = new AlertMeters(registry, new Gauges(registry));
        meters.update(List.of(new ReceiverStatus("chat", ReceiverType.SLACK, 0, 1, 0, Optional.empty())));
        meters.update(List.of(new ReceiverStatus(
                "chat",
                ReceiverType.SLACK,
                2,
                3,
                4,
                Optional.of(new ReceiverStatus.Failure(Instant.EPOCH, "refused")))));

        assertThat(registry.scrape())
                .contains(
                        "quorate_alert_receiver_failing{receiver=\"chat\"} 1.0",
                        "quorate_alerts_pending{receiver=\"chat\"} 2.0",
                        "quorate_alert_deliveries_total{receiver=\"chat\"} 3.0",
                        "quorate_alert_delivery_failures_total{receiver=\"chat\"} 4.0");
    }
}
