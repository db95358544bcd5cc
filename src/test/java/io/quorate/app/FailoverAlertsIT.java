package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.health.alerts.MockWebhook;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The alerts for failures of real servers, sent to mocks of a chat system and a pager. */
class FailoverAlertsIT {

    @Test
    @Tag("long") // AlertEngineTest covers the decisions
    void aFailoverIsAnnouncedAndABlockedOnePagesUntilItIsUnblocked() throws IOException {
        try (MockWebhook chat = new MockWebhook();
                MockWebhook pager = new MockWebhook();
                MockWebhook hanging = new MockWebhook();
                FailoverFixture fixture =
                        FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3))) {
            hanging.hang();
            fixture.node()
                    .editConfiguration(Map.of(
                            "AlertDelaySeconds", 10,
                            "AlertResolveDelaySeconds", 2,
                            "AlertReceivers",
                                    Map.of(
                                            "chat",
                                                    Map.of(
                                                            "type",
                                                            "slack",
                                                            "url",
                                                            chat.url("/"),
                                                            "minSeverity",
                                                            "info"),
                                            "hanging", Map.of("type", "slack", "url", hanging.url("/")),
                                            "pager",
                                                    Map.of(
                                                            "type",
                                                            "pagerduty",
                                                            "url",
                                                            pager.url("/"),
                                                            "routingKey",
                                                            "key"))));
            fixture.node().reload();
            awaitThat("alerts are active")
                    .until(() -> fixture.node().readModel().state().alerts().isPresent());

            fixture.primary().kill();
            SandboxServer newPrimary =
                    fixture.server(fixture.awaitRecovery().successor().orElseThrow());
            awaitThat("the failover is announced")
                    .until(() -> chat.requests().stream()
                            .anyMatch(request ->
                                    request.body().toString().contains("to " + newPrimary.key() + " succeeded")));
            assertThat(chat.requests())
                    .anyMatch(request -> request.body().toString().contains("Commits possibly lost"));
            fixture.awaitHealthy(newPrimary, 2);

            newPrimary.kill();
            awaitThat("the blocked failover pages")
                    .until(() -> !blockedFailoverEvents(pager).isEmpty());
            JsonNode page = blockedFailoverEvents(pager).get(0);
            assertThat(page.at("/payload/source").asText())
                    .isEqualTo(newPrimary.key().toString());

            fixture.operator().acknowledgeAllRecoveries();
            fixture.awaitRecovery(2);
            awaitThat("the page is resolved")
                    .until(() -> pager.requests().stream()
                            .map(MockWebhook.Request::body)
                            .anyMatch(event -> event.get("dedup_key").equals(page.get("dedup_key"))
                                    && event.get("event_action").asText().equals("resolve")));
            assertThat(blockedFailoverEvents(pager)).hasSize(1);
        }
    }

    private static List<JsonNode> blockedFailoverEvents(MockWebhook pager) {
        return pager.requests().stream()
                .map(MockWebhook.Request::body)
                .filter(event -> event.at("/payload/class").asText().equals("failover_blocked"))
                .toList();
    }
}
