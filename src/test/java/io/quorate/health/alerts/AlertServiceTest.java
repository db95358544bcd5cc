package io.quorate.health.alerts;

import static io.quorate.health.alerts.AlertFixtures.finding;
import static io.quorate.health.alerts.AlertFixtures.receiver;
import static io.quorate.health.alerts.AlertFixtures.report;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.peer.NoPeers;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.Secret;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.alerts.ReceiverTestResult;
import io.quorate.model.findings.FindingSeverity;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AlertServiceTest {

    private final FakeLog log = new FakeLog();
    private final AlertService service = new AlertService(
            new AlertService.Host(
                    log,
                    () -> CompletableFuture.completedFuture(null),
                    () -> true,
                    false,
                    new NoPeers("node"),
                    InstantSource.system()),
            settings());

    @AfterEach
    void stopService() {
        service.close();
    }

    @Test
    void aReloadStartsTheAlertsAndAHangingOrFailingReceiverDelaysNoOther() throws IOException, InterruptedException {
        try (MockWebhook hanging = new MockWebhook();
                MockWebhook failing = new MockWebhook();
                MockWebhook healthy = new MockWebhook()) {
            hanging.hang();
            failing.answer(503, Map.of());
            service.start(() -> report(true, List.of(finding("down", FindingSeverity.CRITICAL))));
            service.configure(
                    settings(slack("hanging", hanging), slack("failing", failing), slack("healthy", healthy)));

            await(() -> isDelivered("healthy down")
                    && service.statuses().get(1).failure().isPresent());
            failing.answer(200, Map.of());
            await(() -> isDelivered("failing down"));

            assertThat(healthy.requests()).hasSize(1);
            assertThat(service.statuses().get(0).failureCount())
                    .as("the attempts to the hanging receiver that have ended")
                    .isZero();
            assertThat(isDelivered("hanging down")).isFalse();
        }
    }

    @Test
    void aTestAlertIgnoresRoutingAndIsResolvedInPagerDuty() throws IOException {
        try (MockWebhook pagerDuty = new MockWebhook()) {
            service.configure(settings(receiver(
                    "pager",
                    new Receiver.PagerDuty(Secret.of(pagerDuty.url("/v2/enqueue")), Secret.of("key")),
                    new Receiver.Route(FindingSeverity.CRITICAL, List.of(), false, false))));

            assertThat(service.test().toCompletableFuture().join())
                    .extracting(ReceiverTestResult::error)
                    .containsExactly(Optional.empty());
            assertThat(pagerDuty.requests())
                    .extracting(request -> request.body().get("event_action").asText())
                    .containsExactly("trigger", "resolve");
        }
    }

    private boolean isDelivered(String key) {
        return log.state().alertState().find(key).filter(n -> n.isDelivered()).isPresent();
    }

    private static Receiver slack(String name, MockWebhook webhook) {
        return receiver(name, new Receiver.Slack(Secret.of(webhook.url("/"))));
    }

    private static AlertSettings settings(Receiver... receivers) {
        return new AlertSettings(List.of(receivers), Duration.ZERO, Duration.ZERO, "prod", Optional.empty());
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).as("the time left to wait").isPositive();
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }
}
