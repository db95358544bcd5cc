package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.operations.plan.move.PendingCopy;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds and rebuilds replicas with the clone plugin of MySQL 8.4. */
class ProvisioningIT {

    private static final String[] GRANTS = {
        "GRANT BACKUP_ADMIN, CLONE_ADMIN, REFERENCES ON *.* TO quorate@'%'",
        "GRANT INSERT ON mysql.plugin TO quorate@'%'"
    };

    @TempDir
    Path exports;

    private FailoverFixture start(int replicaCount, String onReturn) {
        FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_4,
                builder -> builder.replicas(replicaCount),
                Map.of("ErrantTransactionsDirectory", exports.toString(), "AutomaticRejoin", onReturn));
        fixture.primary().execute(GRANTS);
        fixture.awaitMoreRows(1);
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        return fixture;
    }

    @Test
    void anEmptyServerBecomesAReplicaButAServerWithDataIsLeftAlone() {
        try (FailoverFixture fixture = start(1, "never");
                SandboxServer added =
                        TestServers.sandbox(ServerDistribution.MYSQL_8_4).start(ServerDistribution.MYSQL_8_4)) {
            String path = "add-replica/" + fixture.primary().key() + "/127.0.0.1/" + added.port() + "?bandwidth=50";
            assertRefused(fixture, path, "GRANT REFERENCES");
            added.execute(GRANTS);
            added.execute("CREATE DATABASE precious");
            assertRefused(fixture, path, "precious");
            added.execute("DROP DATABASE precious");
            assertThat(fixture.operator().command(path + "&dryRun=true").toString())
                    .contains("clone " + fixture.server("replica1").key());

            copy(fixture, path, added);

            assertThat(added.replication().source()).contains(fixture.primary().key());
            assertThat(added.reportsReadOnly()).isTrue();
            fixture.awaitHealthy(fixture.primary(), 2);
        }
    }

    @Test
    void aRebuildNeedsAConfirmationAndACompleteExportOrAnOverride() throws IOException {
        try (FailoverFixture fixture = start(2, "never")) {
            SandboxServer broken = fixture.server("replica2");
            String path = "rebuild/127.0.0.1/" + broken.port();
            assertRefused(fixture, path + "?erase=true", "stop-replica");
            broken.replication().stop();
            broken.execute("SET GLOBAL super_read_only = 0", "CREATE DATABASE purged_db", "FLUSH BINARY LOGS");
            String currentLog = broken.queryOne("SHOW BINARY LOG STATUS").orElseThrow();
            broken.execute("PURGE BINARY LOGS TO '" + currentLog + "'", "CREATE DATABASE errant_db");

            assertRefused(fixture, path, "--erase");
            assertRefused(fixture, path + "?erase=true", "--discard-errant");
            assertThat(broken.queryOne("SHOW DATABASES LIKE 'purged_db'")).isPresent();

            copy(fixture, path + "?erase=true&discardErrant=true", broken);

            assertThat(broken.queryOne("SHOW DATABASES LIKE '%\\_db'")).isEmpty();
            assertThat(exportedScripts())
                    .isNotEmpty()
                    .allSatisfy(script -> assertThat(script).contains("CREATE DATABASE errant_db", "NOT EXPORTED"));
            fixture.awaitHealthy(fixture.primary(), 2);
        }
    }

    @Test
    @Tag("long")
    void aFormerPrimaryWithErrantTransactionsIsExportedAndRebuiltAutomatically() throws IOException {
        try (FailoverFixture fixture = start(2, "rebuild")) {
            SandboxServer former = fixture.primary();
            fixture.load().stop();
            former.kill();
            SandboxServer promoted =
                    fixture.server(fixture.awaitRecovery().successor().orElseThrow());
            fixture.operator().command("begin-maintenance/127.0.0.1/" + former.port() + "/test/test");
            former.start();
            FailoverFixture.awaitThat("the former primary is read-only").until(former::reportsReadOnly);
            FailoverFixture.awaitThat("the fence lets root write an errant transaction")
                    .ignoreExceptions()
                    .untilAsserted(() -> former.execute(
                            "SET GLOBAL super_read_only = 0", "CREATE DATABASE IF NOT EXISTS errant_db"));
            fixture.operator().command("end-maintenance/127.0.0.1/" + former.port());

            FailoverFixture.awaitThat("the clone has shut the server down").until(() -> !former.isRunning());
            former.start();

            fixture.awaitHealthy(promoted, 2);
            assertThat(former.queryOne("SHOW DATABASES LIKE 'errant_db'")).isEmpty();
            assertThat(exportedScripts())
                    .singleElement()
                    .asString()
                    .contains("errant_db")
                    .doesNotContain("NOT EXPORTED");
        }
    }

    @Test
    @Tag("long")
    void aRestartedNodeFinishesTheRebuild() {
        try (FailoverFixture fixture = start(2, "never")) {
            SandboxServer broken = fixture.server("replica2");
            broken.replication().stop();
            var unused = CompletableFuture.supplyAsync(
                    () -> fixture.operator().read("rebuild/127.0.0.1/" + broken.port() + "?erase=true"));
            FailoverFixture.awaitThat("the clone has shut the server down").until(() -> !broken.isRunning());

            fixture.node().restart();
            assertThat(tags(fixture, broken)).containsKey(PendingCopy.TAG);
            broken.start();

            fixture.awaitLogged(broken.key() + " has its copy and replicates");
            assertThat(tags(fixture, broken)).doesNotContainKey(PendingCopy.TAG);
            fixture.awaitHealthy(fixture.primary(), 2);
        }
    }

    private static Map<String, String> tags(FailoverFixture fixture, SandboxServer server) {
        return fixture.node().readModel().state().metadata().tags().getOrDefault(server.key(), new TreeMap<>());
    }

    /** No supervisor process restarts a sandbox server after the clone, so the test does. */
    private static void copy(FailoverFixture fixture, String path, SandboxServer server) {
        CompletableFuture<JsonNode> response =
                CompletableFuture.supplyAsync(() -> fixture.operator().command(path));
        FailoverFixture.awaitThat("the clone has shut the server down")
                .until(() -> response.isDone() || !server.isRunning());
        assertThat(response).isNotDone();
        server.start();
        response.join();
    }

    private static void assertRefused(FailoverFixture fixture, String path, String expectedText) {
        JsonNode response = fixture.operator().read(path);
        assertThat(response.path("Code").asText()).as("%s", response).isEqualTo("ERROR");
        assertThat(response.path("Message").asText()).contains(expectedText);
    }

    private List<String> exportedScripts() throws IOException {
        List<String> scripts = new ArrayList<>();
        try (Stream<Path> files = Files.list(exports)) {
            for (Path file : files.toList()) {
                scripts.add(Files.readString(file));
            }
        }
        return scripts;
    }
}
