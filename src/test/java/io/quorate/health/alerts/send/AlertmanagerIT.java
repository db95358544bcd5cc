package io.quorate.health.alerts.send;

import static io.quorate.health.alerts.AlertFixtures.alert;
import static io.quorate.health.alerts.AlertFixtures.receiver;
import static io.quorate.health.alerts.AlertFixtures.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.model.Secret;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Notification.Status;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.findings.FindingSeverity;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends alerts to Debian's Alertmanager, started on loopback. */
class AlertmanagerIT {

    private static final Path ALERTMANAGER = Path.of("/usr/bin/prometheus-alertmanager");

    private final String address = "127.0.0.1:" + FreePort.allocate();

    @Test
    void anAlertStaysOneAlertUntilItIsResolved(@TempDir Path folder) throws Exception {
        Assumptions.assumeTrue(
                Files.isExecutable(ALERTMANAGER), "Alertmanager is not installed (" + ALERTMANAGER + ")");
        Process alertmanager = start(folder);
        try {
            awaitReady(alertmanager, folder);
            Receiver.Target target =
                    new Receiver.Alertmanager(Secret.of("http://" + address), Optional.empty(), Secret.NONE);
            Sender sender = Sender.of(receiver("am", target), settings());
            // A start in the future stands for a leader whose clock was ahead.
            Alert laterStage = new Alert(
                    "primary_down:1",
                    "failover_running",
                    FindingSeverity.CRITICAL,
                    "db1:3306",
                    "shop",
                    "db1:3306",
                    "Failing over.",
                    "",
                    "",
                    Instant.now().plusSeconds(3600));

            send(sender, alert("primary_down:1", "The primary is down."), Status.FIRING);
            send(sender, laterStage, Status.FIRING);
            JsonNode alerts = activeAlerts();
            assertThat(alerts).hasSize(1);
            assertThat(alerts.at("/0/labels")).isEqualTo(new ObjectMapper().readTree("""
                    {"alertname": "QuorateFinding", "source": "prod", "id": "primary_down:1",
                     "severity": "critical", "cluster": "shop", "server": "db1:3306"}"""));
            assertThat(alerts.at("/0/annotations/code").asText()).isEqualTo("failover_running");

            send(sender, laterStage, Status.RESOLVED);
            assertThat(activeAlerts()).isEmpty();

            Alert lagging = alert("replica_lagging:1", "A replica lags.");
            send(sender, lagging, Status.FIRING);
            Instant aheadOfAlertmanager = Instant.now().plusSeconds(1);
            sender.send(List.of(Notification.pending("am", lagging, Status.RESOLVED)), aheadOfAlertmanager);
            await().atMost(Duration.ofMinutes(1)).until(() -> activeAlerts().isEmpty());

            send(sender, alert("recovery:1", "The failover succeeded."), Status.EVENT);
            assertThat(activeAlerts().findValuesAsText("alertname")).containsExactly("QuorateRecovery");
        } finally {
            alertmanager.destroyForcibly().waitFor();
        }
    }

    private Process start(Path folder) throws IOException {
        Path config = Files.writeString(
                folder.resolve("alertmanager.yml"), "route: {receiver: none}\nreceivers: [{name: none}]\n");
        return new ProcessBuilder(
                        ALERTMANAGER.toString(),
                        "--config.file=" + config,
                        "--storage.path=" + folder.resolve("data"),
                        "--web.listen-address=" + address,
                        "--cluster.listen-address=")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    private void awaitReady(Process alertmanager, Path folder) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (true) {
            try {
                activeAlerts();
                return;
            } catch (IOException e) {
                if (!alertmanager.isAlive() || System.nanoTime() > deadline) {
                    throw new AssertionError(
                            "Alertmanager did not start: " + Files.readString(folder.resolve("log")), e);
                }
                TimeUnit.MILLISECONDS.sleep(50);
            }
        }
    }

    private static void send(Sender sender, Alert alert, Status status) throws DeliveryException {
        sender.send(List.of(Notification.pending("am", alert, status)), Instant.now());
    }

    private JsonNode activeAlerts() throws IOException {
        try (InputStream in =
                URI.create("http://" + address + "/api/v2/alerts").toURL().openStream()) {
            return new ObjectMapper().readTree(in);
        }
    }
}
