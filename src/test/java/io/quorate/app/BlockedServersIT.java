package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.model.Blockage;
import io.quorate.model.RecoveryRecord;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Servers that answer probes but are blocked by a lock, the connection limit or a stalled replication link. */
class BlockedServersIT {

    /** The lock is held until the returned connection is closed. */
    private static Connection lock(SandboxServer server, String statement) throws SQLException {
        Connection connection = DriverManager.getConnection(
                "jdbc:mysql://" + server.key() + "/?allowPublicKeyRetrieval=true&sslMode=DISABLED",
                "quorate",
                "quorate");
        try (Statement sql = connection.createStatement()) {
            sql.execute(statement);
        }
        return connection;
    }

    private static void awaitDiagnosisCleared(FailoverFixture fixture, DiagnosisCode code) {
        FailoverFixture.awaitThat("no server is diagnosed " + code)
                .until(() -> fixture.diagnoses().stream().noneMatch(diagnosis -> diagnosis.code() == code));
    }

    @Test
    void reportsALockedReplicaAndALockedPrimaryWithoutRecoveringThem() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(1),
                Map.of(
                        "InstancePollSeconds",
                        1,
                        "WriteProbeSeconds",
                        1,
                        "WriteProbeTimeoutSeconds",
                        1,
                        "StuckReplicaSeconds",
                        1))) {
            SandboxServer primary = fixture.primary();
            SandboxServer replica = fixture.servers().replicas().get(0);
            primary.execute("GRANT SELECT, LOCK TABLES ON app.* TO 'quorate'@'%'");

            FailoverFixture.awaitThat("the grant is replicated")
                    .until(() -> replica.queryOne("SELECT 1 FROM mysql.db WHERE db = 'app' AND user = 'quorate'")
                            .isPresent());

            try (Connection backupLock = lock(replica, "LOCK TABLES " + WriteLoad.TABLE + " READ")) {
                fixture.awaitDiagnosis(replica, "StuckReplica", "No recovery exists");
            }
            awaitDiagnosisCleared(fixture, DiagnosisCode.STUCK_REPLICA);

            try (Connection backupLock = lock(primary, "FLUSH TABLES WITH READ LOCK")) {
                fixture.awaitDiagnosis(primary, "MasterCannotWrite", "ReplacePrimaryThatCannotWrite");
                FailoverFixture.awaitThat("a MasterCannotWrite detection is recorded")
                        .until(() -> fixture.detections().stream()
                                .anyMatch(detection ->
                                        detection.failure().analysis().equals("MasterCannotWrite")));
            }
            awaitDiagnosisCleared(fixture, DiagnosisCode.PRIMARY_CANNOT_WRITE);
            fixture.assertNothingWasDone();
            assertThat(fixture.diagnoses())
                    .noneMatch(diagnosis -> diagnosis.toString().contains("ErrantGTID"));
        }
    }

    /** The primary is at its connection limit: it refuses new clients, but connected clients can still write. */
    @Test
    void replacesAPrimaryThatRefusesNewClientsIfConfigured() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.primary(BlockedServersIT::withAdminInterface).replicas(2),
                Map.of("InstancePollSeconds", 1, "ReplacePrimaryRefusingClientsSeconds", 3))) {
            SandboxServer primary = fixture.primary();
            fixture.awaitMoreRows(20);
            primary.execute("GRANT SERVICE_CONNECTION_ADMIN ON *.* TO 'quorate'@'%'", "SET GLOBAL max_connections = 1");
            AtomicBoolean isStopped = new AtomicBoolean();
            CompletableFuture<Void> connectionFlood =
                    CompletableFuture.runAsync(() -> floodWithConnections(primary, isStopped));

            RecoveryRecord recovery = fixture.awaitRecovery();
            isStopped.set(true);
            connectionFlood.join();
            assertThat(recovery.failure().analysis()).isEqualTo("RefusesClients");
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
            FailoverFixture.awaitThat(
                            "the node sees super_read_only on the former primary, which refuses ordinary connections")
                    .until(() -> fixture.member(primary)
                            .instance()
                            .filter(instance -> instance.isSuperReadOnly())
                            .isPresent());
        }
    }

    private static ServerSpec withAdminInterface(ServerSpec spec) {
        return spec.with("admin-address=127.0.0.1", "admin-port=" + FreePort.allocate());
    }

    /**
     * Keeps opening connections with an account that cannot exceed {@code max_connections}, and holds those that
     * succeed.
     */
    private static void floodWithConnections(SandboxServer server, AtomicBoolean isStopped) {
        List<Connection> openConnections = new ArrayList<>();
        while (!isStopped.get()) {
            try {
                openConnections.add(DriverManager.getConnection(
                        "jdbc:mysql://" + server.key() + "/?allowPublicKeyRetrieval=true&sslMode=DISABLED",
                        "repl",
                        "repl"));
            } catch (SQLException e) {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            }
        }
        openConnections.forEach(BlockedServersIT::disconnect);
    }

    private static void disconnect(Connection client) {
        try {
            client.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Without a forced reconnect, the replica would wait another 50 seconds ({@code replica_net_timeout}). */
    @Test
    void reconnectsAReplicaThatReceivesNothingIfConfigured() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(1).behindStallableLinks(),
                Map.of("InstancePollSeconds", 1, "StuckReplicaSeconds", 2, "ReconnectStuckReplicas", true))) {
            SandboxServer replica = fixture.servers().replicas().get(0);
            StallableLink link = fixture.primary().link().orElseThrow();
            replica.replication().retryEvery(Duration.ofSeconds(1));
            SandboxTopology.awaitReplicating(replica, Duration.ofMinutes(1));
            link.stallOnly("repl");
            fixture.primary().execute("CREATE DATABASE later");

            fixture.awaitDiagnosis(replica, "FirstTierReplicaFailingToConnectToMaster", "");
            link.resume();
            awaitDiagnosisCleared(fixture, DiagnosisCode.FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY);
            fixture.assertNothingWasDone();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aFailoverNamesAndEndsTheReaderOnTheOnlyReplicaWithTheLastCommits(ServerDistribution distribution)
            throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution, builder -> builder.replicas(2), Map.of("DisconnectBlockingClients", true))) {
            SandboxServer locked = fixture.server("replica1");
            fixture.awaitMoreRows(1);
            fixture.load().stop();
            fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
            FailoverFixture.stopIoThread(fixture.server("replica2"));
            try (Connection reader = locked.connect();
                    Statement sql = reader.createStatement();
                    ResultSet session = sql.executeQuery("SELECT CONNECTION_ID()")) {
                session.next();
                long sessionId = session.getLong(1);
                sql.execute("LOCK TABLES " + WriteLoad.TABLE + " READ");
                fixture.primary().execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
                FailoverFixture.awaitThat("the applier waits")
                        .until(() -> fixture.member(locked)
                                .instance()
                                .orElseThrow()
                                .impairments()
                                .blockage()
                                .equals(Optional.of(Blockage.APPLIER_WAITING)));

                fixture.primary().kill();
                RecoveryRecord recovery = fixture.awaitRecovery();

                assertThat(fixture.server(recovery.successor().orElseThrow())
                                .queryOne("SELECT id FROM " + WriteLoad.TABLE + " WHERE id = -1"))
                        .isPresent();
                assertThat(fixture.steps(recovery)).anyMatch(step -> step.contains("session " + sessionId + " "));
                assertThat(reader.isValid(5)).isFalse();
            }
        }
    }
}
