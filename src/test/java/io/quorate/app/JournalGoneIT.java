package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.sandbox.FreePort;
import io.quorate.sandbox.Sandbox;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.ServerSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of a group that has nothing to write loses the database of its log. */
class JournalGoneIT {

    private static final ServerDistribution SERVER = ServerDistribution.MYSQL_8_0;

    /** Time enough to notice that the server is away, and to let it go on. */
    private static final int GONE_SECONDS = 8;

    @TempDir
    Path folder;

    private LocalNode start(Map<String, ?> database) throws IOException {
        Map<String, Object> settings = new TreeMap<>(database);
        settings.put("RaftEnabled", true);
        settings.put("RaftDataDir", folder.resolve("raft").toString());
        settings.put("RaftBackendGoneSeconds", GONE_SECONDS);
        settings.put("RaftBind", "127.0.0.1:" + FreePort.take());
        LocalNode node = LocalNode.watching(List.of(), settings);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> node.readModel().leadership().isLeader());
        return node;
    }

    /** A young node has a few things to write; one that is told something by a lost write ends for that reason. */
    private static void awaitIdle(LocalNode node) {
        AtomicLong last = new AtomicLong(-1);
        await().atMost(Duration.ofSeconds(120))
                .pollInterval(Duration.ofSeconds(8))
                .until(() -> {
                    long now = node.operator()
                            .read("v2/raft")
                            .path("log")
                            .path("lastIndex")
                            .asLong();
                    return last.getAndSet(now) == now;
                });
    }

    @Test
    void theFileWasDeleted() throws IOException {
        try (LocalNode node = start(Map.of())) {
            Files.delete(folder.resolve("raft").resolve("quorate-log.db"));
            assertThat(node.awaitEnd().orElseThrow())
                    .contains(
                            "could not be written for " + GONE_SECONDS + " s (RaftBackendGoneSeconds)",
                            "was deleted or moved");
        }
    }

    @Test
    void theServerIsDownForAWhileAndThenForGood() throws IOException {
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            sandbox.whyUnavailable(SERVER).ifPresent(Assumptions::abort);
            SandboxServer server =
                    sandbox.start(ServerSpec.of(SERVER).with("innodb-flush-log-at-trx-commit=1", "sync-binlog=1"));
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
                assertThat(node.awaitEnd().orElseThrow())
                        .contains(
                                "could not be written for " + GONE_SECONDS + " s",
                                "MySQL schema quorate at",
                                "The other nodes continue");
            }
        }
    }
}
