package io.quorate.app.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.app.LocalNode;
import io.quorate.demo.sandbox.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests restoring a {@code .dump} of {@code SQLite3DataFile}, both on a new node and on the original node. */
class SqliteDumpIT {

    @TempDir
    private Path folder;

    private LocalNode start(String fileName) {
        return LocalNode.withSeeds(
                List.of(), Map.of("SQLite3DataFile", folder.resolve(fileName).toString()));
    }

    private static boolean areRecoveriesDisabled(LocalNode node) {
        return node.readModel().state().recoveries().areRecoveriesDisabled();
    }

    private static void awaitRecoveriesDisabled(LocalNode node) {
        await().atMost(Duration.ofMinutes(1)).until(() -> areRecoveriesDisabled(node));
    }

    private String dumpOfRunningNode() throws Exception {
        try (LocalNode node = start("a.db")) {
            node.operator().disableRecoveries();
            String dump = SqliteShell.dumpWhen(
                    folder.resolve("a.db"), state -> state.recoveries().areRecoveriesDisabled());
            node.operator().enableRecoveries();
            return dump;
        }
    }

    @Test
    void aDumpIsRestoredOnceAndOtherTablesAreUnchanged() throws Exception {
        Path file = folder.resolve("a.db");
        SqliteShell.run(file, "CREATE TABLE node_health (hostname TEXT); INSERT INTO node_health VALUES ('orc1')");
        String otherTablesDump = SqliteShell.run(file, ".dump node_health");
        String dump = dumpOfRunningNode();
        assertThat(SqliteShell.run(file, ".dump node_health")).isEqualTo(otherTablesDump);
        assertThat(SqliteShell.run(file, "PRAGMA journal_mode").strip()).isEqualTo("delete");

        for (String fileName : List.of("new.db", "a.db")) {
            SqliteShell.load(dump, folder.resolve(fileName));
            try (LocalNode node = start(fileName)) {
                awaitRecoveriesDisabled(node);
                node.operator().enableRecoveries();
                node.restart();
                node.operator().command("ack-all-recoveries?comment=restarted");
                SqliteShell.dumpWhen(
                        folder.resolve(fileName),
                        state -> state.audits().records().stream()
                                .anyMatch(audit -> audit.type().equals("ack-all-recoveries")));
                assertThat(areRecoveriesDisabled(node)).isFalse();
            }
        }
    }

    @Test
    void aDamagedDumpStopsTheNodeAndIsNotModified() throws Exception {
        Path file = folder.resolve("b.db");
        SqliteShell.load(dumpOfRunningNode(), file);
        SqliteShell.run(file, "UPDATE quorate_backup SET bytes = substr(bytes, 1, 100)");
        byte[] damagedBytes = Files.readAllBytes(file);
        try (LocalNode node = start("b.db")) {
            assertThat(CompletableFuture.supplyAsync(node::awaitTermination)
                            .get(1, TimeUnit.MINUTES)
                            .orElseThrow())
                    .contains(file.toString(), "truncated");
        }
        assertThat(file).hasBinaryContent(damagedBytes);
    }

    @Test
    void aDumpSeedsANewRaftCluster() throws Exception {
        SqliteShell.load(dumpOfRunningNode(), folder.resolve("b.db"));
        try (LocalNode node = LocalNode.withSeeds(
                List.of(),
                Map.of(
                        "SQLite3DataFile",
                        folder.resolve("b.db").toString(),
                        "RaftEnabled",
                        true,
                        "RaftDataDir",
                        folder.resolve("raft").toString(),
                        "RaftBind",
                        "127.0.0.1:" + FreePort.allocate()))) {
            awaitRecoveriesDisabled(node);
        }
    }
}
