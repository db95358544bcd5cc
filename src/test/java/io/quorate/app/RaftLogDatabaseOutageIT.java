package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An idle Raft node loses the database that holds its Raft log. */
@Tag(Rotation.TAG)
class RaftLogDatabaseOutageIT {

    private static final ServerDistribution DISTRIBUTION = ServerDistribution.MYSQL_8_0;

    /** Leaves the test enough time to see the node become unhealthy and then resume the paused backend. */
    private static final int BACKEND_OUTAGE_LIMIT_SECONDS = 8;

    @TempDir
    Path folder;

    private LocalNode start(Map<String, ?> backendSettings) throws IOException {
        Map<String, Object> settings = new TreeMap<>(backendSettings);
        settings.put("RaftEnabled", true);
        settings.put("RaftDataDir", folder.resolve("raft").toString());
        settings.put("RaftBackendGoneSeconds", BACKEND_OUTAGE_LIMIT_SECONDS);
        settings.put("RaftBind", "127.0.0.1:" + FreePort.allocate());
        LocalNode node = LocalNode.withSeeds(List.of(), settings);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> node.readModel().leadership().isLeader());
        return node;
    }

    /** Waits until the node's start-up writes are over. A failed write would stop the node for a different reason. */
    private static void awaitIdle(LocalNode node) {
        AtomicLong previousIndex = new AtomicLong(-1);
        await().atMost(Duration.ofSeconds(120))
                .pollInterval(Duration.ofSeconds(8))
                .until(() -> {
                    long lastIndex = node.operator()
                            .read("v2/raft")
                            .path("log")
                            .path("lastIndex")
                            .asLong();
                    return previousIndex.getAndSet(lastIndex) == lastIndex;
                });
    }

    @Test
    void theNodeStopsWhenItsSqliteFileIsDeleted() throws IOException {
        try (LocalNode node = start(Map.of())) {
            Files.delete(folder.resolve("raft").resolve("quorate-log.db"));
            assertThat(node.awaitTermination().orElseThrow())
                    .contains(
                            "could not be written for " + BACKEND_OUTAGE_LIMIT_SECONDS + " s (RaftBackendGoneSeconds)",
                            "was deleted or moved");
        }
    }

    @Test
    void theNodeSurvivesAShortBackendOutageAndStopsAfterALongOne() throws IOException {
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            sandbox.unavailabilityReason(DISTRIBUTION).ifPresent(Assumptions::abort);
            SandboxServer server = sandbox.start(
                    ServerSpec.of(DISTRIBUTION).with("innodb-flush-log-at-trx-commit=1", "sync-binlog=1"));
            server.execute(
                    "CREATE DATABASE quorate",
                    "CREATE USER journal@'%' IDENTIFIED BY 'secret'",
                    "GRANT ALL ON quorate.* TO journal@'%'");
            try (LocalNode node = start(Map.of(
                    "BackendDB", "mysql",
                    "MySQLOrchestratorHost", server.key().host(),
                    "MySQLOrchestratorPort", server.port(),
                    "MySQLOrchestratorDatabase", "quorate",
                    "MySQLOrchestratorUser", "journal",
                    "MySQLOrchestratorPassword", "secret"))) {
                server.pause();
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> !node.readModel().node().isHealthy());
                server.resume();
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> node.readModel().node().isHealthy());

                awaitIdle(node);
                server.stop();
                assertThat(node.awaitTermination().orElseThrow())
                        .contains(
                                "could not be written for " + BACKEND_OUTAGE_LIMIT_SECONDS + " s",
                                "MySQL schema quorate at",
                                "The other nodes continue");
            }
        }
    }
}
