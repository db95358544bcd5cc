package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.demo.sandbox.SandboxHaProxy;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.http.ViewerPaths;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A real replica whose applier has stopped at a duplicate key. */
@SuppressWarnings("JdkObsolete") // The HTTP client appends to a body on its own thread.
class DuplicateKeyIT {

    private static final String VALUE = "alice@example.com";
    private static final Map<String, ?> SETTINGS =
            Map.of("InstancePollSeconds", 1, "DetectClusterAliasQuery", "SELECT 'shop'");

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_10_11"})
    void aViewerAndTheLogGetTheTableButNoRow(ServerDistribution distribution) {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(3), SETTINGS)) {
            fixture.load().stop();
            StringBuffer events = new StringBuffer();
            var _ = get(http, fixture, "/api/v2/events", events);
            SandboxServer broken = fixture.server("replica1");
            breakReplication(fixture, "ROW", "users", broken);
            breakReplication(fixture, "STATEMENT", "guests", fixture.server("replica2"));
            String error = fixture.operator()
                    .read("instance/" + broken.key().host() + "/" + broken.port())
                    .path("LastSQLError")
                    .asText();
            assertThat(error).contains("1062", "crm.users");
            fixture.operator().read("start-replica/" + broken.key().host() + "/" + broken.port());
            assertNoValueIsShown(http, fixture, broken, "none");

            fixture.primary().kill();
            RecoveryRecord recovery = fixture.awaitRecovery();

            assertNoValueIsShown(http, fixture, broken, recovery.uid());
            assertThat(events.toString()).contains(broken.key().toString()).doesNotContain(VALUE);
            fixture.assertNotLogged(VALUE);
        } finally {
            http.shutdownNow();
        }
    }

    @Test
    void theReplicaGetsNoReadsUntilItsTagIsRemoved(@TempDir Path folder) throws IOException {
        assumeTrue(SandboxHaProxy.findProgram().isPresent(), "HAProxy is not installed");
        try (FailoverFixture fixture =
                        FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(1), SETTINGS);
                SandboxHaProxy haproxy = SandboxHaProxy.start(
                        folder,
                        "shop",
                        List.of(
                                fixture.primary().key(),
                                fixture.server("replica1").key()))) {
            fixture.load().stop();
            fixture.node().editConfiguration(Map.of("Proxies", Map.of("lb", haproxy.definition())));
            fixture.node().reload();
            SandboxServer replica = fixture.server("replica1");
            String path = replica.key().host() + "/" + replica.port();
            awaitReader(fixture, replica.key());

            breakReplication(fixture, "ROW", "users", replica);
            writeWithoutLog(replica, "DELETE FROM crm.users");
            replica.execute("START REPLICA");
            fixture.awaitHealthy(fixture.primary(), 1);
            fixture.awaitProbeRounds(3);

            assertThat(fixture.operator()
                            .read("replica-check/shop/" + path + "/10")
                            .path("verdict")
                            .asText())
                    .isEqualTo("incomplete_data");
            awaitReader(fixture, fixture.primary().key());
            fixture.operator().command("untag/" + path + "/data-error");
            awaitReader(fixture, replica.key());
        }
    }

    /** Waits until HAProxy and the route of the JDBC drivers have only this reader. */
    private static void awaitReader(FailoverFixture fixture, InstanceKey reader) {
        awaitThat("reads go to " + reader).untilAsserted(() -> {
            assertThat(fixture.node().readModel().proxies().ofCluster("shop"))
                    .flatMap(status -> status.state().stream()
                            .flatMap(state -> state.readers().stream())
                            .toList())
                    .containsOnly(reader);
            assertThat(fixture.operator().read("v2/routes/shop").path("readers"))
                    .extracting(JsonNode::asText)
                    .containsExactly(reader.toString());
        });
    }

    private static void breakReplication(
            FailoverFixture fixture, String binlogFormat, String table, SandboxServer replica) {
        String insert = "INSERT INTO crm." + table + " VALUES ('" + VALUE + "')";
        fixture.primary()
                .execute(
                        "CREATE DATABASE IF NOT EXISTS crm",
                        "CREATE TABLE crm." + table + " (email VARCHAR(50) PRIMARY KEY)");
        awaitThat("the table has arrived")
                .ignoreExceptions()
                .until(() ->
                        replica.queryOne("SELECT COUNT(*) FROM crm." + table).isPresent());
        writeWithoutLog(replica, insert);
        fixture.primary().execute("SET SESSION binlog_format = " + binlogFormat, insert);
        awaitThat("the error is recorded")
                .until(() ->
                        ReservedTags.view(fixture.member(replica).annotations()).containsKey("data-error"));
    }

    private static void writeWithoutLog(SandboxServer replica, String statement) {
        if (!replica.distribution().isMariaDb()) {
            replica.execute("SET GLOBAL super_read_only = 0");
        }
        replica.execute("SET SESSION sql_log_bin = 0", statement);
    }

    private static void assertNoValueIsShown(
            HttpClient http, FailoverFixture fixture, SandboxServer server, String recoveryUid) {
        Map<String, StringBuffer> bodies = new TreeMap<>();
        Stream.concat(
                        ViewerPaths.about(server.key(), "shop", recoveryUid).stream()
                                .map(path -> "/api/" + path),
                        Stream.of("/metrics", "/debug/vars", "/hraftd/list"))
                .forEach(path -> get(http, fixture, path, bodies.computeIfAbsent(path, _ -> new StringBuffer()))
                        // An event stream never ends.
                        .completeOnTimeout(null, path.endsWith("events") ? 1 : 60, TimeUnit.SECONDS)
                        .join());

        assertThat(bodies).hasSizeGreaterThan(100);
        assertThat(bodies.keySet())
                .filteredOn(path -> String.valueOf(bodies.get(path)).contains("crm.users"))
                .contains("/api/problems", "/api/v2/instances/" + server.key());
        assertThat(bodies.keySet())
                .filteredOn(path -> String.valueOf(bodies.get(path)).contains(VALUE))
                .isEmpty();
    }

    private static CompletableFuture<?> get(HttpClient http, FailoverFixture fixture, String path, StringBuffer body) {
        return http.sendAsync(
                HttpRequest.newBuilder(URI.create(fixture.operator().uri() + path))
                        .build(),
                BodyHandlers.ofByteArrayConsumer(
                        part -> part.ifPresent(bytes -> body.append(new String(bytes, StandardCharsets.UTF_8)))));
    }
}
