package io.quorate.app.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.app.LocalNode;
import io.quorate.consensus.journal.sqlite.BackupTable;
import io.quorate.consensus.journal.sqlite.DataFile;
import io.quorate.consensus.log.Leadership;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a single node that shares its SQLite file with a running orchestrator or ham4db. */
class OrchestratorWatchTest {

    /** Runs a statement in the backend database. */
    interface Backend {
        void execute(String sql) throws SQLException;
    }

    @ParameterizedTest
    @CsvSource({"active_node, last_seen_active", "ham_node_active, last_seen_active_timestamp"})
    void leadsOnlyWhileNoOrchestratorHoldsTheElectionRow(String table, String column, @TempDir Path folder)
            throws SQLException {
        Path file = folder.resolve("orchestrator.db");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file + "?busy_timeout=30000");
                Statement statement = connection.createStatement();
                LocalNode node = LocalNode.withSeeds(List.of(), Map.of("SQLite3DataFile", file.toString()))) {
            assertLeadsOnlyWhileOrchestratorIsInactive(node, statement::execute, table, column);
        }
    }

    static void assertLeadsOnlyWhileOrchestratorIsInactive(LocalNode node, Backend backend, String table, String column)
            throws SQLException {
        Leadership initialLeadership = node.readModel().leadership();
        assertThat(initialLeadership.isLeader()).isTrue();
        backend.execute("CREATE TABLE " + table + " (anchor INT PRIMARY KEY, hostname TEXT, " + column + " TIMESTAMP)");
        String renewElectionRow = "REPLACE INTO " + table + " VALUES (1, 'orc1', CURRENT_TIMESTAMP)";

        await().atMost(Duration.ofSeconds(30)).until(() -> {
            backend.execute(renewElectionRow);
            return !node.readModel().leadership().isLeader();
        });
        assertThat(node.readModel().node().problem().orElseThrow()).contains("orc1");

        backend.execute("UPDATE " + table + " SET " + column + " = '2020-01-01 00:00:00'");
        await().atMost(Duration.ofSeconds(30))
                .until(() -> node.readModel().leadership().isLeader());
        assertThat(node.readModel().leadership().epoch()).isGreaterThan(initialLeadership.epoch());
        assertThat(node.readModel().node().problem()).isEmpty();
    }

    /** A read of a file in WAL mode creates two more files, so none may run once the node has stopped. */
    @Test
    void aStoppedNodeNoLongerUsesTheFile(@TempDir Path folder) throws SQLException {
        Path file = folder.resolve("orchestrator.db");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file + "?busy_timeout=30000");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE notes (text TEXT)");
            try (LocalNode node = LocalNode.withSeeds(List.of(), Map.of("SQLite3DataFile", file.toString()))) {
                assertThat(node.readModel().leadership().isLeader()).isTrue();
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> new BackupTable(file).version().isPresent());
                statement.execute("BEGIN EXCLUSIVE");
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> !threadsUsingADataFile().isEmpty());
            }

            assertThat(threadsUsingADataFile()).isEmpty();
        }
    }

    private static List<Thread> threadsUsingADataFile() {
        Set<String> classes = Set.of(DataFile.class.getName(), BackupTable.class.getName());
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(stack -> Stream.of(stack.getValue()).anyMatch(frame -> classes.contains(frame.getClassName())))
                .map(Map.Entry::getKey)
                .toList();
    }
}
