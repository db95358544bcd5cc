package io.quorate.health.alerts.send;

import static io.quorate.health.alerts.AlertFixtures.START;
import static io.quorate.health.alerts.AlertFixtures.alert;
import static io.quorate.health.alerts.AlertFixtures.receiver;
import static io.quorate.health.alerts.AlertFixtures.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.health.alerts.MockWebhook;
import io.quorate.model.Secret;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Notification.Status;
import io.quorate.model.alerts.Receiver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The requests to Slack and PagerDuty, recorded on loopback. The expected fields follow Slack's documentation of
 * incoming webhooks, and {@code reference/events-v2/openapiv3.json} in PagerDuty's repository {@code api-schema}.
 */
class WebhookSendersTest {

    private static final Alert ALERT = alert("primary_down:1", "The primary is down.");

    private final MockWebhook webhook;
    private final Receiver slack;
    private final Receiver pagerDuty;

    WebhookSendersTest() throws IOException {
        webhook = new MockWebhook();
        Secret url = Secret.of(webhook.url("/secret-path"));
        slack = receiver("chat", new Receiver.Slack(url));
        pagerDuty = receiver("pager", new Receiver.PagerDuty(url, Secret.of("secret-key")));
    }

    @AfterEach
    void stopWebhook() {
        webhook.close();
    }

    @Test
    void slackGetsOneTextInWhichUserTextIsEscaped() throws DeliveryException {
        send(slack, alert("id", "<!channel> & <http://127.0.0.1|x>\n[RESOLVED] forged"), Status.FIRING);

        MockWebhook.Request request = webhook.requests().get(0);
        assertThat(request.headers().getFirst("Content-Type")).isEqualTo("application/json");
        assertThat(request.body().fieldNames()).toIterable().containsExactly("text");
        assertThat(request.body().get("text").asText().lines())
                .containsExactly(
                        "[CRITICAL] shop: &lt;!channel&gt; &amp; &lt;http://127.0.0.1|x&gt;\\n[RESOLVED] forged",
                        ALERT.action(),
                        "`" + ALERT.command() + "`",
                        "https://quorate.example.com/#/cluster/shop");
    }

    @Test
    void pagerDutyGetsATriggerAndAResolveWithTheSameKey() throws DeliveryException, IOException {
        webhook.answer(202, Map.of());
        send(pagerDuty, ALERT, Status.FIRING);
        send(pagerDuty, ALERT, Status.SILENCED);

        ObjectMapper json = new ObjectMapper();
        assertThat(webhook.requests())
                .extracting(MockWebhook.Request::body)
                .containsExactly(json.readTree("""
                        {"routing_key": "secret-key", "event_action": "trigger", "dedup_key": "prod/primary_down:1",
                         "client": "Quorate", "client_url": "https://quorate.example.com/#/cluster/shop",
                         "payload": {"summary": "shop: The primary is down.", "severity": "critical",
                           "source": "db1:3306", "timestamp": "2026-01-01T00:00:00Z", "class": "failover_blocked",
                           "group": "shop",
                           "custom_details": {"code": "failover_blocked", "cluster": "shop", "server": "db1:3306",
                             "since": "2026-01-01T00:00:00Z", "action": "Acknowledge the earlier failover.",
                             "command": "quorate-client ack-cluster-recoveries shop"}}}"""), json.readTree("""
                        {"routing_key": "secret-key", "event_action": "resolve", "dedup_key": "prod/primary_down:1"}"""));
    }

    @Test
    void pagerDutyGetsShortEnoughKeysAndSummaries() throws DeliveryException {
        send(pagerDuty, alert("x".repeat(300) + "1", "m".repeat(5_000)), Status.FIRING);
        send(pagerDuty, alert("x".repeat(300) + "2", ""), Status.FIRING);

        List<JsonNode> events =
                webhook.requests().stream().map(MockWebhook.Request::body).toList();
        assertThat(events.get(0).at("/payload/summary").asText()).hasSizeBetween(1, 1024);
        assertThat(events.stream().map(event -> event.get("dedup_key").asText()))
                .doesNotHaveDuplicates()
                .allMatch(key -> key.length() <= 255);
    }

    @Test
    void alertmanagerGetsItsCredentials() throws DeliveryException {
        Secret url = Secret.of(webhook.url("/prefix/"));
        Optional<Receiver.Login> login = Optional.of(new Receiver.Login("u", Secret.of("p")));
        send(receiver("am", new Receiver.Alertmanager(url, login, Secret.NONE)), ALERT, Status.FIRING);
        send(receiver("am", new Receiver.Alertmanager(url, Optional.empty(), Secret.of("t"))), ALERT, Status.FIRING);

        assertThat(webhook.requests())
                .extracting(request -> request.path() + " " + request.headers().getFirst("Authorization"))
                .containsExactly("/prefix/api/v2/alerts Basic dTpw", "/prefix/api/v2/alerts Bearer t");
    }

    @ParameterizedTest
    @ValueSource(ints = {307, 400, 403, 404, 429, 500})
    void aRefusalNamesTheStatusButNoSecret(int status) {
        webhook.answer(status, Map.of("Retry-After", "7", "Location", webhook.url("/elsewhere")));

        DeliveryException failure = failureOf(pagerDuty);
        assertThat(failure)
                .hasMessageContaining("HTTP " + status)
                .hasMessageNotContaining("secret")
                .hasNoCause();
        assertThat(failure.retryAfter()).hasSeconds(7);
        assertThat(webhook.requests()).hasSize(1);
    }

    @Test
    void aReceiverThatNeverAnswersTimesOut() {
        webhook.hang();
        Receiver impatient =
                new Receiver("chat", slack.target(), slack.route(), Duration.ofSeconds(1), Optional.empty());

        assertThat(failureOf(impatient)).hasMessageContaining("1 s").hasMessageNotContaining("secret");
    }

    @Test
    void aRefusedConnectionNamesNoSecret() {
        webhook.close();

        assertThat(failureOf(slack)).hasMessageContaining("refused").hasMessageNotContaining("secret");
    }

    private static DeliveryException failureOf(Receiver receiver) {
        return catchThrowableOfType(DeliveryException.class, () -> send(receiver, ALERT, Status.FIRING));
    }

    private static void send(Receiver receiver, Alert alert, Status status) throws DeliveryException {
        Sender.of(receiver, settings()).send(List.of(Notification.pending(receiver.name(), alert, status)), START);
    }
}
