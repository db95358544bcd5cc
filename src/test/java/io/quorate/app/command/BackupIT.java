package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.app.LocalNode;
import io.quorate.app.Main;
import io.quorate.consensus.log.shared.SharedLogs;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quorate backup} and {@code quorate restore} against running nodes. */
class BackupIT {

    @TempDir
    private Path folder;

    private Path backupFile() {
        return folder.resolve("state.backup");
    }

    private int run(LocalNode node, String... arguments) {
        return Main.execute(Stream.concat(
                        Stream.of(arguments),
                        Stream.of(
                                backupFile().toString(),
                                "--url",
                                node.operator().uri()))
                .toList());
    }

    private static void awaitCondition(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    private static LocalNode startLeader(Map<String, ?> settings) {
        LocalNode node = LocalNode.withSeeds(List.of(), settings);
        awaitCondition(() -> node.readModel().leadership().isLeader());
        return node;
    }

    private static int post(LocalNode node, String path, byte[] body) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(node.operator().uri()).resolve(path))
                                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void backsUpAndRestoresTheStateInEveryLogMode() throws Exception {
        byte[] randomBytes = new byte[200_000];
        new Random(1).nextBytes(randomBytes);
        String value = HexFormat.of().formatHex(randomBytes);
        try (LocalNode node = startLeader(Map.of())) {
            assertThat(post(node, "/hraftd/key", ("{\"k\": \"" + value + "\"}").getBytes(StandardCharsets.UTF_8)))
                    .isEqualTo(200);
            assertThat(run(node, "backup")).isZero();
            assertThat(run(node, "backup"))
                    .as("a backup does not overwrite an existing file")
                    .isOne();
        }
        SandboxServer backend = TestServers.sharedServer(ServerDistribution.MYSQL_8_0);
        String schema = SharedLogs.newSchemaName();
        SharedLogs.createUserWithGrant(backend::execute, schema);
        Map<String, ?> raftSettings = Map.of(
                "RaftEnabled", true, "RaftDataDir", folder.toString(), "RaftBind", "127.0.0.1:" + FreePort.allocate());
        Map<String, ?> sharedBackendSettings = Map.of(
                "BackendDB",
                "mysql",
                "MySQLOrchestratorHost",
                "127.0.0.1",
                "MySQLOrchestratorPort",
                backend.port(),
                "MySQLOrchestratorDatabase",
                schema,
                "MySQLOrchestratorUser",
                SharedLogs.USER,
                "MySQLOrchestratorPassword",
                SharedLogs.PASSWORD,
                "BackendAllowUnsafeDurability",
                true);
        for (Map<String, ?> modeSettings : List.<Map<String, ?>>of(raftSettings, sharedBackendSettings, Map.of())) {
            try (LocalNode node = startLeader(modeSettings)) {
                byte[] backupBytes = Files.readAllBytes(backupFile());
                assertThat(post(node, "/api/v2/restore", Arrays.copyOf(backupBytes, backupBytes.length - 1)))
                        .isEqualTo(400);
                assertThat(post(node, "/api/v2/restore", randomBytes)).isEqualTo(400);
                assertThat(post(node, "/api/v2/restore?dryrun=true", backupBytes))
                        .isEqualTo(400);
                assertThat(run(node, "restore", "--dry-run")).isZero();
                assertThat(node.readModel().state().keyValues().get("k")).isEmpty();

                assertThat(run(node, "restore")).isZero();
                assertThat(node.readModel().state().keyValues().get("k")).contains(value);
                assertThat(run(node, "backup", "--overwrite")).isZero();
            }
        }
    }

    @Test
    void restoresAFenceOnlyWhileTheSuccessorIsStillThePrimary() {
        Map<String, ?> settings = Map.of("InstancePollSeconds", 1);
        try (SandboxTopology topology =
                TestServers.topology(ServerDistribution.MYSQL_8_0).replicas(2).start()) {
            SandboxServer oldPrimary = topology.primary();
            try (LocalNode node = LocalNode.withSeeds(List.of(oldPrimary.key()), settings)) {
                awaitCondition(() -> node.readModel()
                        .state()
                        .clusters()
                        .findByName(oldPrimary.key().toString())
                        .filter(cluster -> cluster.members().size() == 3)
                        .isPresent());
                node.operator().command("set-cluster-alias/" + oldPrimary.key() + "?alias=shop");
                oldPrimary.kill();
                awaitCondition(() -> node.readModel().state().recoveries().recoveries().stream()
                        .anyMatch(recovery -> recovery.successor().isPresent()));
                assertThat(run(node, "backup")).isZero();
            }
            try (LocalNode node = startLeader(settings)) {
                assertThat(run(node, "restore")).isZero();
                assertThat(node.readModel()
                                .state()
                                .recoveries()
                                .serverStatuses()
                                .isFenced(oldPrimary.key()))
                        .isTrue();
                oldPrimary.restart();
                awaitCondition(
                        () -> oldPrimary.queryOne("SELECT @@super_read_only").equals(Optional.of("1")));
            }

            // The successor dies, and the operator puts the old primary back into service.
            oldPrimary.execute("SET GLOBAL read_only = 0");
            for (SandboxServer replica : topology.replicas()) {
                if (replica.queryOne("SELECT @@read_only").equals(Optional.of("0"))) {
                    replica.kill();
                } else {
                    replica.execute(
                            "STOP REPLICA",
                            "CHANGE REPLICATION SOURCE TO SOURCE_PORT = " + oldPrimary.port(),
                            "START REPLICA");
                }
            }
            awaitCondition(() -> oldPrimary.queryOne("SHOW REPLICAS").isPresent());
            try (LocalNode node = startLeader(settings)) {
                assertThat(run(node, "restore")).isZero();
                awaitCondition(() -> node.readModel()
                        .view()
                        .clusterByAlias("shop")
                        .filter(cluster ->
                                cluster.name().equals(oldPrimary.key().toString())
                                        && cluster.topology().members().size() == 2)
                        .isPresent());
                ReplicatedState state = node.readModel().state();
                assertThat(state.recoveries().recoveries()).hasSize(1);
                assertThat(state.recoveries().serverStatuses().all()).isEmpty();
                assertThat(state.metadata().downtimes()).isEmpty();
                assertThat(oldPrimary.queryOne("SELECT @@read_only")).contains("0");
            }
        }
    }
}
