package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shipped hook with Debian's mariadb-backup. A local shell stands in for SSH, and the test for systemd. */
class CopyHookIT {

    private static final String GRANT = "GRANT REFERENCES ON *.* TO quorate@'%'";

    @TempDir
    Path folder;

    private FailoverFixture start(int replicaCount, String hook) {
        FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_10_11,
                builder -> builder.replicas(replicaCount),
                Map.of(
                        "ReplicationCredentialsQuery",
                        "SELECT 'repl', 'repl'",
                        "ErrantTransactionsDirectory",
                        folder.resolve("exports").toString(),
                        "AutomaticRejoin",
                        "rebuild",
                        "CopyProcesses",
                        List.of(hook)));
        fixture.awaitMoreRows(1);
        return fixture;
    }

    private String shippedHook() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/mariadb-backup")), "mariadb-backup is not installed");
        Path shell = Files.writeString(folder.resolve("local-shell"), "exec bash -c \"$2\"\n");
        return "COPY_SSH='bash " + shell + "' COPY_LOGIN='--no-defaults --host=127.0.0.1 --port=%PORT% --user=root'"
                + " COPY_STOP='" + request("stop") + "' COPY_START='" + request("start") + "' "
                + Path.of("conf/hooks/copy-mariadb").toAbsolutePath();
    }

    /** A command that creates a file, and waits until the test has deleted it. */
    private String request(String name) {
        return "touch %1$s; while test -e %1$s; do sleep 0.1; done".formatted(folder.resolve(name));
    }

    private void serve(String name, Runnable action, CompletableFuture<?> response) throws IOException {
        FailoverFixture.awaitThat("the hook asks to " + name + " the server")
                .until(() -> response.isDone() || Files.exists(folder.resolve(name)));
        assertThat(response).isNotDone();
        action.run();
        Files.delete(folder.resolve(name));
    }

    @Test
    void anEmptyServerBecomesAReplica() throws IOException {
        try (FailoverFixture fixture = start(1, shippedHook());
                SandboxServer added = TestServers.sandbox().start(ServerDistribution.MARIADB_10_11)) {
            added.execute(GRANT);
            CompletableFuture<JsonNode> response = CompletableFuture.supplyAsync(() -> fixture.operator()
                    .command("add-replica/" + fixture.primary().key() + "/127.0.0.1/" + added.port()));
            serve("stop", added::stop, response);
            serve("start", added::start, response);
            response.join();

            fixture.awaitHealthy(fixture.primary(), 2);
            fixture.load().stop();
            assertSameRows(added, fixture.primary());
        }
    }

    @Test
    void aServerIsNotAttachedIfTheHookCopiesNothing() {
        try (FailoverFixture fixture = start(1, "true");
                SandboxServer added = TestServers.sandbox().start(ServerDistribution.MARIADB_10_11)) {
            added.execute("SET sql_log_bin = 0", GRANT);

            JsonNode response =
                    fixture.operator().read("add-replica/" + fixture.primary().key() + "/127.0.0.1/" + added.port());

            assertThat(response.path("Code").asText()).isEqualTo("ERROR");
            assertThat(response.path("Message").asText()).contains("lacks transactions");
            assertThat(added.replication().source()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void aFormerPrimaryWithErrantTransactionsIsExportedAndRebuiltAutomatically() throws IOException {
        try (FailoverFixture fixture = start(2, shippedHook())) {
            SandboxServer former = fixture.primary();
            fixture.load().stop();
            fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
            former.kill();
            SandboxServer promoted =
                    fixture.server(fixture.awaitRecovery().successor().orElseThrow());
            promoted.execute("CREATE DATABASE later");
            fixture.operator().command("begin-maintenance/127.0.0.1/" + former.port() + "/test/test");
            former.start();
            FailoverFixture.awaitThat("root has written an errant transaction despite the fence")
                    .ignoreExceptions()
                    .untilAsserted(() -> former.execute("CREATE DATABASE IF NOT EXISTS errant_db"));
            fixture.operator().command("end-maintenance/127.0.0.1/" + former.port());

            serve("stop", former::stop, new CompletableFuture<>());
            serve("start", former::start, new CompletableFuture<>());

            fixture.awaitHealthy(promoted, 2);
            assertThat(former.queryOne("SHOW DATABASES LIKE 'errant_db'")).isEmpty();
            assertSameRows(former, promoted);
            try (Stream<Path> files = Files.list(folder.resolve("exports"))) {
                Path export = files.findFirst().orElseThrow();
                assertThat(Files.readString(export, StandardCharsets.ISO_8859_1))
                        .contains("errant_db");
            }
        }
    }

    private static void assertSameRows(SandboxServer replica, SandboxServer source) {
        String table = source.queryOne("SELECT table_name FROM information_schema.tables WHERE table_schema = 'app'")
                .orElseThrow();
        String checksum = "CHECKSUM TABLE app." + table;
        FailoverFixture.awaitThat("the replica has the source's rows")
                .untilAsserted(() -> assertThat(replica.queryColumn(checksum, "Checksum"))
                        .isPresent()
                        .isEqualTo(source.queryColumn(checksum, "Checksum")));
    }
}
