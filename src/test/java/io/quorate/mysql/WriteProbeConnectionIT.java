package io.quorate.mysql;

import static io.quorate.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.WriteCheckResult;
import io.quorate.model.WriteCheckResult.Result;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A write probe shows whether a reachable server can commit. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WriteProbeConnectionIT {

    private static final WriteProbeTable TABLE =
            WriteProbeTable.parse("probe.writes").orElseThrow();
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @SuppressWarnings("NullAway.Init") // set before the first test
    private MySqlFixture fixture;

    @BeforeAll
    void open() {
        fixture = new MySqlFixture();
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    private static WriteProbeConnection openProbeConnection(SandboxServer server) {
        return singleAccountGateways(MySqlFixture.settings(), InstantSource.system())
                .forWriteProbe(server.key(), TABLE, WRITE_TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void distinguishesWritableLockedAndReadOnlyServers(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        try (SandboxTopology servers =
                        fixture.sandbox().topology(distribution).replicas(0).start();
                WriteProbeConnection probeConnection = openProbeConnection(servers.primary());
                WriteProbeConnection secondProbeConnection = openProbeConnection(servers.primary())) {
            SandboxServer server = servers.primary();
            server.execute("GRANT CREATE, SELECT, INSERT, UPDATE ON probe.* TO '" + MySqlFixture.USER + "'@'%'");
            awaitSuccessfulWrite(probeConnection);

            try (Connection lockingConnection = DriverManager.getConnection(
                            "jdbc:mysql://" + server.key() + "/", MySqlFixture.USER, MySqlFixture.PASSWORD);
                    Statement lockStatement = lockingConnection.createStatement()) {
                lockStatement.execute("FLUSH TABLES WITH READ LOCK");
                assertThat(probeConnection.attempt(Instant.now()).result()).isEqualTo(Result.FAILED);
                assertThat(secondProbeConnection.attempt(Instant.now()).result())
                        .isEqualTo(Result.FAILED);
                assertThat(probeConnection.attempt(Instant.now()).result()).isEqualTo(Result.FAILED);
                assertThat(pendingProbeInserts(server)).isLessThanOrEqualTo(1);
            }
            awaitSuccessfulWrite(probeConnection);

            server.execute("SET GLOBAL read_only = 1");
            String writeTimeBefore = lastWriteTime(server);
            WriteCheckResult readOnlyResult = Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(
                            () -> probeConnection.attempt(Instant.now()),
                            checkResult -> checkResult.result() != Result.FAILED);
            assertThat(readOnlyResult.result()).as(readOnlyResult.message()).isEqualTo(Result.NOT_TRIED);
            assertThat(lastWriteTime(server)).isEqualTo(writeTimeBefore);
        }
    }

    /** Retries, because the first writes may time out on a busy machine. */
    private static void awaitSuccessfulWrite(WriteProbeConnection probeConnection) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> probeConnection.attempt(Instant.now()).result() == Result.WRITTEN);
    }

    private static int pendingProbeInserts(SandboxServer server) {
        return Integer.parseInt(server.queryOne("SELECT COUNT(*) FROM information_schema.processlist"
                        + " WHERE info LIKE 'INSERT INTO `probe`%'")
                .orElseThrow());
    }

    private static String lastWriteTime(SandboxServer server) {
        return server.queryOne("SELECT written_at FROM probe.writes").orElseThrow();
    }
}
