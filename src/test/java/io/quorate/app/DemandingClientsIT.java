package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.app.FailingDisk.Fault;
import io.quorate.app.cluster.SmallDisk;
import io.quorate.demo.sandbox.ServerDistribution;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients whose work looks like a failed disk, under the recommended configuration. */
class DemandingClientsIT {

    private static final Duration LONGER_THAN_ANY_WAIT = Duration.ofSeconds(25);
    private static final String NUMBERS =
            "WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 200) ";

    private static FailingDisk startHealthy(ServerDistribution distribution) {
        return FailingDisk.start(distribution, "", Fault.FULL_LOGS, Map.of());
    }

    @Tag("long")
    @Test
    void aQueryThatFillsTheTemporaryVolumeIsNoOutage() {
        try (FailingDisk cluster =
                FailingDisk.start(ServerDistribution.MYSQL_8_4, "primary", Fault.FULL_TEMPORARY, Map.of())) {
            cluster.assertNoRecoveryDuring(LONGER_THAN_ANY_WAIT, () -> {
                assertThatThrownBy(() -> cluster.primary.execute(
                                "BEGIN",
                                "SELECT * FROM shop.orders LIMIT 1",
                                NUMBERS + "SELECT DISTINCT a.n, b.n, REPEAT(MD5(a.n), 100) FROM numbers a, numbers b"))
                        .hasMessageContaining("is full");
                assertThat(cluster.criticalCodes()).isEmpty();
            });
            cluster.fixture.awaitMoreRows();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4", "MARIADB_11_4"})
    void aSlowCommitCompletes(ServerDistribution distribution) throws Exception {
        assumeTrue(SmallDisk.canThrottle(), "this machine cannot throttle a volume");
        try (FailingDisk cluster = FailingDisk.start(distribution, "primary", Fault.FULL, Map.of());
                Connection connection = cluster.primary.connect();
                Statement batch = connection.createStatement()) {
            batch.execute("CREATE TABLE shop.batch (id INT PRIMARY KEY, content MEDIUMBLOB)");
            batch.execute("BEGIN");
            batch.execute("INSERT INTO shop.batch " + NUMBERS + "SELECT n, REPEAT('x', 150000) FROM numbers");
            connection.setNetworkTimeout(Runnable::run, 120_000);
            CompletableFuture<?> commit;
            cluster.disk.throttle(1_000_000);
            try {
                commit = inBackground(batch, "COMMIT");
                cluster.assertNoRecoveryDuring(LONGER_THAN_ANY_WAIT, () -> {});
                assumeTrue(!commit.isDone(), "the throttle does not apply to this process");
                assertThat(cluster.criticalCodes()).isNotEmpty();
            } finally {
                cluster.disk.throttle(0);
            }
            commit.join();

            cluster.fixture.awaitMoreRows();
            assertThat(cluster.fixture.cluster.recoveries()).isEmpty();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4", "MARIADB_11_4"})
    void theOwnErrorsOfAClientOnAnIdlePrimaryAreNoFinding(ServerDistribution distribution) {
        try (FailingDisk cluster = startHealthy(distribution)) {
            cluster.fixture.writers.close();
            String insert = "INSERT INTO shop.orders VALUES (-1, 1)";
            cluster.primary.execute(insert);
            cluster.assertNoRecoveryDuring(LONGER_THAN_ANY_WAIT, () -> {
                assertThatThrownBy(() -> cluster.primary.execute(insert)).hasMessageContaining("Duplicate entry");
                assertThatThrownBy(() -> cluster.primary.execute("SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114"))
                        .hasRootCauseInstanceOf(SQLException.class);
                assertThat(cluster.fixture.findings().findValuesAsText("code"))
                        .doesNotContain("primary_cannot_write", "writes_impaired", "write_probe_unavailable");
            });
        }
    }

    @Test
    void reportsTheHolderOfATableLock() throws SQLException {
        reportsWaitingWritersWhileOthersCommit(
                ServerDistribution.MYSQL_8_4, "LOCK TABLES shop.stock WRITE", "primary_cannot_write", "critical");
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "MARIADB_11_4, LOCK TABLES shop.stock WRITE, primary_cannot_write, critical",
        "MARIADB_11_4, SELECT * FROM shop.stock FOR UPDATE, writes_impaired, warning",
        "MYSQL_8_4, SELECT * FROM shop.stock FOR UPDATE, writes_impaired, warning"
    })
    void reportsWaitingWritersWhileOthersCommit(
            ServerDistribution distribution, String lock, String code, String severity) throws SQLException {
        try (FailingDisk cluster = startHealthy(distribution);
                Connection writer = cluster.primary.connect()) {
            cluster.primary.execute("CREATE TABLE shop.stock (id INT PRIMARY KEY)");
            CompletableFuture<?> write;
            try (Connection connection = cluster.primary.connect();
                    Statement holder = connection.createStatement()) {
                holder.execute("BEGIN");
                holder.execute(lock);
                ResultSet session = holder.executeQuery("SELECT CONNECTION_ID()");
                session.next();
                write = inBackground(writer.createStatement(), "/* app */ INSERT INTO shop.stock VALUES (1)");

                assertThat(cluster.awaitFinding(code, severity)).contains("session " + session.getLong(1) + " (");
                cluster.fixture.awaitMoreRows();
            }
            write.join();
            cluster.fixture.awaitAsserted(
                    "the finding ends",
                    () -> assertThat(cluster.fixture.findings().findValuesAsText("code"))
                            .doesNotContain(code));
            assertThat(cluster.fixture.cluster.recoveries()).isEmpty();
        }
    }

    private static CompletableFuture<?> inBackground(Statement statement, String sql) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        statement.execute(sql);
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                },
                task -> new Thread(task, "background-statement").start());
    }
}
