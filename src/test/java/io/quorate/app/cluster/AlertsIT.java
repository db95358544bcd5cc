package io.quorate.app.cluster;

import static io.quorate.app.cluster.HealthApi.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Rotation;
import io.quorate.health.alerts.MockWebhook;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes send to a chat webhook, while a second receiver refuses every message. */
@Tag(Rotation.TAG)
class AlertsIT {

    private static final String DISABLED = "recoveries are disabled";
    private static final String NO_QUORUM = "no quorum";

    @Test
    void anIncidentGivesOneAlertAcrossALeaderChangeAndALostQuorumIsReported() throws IOException {
        try (MockWebhook chat = new MockWebhook();
                MockWebhook broken = new MockWebhook();
                Network network = new LoopbackNetwork(3);
                QuorateCluster cluster = QuorateCluster.of(network, options(chat, broken))) {
            broken.answer(500, Map.of());
            cluster.start();
            ClusterNode firstLeader = cluster.leader();
            assertTestReachesOnlyTheChat(cluster);

            request(cluster, firstLeader, "GET", "/api/disable-global-recoveries");
            await(cluster, "the alert arrives", () -> labels(chat, DISABLED).contains("WARNING"));
            await(
                    cluster,
                    "the leader has sent it",
                    () -> firstLeader.logOutput().contains("Sent the alert recoveries_disabled"));
            // The leader proposes the delivery when it logs it, so a later write is committed after the delivery.
            request(cluster, firstLeader, "GET", "/api/disable-global-recoveries");

            firstLeader.kill();
            ClusterNode secondLeader = cluster.awaitLeaderAmong(cluster.others(firstLeader));
            // The new leader would have repeated the first alert no later than it sends this one.
            await(
                    cluster,
                    "the dead node is reported",
                    () -> !labels(chat, firstLeader.raftAddress()).isEmpty());
            assertThat(labels(chat, DISABLED)).containsExactly("WARNING");

            await(
                    cluster,
                    "the failing receiver is reported",
                    () -> labels(chat, "receiver pager").contains("WARNING"));

            int earlierCount = labels(chat, NO_QUORUM).size();
            secondLeader.kill();
            await(
                    cluster,
                    "the lost quorum is reported",
                    () -> labels(chat, NO_QUORUM).size() > earlierCount);

            ClusterNode survivor = cluster.others(firstLeader, secondLeader).get(0);
            assertThat(firstLeader.logOutput() + survivor.logOutput()).doesNotContain("s3cr3t");
            firstLeader.start();
            request(cluster, survivor, "GET", "/api/enable-global-recoveries");
            await(
                    cluster,
                    "both alerts are resolved",
                    () -> labels(chat, DISABLED).contains("RESOLVED")
                            && labels(chat, NO_QUORUM).lastIndexOf("RESOLVED") > earlierCount);
            assertThat(labels(chat, DISABLED)).containsExactly("WARNING", "RESOLVED");
            assertThat(labels(chat, NO_QUORUM).stream().skip(earlierCount).toList())
                    .startsWith("CRITICAL", "RESOLVED");
        }
    }

    private static NodeOptions options(MockWebhook chat, MockWebhook broken) {
        return NodeOptions.fromClasspath()
                .with("AlertDelaySeconds", "3")
                .with("AlertResolveDelaySeconds", "1")
                .with("AlertReceivers", """
                        {"chat": {"type": "slack", "url": "%s"},
                         "pager": {"type": "pagerduty", "url": "%s", "routingKey": "s3cr3t", "minSeverity": "warning"}}""".formatted(chat.url("/s3cr3t"), broken.url("/s3cr3t")));
    }

    private static void assertTestReachesOnlyTheChat(QuorateCluster cluster) throws IOException {
        String body = request(cluster, cluster.anyFollower(), "POST", "/api/v2/alerts/test");
        JsonNode results = new ObjectMapper().readTree(body);
        assertThat(results.findValuesAsText("receiver")).containsExactly("chat", "pager");
        assertThat(results.findValuesAsText("isDelivered")).containsExactly("true", "false");
        assertThat(body).contains("HTTP 500").doesNotContain("s3cr3t");
    }

    /** Repeats the request until it succeeds, and returns the body of that response. */
    private static String request(QuorateCluster cluster, ClusterNode node, String method, String path) {
        StringBuilder body = new StringBuilder();
        await(
                cluster,
                path + " succeeds",
                () -> node.request(method, path, "", "")
                        .filter(PlainHttp.Response::isOk)
                        .map(response -> body.append(response.body()))
                        .isPresent());
        return body.toString();
    }

    /** The labels, such as {@code RESOLVED}, of the chat's headlines that contain the text. */
    private static List<String> labels(MockWebhook chat, String text) {
        return chat.requests().stream()
                .flatMap(request -> request.body().path("text").asText().lines())
                .filter(line -> line.startsWith("[") && line.contains(text))
                .map(line -> line.substring(1, line.indexOf(']')))
                .toList();
    }
}
