package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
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

/**
 * A former primary is restored from a backup. As a replica, it would skip the transactions that it wrote after the
 * backup, because they carry its own server_id. Quorate therefore refuses the rejoin.
 */
class RestoredServerRejoinIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String COUNT_QUERY = "SELECT COUNT(*) FROM app.t";

    @TempDir
    Path folder;

    @Test
    void aRestoredMariaDbServerCannotRejoinUntilItsServerIdChanges() throws IOException {
        assertRefusedUntilServerIdChanges(ServerDistribution.MARIADB_11_4, /* hasNewUuid= */ false);
    }

    @Test
    void aRestoredMySqlServerWithANewUuidCannotRejoinUntilItsServerIdChanges() throws IOException {
        assertRefusedUntilServerIdChanges(ServerDistribution.MYSQL_5_7, /* hasNewUuid= */ true);
    }

    @Test
    @Tag("long")
    void aRestoredMySqlServerWithItsOldUuidCannotRejoinUntilItsServerIdChanges() throws IOException {
        assertRefusedUntilServerIdChanges(ServerDistribution.MYSQL_8_4, /* hasNewUuid= */ false);
    }

    private void assertRefusedUntilServerIdChanges(ServerDistribution version, boolean hasNewUuid) throws IOException {
        try (FailoverFixture fixture = FailoverFixture.start(
                version,
                builder -> builder.replicas(2),
                Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'"))) {
            SandboxServer formerPrimary = fixture.primary();
            SandboxServer newPrimary = fixture.server("replica1");
            fixture.awaitMoreRows(1);
            fixture.load().stop();
            fixture.operator().disableRecoveries();
            formerPrimary.execute("CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY)");
            insert(formerPrimary, 5);
            formerPrimary.stop();
            Path backup = folder.resolve("backup");
            copy(formerPrimary.dataFolder(), backup);
            formerPrimary.start();
            fixture.servers()
                    .replicas()
                    .forEach(replica -> replica.replication().reconnect());
            insert(formerPrimary, 30);
            fixture.servers().awaitCaughtUp(TIMEOUT);
            formerPrimary.kill();
            newPrimary.replication().reset();
            newPrimary.execute("SET GLOBAL read_only = OFF");
            insert(newPrimary, 5);
            fixture.server("replica2").replication().replicateFrom(newPrimary, ChannelSpec.standard());
            fixture.awaitHealthy(newPrimary, 1);
            deleteFiles(formerPrimary.dataFolder());
            copy(backup, formerPrimary.dataFolder());
            if (hasNewUuid) {
                Files.delete(formerPrimary.dataFolder().resolve("auto.cnf"));
            }
            formerPrimary.start();
            FailoverFixture.awaitThat("the node can reach the restored server")
                    .until(() -> fixture.member(formerPrimary).isLastCheckValid());
            String rejoinPath = "rejoin/" + hostPortPath(formerPrimary) + "/" + hostPortPath(newPrimary);

            for (String requestPath : List.of(rejoinPath, rejoinPath + "?dryRun=true")) {
                JsonNode refusalResponse = fixture.operator().read(requestPath);
                assertThat(refusalResponse.path("Code").asText())
                        .as("%s", refusalResponse)
                        .isEqualTo("ERROR");
                assertThat(refusalResponse.path("Message").asText()).contains("server_id " + formerPrimary.port());
            }
            assertThat(formerPrimary.replication().source()).isEmpty();

            formerPrimary.execute("SET GLOBAL server_id = 7");
            fixture.operator().command(rejoinPath);
            assertThat(formerPrimary.queryOne(COUNT_QUERY)).contains("40");
            formerPrimary.stop();
        }
    }

    private static void insert(SandboxServer server, int rows) {
        server.execute(
                Stream.generate(() -> "INSERT INTO app.t VALUES ()").limit(rows).toArray(String[]::new));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Path copy = to.resolve(from.relativize(path));
                if (Files.isDirectory(path)) {
                    Files.createDirectories(copy);
                } else if (Files.isRegularFile(path)) {
                    Files.copy(path, copy);
                }
            }
        }
    }

    private static void deleteFiles(Path dataFolder) throws IOException {
        try (Stream<Path> paths = Files.walk(dataFolder)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
    }

    private static String hostPortPath(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
