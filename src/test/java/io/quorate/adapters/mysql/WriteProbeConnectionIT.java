package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.app.cluster.SmallDisk;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.WriteCheckResult;
import io.quorate.model.WriteCheckResult.Result;
import java.io.RandomAccessFile;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A write probe shows whether a reachable server can commit. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WriteProbeConnectionIT {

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
                .forWriteProbe(server.key(), WriteProbeFixtures.TABLE, WRITE_TIMEOUT);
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
            Optional<String> position = position(server);
            awaitResult(probeConnection, Result.UNAVAILABLE);
            assertThat(position(server)).isEqualTo(position);

            WriteProbeFixtures.prepare(server);
            server.execute("CREATE TRIGGER quorate.fake BEFORE INSERT ON quorate.write_probe FOR EACH ROW"
                    + " SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114");
            awaitResult(probeConnection, Result.UNAVAILABLE);
            server.execute("DROP TRIGGER quorate.fake");
            position = position(server);
            awaitSuccessfulWrite(secondProbeConnection);
            awaitSuccessfulWrite(probeConnection);

            try (Connection lockingConnection = DriverManager.getConnection(
                            "jdbc:mysql://" + server.key() + "/", MySqlFixture.USER, MySqlFixture.PASSWORD);
                    Statement lockStatement = lockingConnection.createStatement()) {
                lockStatement.execute("FLUSH TABLES WITH READ LOCK");
                assertThat(probeConnection.attempt(Instant.now(), true).result())
                        .isEqualTo(Result.FAILED);
                assertThat(secondProbeConnection.attempt(Instant.now(), true).result())
                        .isEqualTo(Result.FAILED);
                assertThat(probeConnection.attempt(Instant.now(), true).result())
                        .isEqualTo(Result.FAILED);
                assertThat(pendingProbeInserts(server)).isLessThanOrEqualTo(1);
            }
            awaitSuccessfulWrite(probeConnection);

            server.execute("SET GLOBAL read_only = 1");
            WriteCheckResult readOnlyResult = Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(
                            () -> probeConnection.attempt(Instant.now(), true),
                            checkResult -> checkResult.result() != Result.FAILED);
            assertThat(readOnlyResult.result()).as(readOnlyResult.message()).isEqualTo(Result.NOT_TRIED);

            // Statements that arrive after a demotion, from an account that read_only does not stop.
            server.execute(WriteProbeFixtures.TABLE.commitSql(60).toArray(String[]::new));
            assertThatThrownBy(() ->
                            server.execute(WriteProbeFixtures.TABLE.growthSql().toArray(String[]::new)))
                    .hasMessageContaining("out of range");
            assertThat(position(server)).isEqualTo(position);
            assertNothingIsLeft(server);

            server.execute(
                    "SET GLOBAL read_only = 0",
                    "REVOKE DELETE ON quorate.* FROM quorate",
                    "GRANT UPDATE ON quorate.* TO quorate",
                    "INSERT INTO quorate.write_probe VALUES (1, NOW(6))");
            awaitResult(probeConnection, Result.UNAVAILABLE);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MYSQL_8_4", "MYSQL_9", "MARIADB_10_11", "MARIADB_11_4"})
    void failsWhileTablesCannotGrow(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        assumeTrue(SmallDisk.freezingUnavailabilityReason().isEmpty(), "this machine cannot mount a volume");
        try (SmallDisk disk = SmallDisk.mountFreezable(300);
                SmallDisk temporary = SmallDisk.mountFreezable(16);
                SandboxTopology servers = fixture.sandbox()
                        .topology(distribution)
                        .with("tmpdir=" + temporary.folder(), "loose-innodb-temp-tablespaces-dir=" + temporary.folder())
                        .replicas(0)
                        .start();
                WriteProbeConnection probeConnection = openProbeConnection(servers.primary())) {
            SandboxServer server = servers.primary();
            WriteProbeFixtures.prepare(server);
            disk.moveDataOf(server);
            temporary.fill();
            awaitSuccessfulWrite(probeConnection);
            long pid = server.pid();
            Optional<String> position = position(server);

            disk.fill();
            // A large table grows by 4 MB at a time.
            for (int freedKilobytes : new int[] {0, 32, 300, 3000}) {
                try (RandomAccessFile filler =
                        new RandomAccessFile(disk.folder().resolve("filler").toFile(), "rw")) {
                    filler.setLength(filler.length() - freedKilobytes * 1024L);
                }
                awaitResult(probeConnection, Result.CANNOT_WRITE);
            }
            disk.deleteFillerFile();

            awaitSuccessfulWrite(probeConnection);
            assertThat(server.pid()).isEqualTo(pid);
            assertThat(position(server)).isEqualTo(position);
            assertNothingIsLeft(server);
        }
    }

    private static void awaitSuccessfulWrite(WriteProbeConnection probeConnection) {
        awaitResult(probeConnection, Result.WRITTEN);
    }

    /** Retries, because writes may time out on a busy machine. */
    private static void awaitResult(WriteProbeConnection probeConnection, Result expected) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> probeConnection.attempt(Instant.now(), true), check -> check.result() == expected);
    }

    private static int pendingProbeInserts(SandboxServer server) {
        return Integer.parseInt(
                server.queryOne("SELECT COUNT(*) FROM information_schema.processlist" + " WHERE info LIKE 'REPLACE %'")
                        .orElseThrow());
    }

    private static Optional<String> position(SandboxServer server) {
        return server.queryOne(
                server.distribution().isMariaDb() ? "SELECT @@gtid_binlog_pos" : "SELECT @@global.gtid_executed");
    }

    private static void assertNothingIsLeft(SandboxServer server) {
        assertThat(server.queryOne("SELECT COUNT(*) FROM quorate.write_probe")).contains("0");
        assertThat(server.dataFolder().resolve("quorate").toFile().list())
                .noneMatch(file -> file.contains("growth") || file.startsWith("#sql"));
    }
}
