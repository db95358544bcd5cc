package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.sandbox.ReplicationLink;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A former primary that was restored from a backup would skip the later events that carry its own server_id. */
class RestoredServerRejoinIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String COUNT = "SELECT COUNT(*) FROM app.t";

    @TempDir
    Path folder;

    @Test
    void mariaDbIsRefusedUntilItHasANewServerId() throws IOException {
        assertRefusedUntilServerIdChanges(ServerDistribution.MARIADB_11_4, false);
    }

    @Test
    void mySqlWithANewUuidIsRefusedUntilItHasANewServerId() throws IOException {
        assertRefusedUntilServerIdChanges(ServerDistribution.MYSQL_5_7, true);
    }

    @Test
    @Tag("long")
    void mySqlWithItsOldUuidIsRefusedUntilItHasANewServerId() throws IOException {
        assertRefusedUntilServerIdChanges(ServerDistribution.MYSQL_8_4, false);
    }

    private void assertRefusedUntilServerIdChanges(ServerDistribution version, boolean hasNewUuid) throws IOException {
        try (FailoverFixture fixture = FailoverFixture.start(
                version,
                builder -> builder.replicas(2),
                Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'"))) {
            SandboxServer a = fixture.primary();
            SandboxServer b = fixture.server("replica1");
            fixture.awaitRows(1);
            fixture.load().stop();
            fixture.operator().disableRecoveries();
            a.execute("CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY)");
            insert(a, 5);
            a.stop();
            Path backup = folder.resolve("backup");
            copy(a.dataFolder(), backup);
            a.start();
            fixture.servers()
                    .replicas()
                    .forEach(replica -> replica.replication().reconnect());
            insert(a, 30);
            fixture.servers().awaitCaughtUp(TIMEOUT);
            a.kill();
            b.replication().reset();
            b.execute("SET GLOBAL read_only = OFF");
            insert(b, 5);
            fixture.server("replica2").replication().follow(b, ReplicationLink.standard());
            fixture.awaitHealthy(b, 1);
            deleteFiles(a.dataFolder());
            copy(backup, a.dataFolder());
            if (hasNewUuid) {
                Files.delete(a.dataFolder().resolve("auto.cnf"));
            }
            a.start();
            FailoverFixture.waiting("the node can reach the restored server")
                    .until(() -> fixture.member(a).isLastCheckValid());
            String rejoin = "rejoin/" + path(a) + "/" + path(b);

            for (String call : List.of(rejoin, rejoin + "?dryRun=true")) {
                JsonNode refused = fixture.operator().read(call);
                assertThat(refused.path("Code").asText()).as("%s", refused).isEqualTo("ERROR");
                assertThat(refused.path("Message").asText()).contains("server_id " + a.port());
            }
            assertThat(a.replication().source()).isEmpty();

            a.execute("SET GLOBAL server_id = 7");
            fixture.operator().command(rejoin);
            assertThat(a.queryOne(COUNT)).contains("40");
            a.stop();
        }
    }

    private static void insert(SandboxServer server, int rows) {
        server.execute(
                Stream.generate(() -> "INSERT INTO app.t VALUES ()").limit(rows).toArray(String[]::new));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Path copy = to.resolve(from.relativize(path));
                if (Files.isDirectory(path)) {
                    Files.createDirectories(copy);
                } else if (Files.isRegularFile(path)) {
                    Files.copy(path, copy);
                }
            }
        }
    }

    private static void deleteFiles(Path data) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
    }

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
