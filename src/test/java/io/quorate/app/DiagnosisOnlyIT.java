package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Failures that are diagnosed on real servers but never recovered automatically. */
class DiagnosisOnlyIT {

    /** Enables automatic recovery of intermediate sources as well as primaries. */
    private static final Map<String, ?> SETTINGS =
            Map.of("RecoverIntermediateMasterClusterFilters", List.of("*"), "InstancePollSeconds", 1);

    private static final Map<String, ?> ONE_SECOND_LAG_SETTINGS = Map.of(
            "RecoverIntermediateMasterClusterFilters",
            List.of("*"),
            "InstancePollSeconds",
            1,
            "ReasonableReplicationLagSeconds",
            1);

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.DiagnosisOnlyTest
    void aReachablePrimaryKeepsItsRoleWhenItsReplicasFail() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.primary(ServerSpec::behindLink).replicas(2),
                SETTINGS)) {
            SandboxServer primary = fixture.primary();
            primary.link().orElseThrow().reject("repl");
            fixture.awaitDiagnosis(primary, "AllMasterReplicasNotReplicating", "");
            fixture.awaitDiagnosis(fixture.server("replica1"), "FirstTierReplicaFailingToConnectToMaster", "");
            fixture.server("replica2").kill();
            fixture.awaitDiagnosis(primary, "AllMasterReplicasNotReplicatingOrDead", "");
            assertThat(fixture.recoveries()).isEmpty();
            assertThat(fixture.writableServers()).containsExactly(primary);
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.DiagnosisOnlyTest
    void anIntermediateSourceIsNotRecoveredUnlessAReplicaConfirmsTheFailure() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replica(ReplicaSpec.named("middle").behindStallableLink())
                        .replica(ReplicaSpec.named("low1").below("middle"))
                        .replica(ReplicaSpec.named("low2").below("middle")),
                SETTINGS)) {
            SandboxServer intermediateSource = fixture.server("middle");
            List<SandboxServer> leafReplicas = List.of(fixture.server("low1"), fixture.server("low2"));
            fixture.stopReplicas(List.of(intermediateSource));
            fixture.awaitDiagnosis(fixture.primary(), "MasterSingleReplicaNotReplicating", "");
            intermediateSource.replication().start();

            fixture.stopReplicas(leafReplicas);
            fixture.awaitDiagnosis(intermediateSource, "AllIntermediateMasterReplicasNotReplicating", "");
            leafReplicas.forEach(server -> server.replication().start());
            fixture.awaitHealthy(intermediateSource, leafReplicas.size());

            intermediateSource.link().orElseThrow().stallAllExceptAccount("repl");
            fixture.awaitDiagnosis(intermediateSource, "UnreachableIntermediateMaster", "");
            fixture.awaitDiagnosis(fixture.primary(), "MasterSingleReplicaDead", "");

            leafReplicas.forEach(SandboxServer::kill);
            fixture.awaitDiagnosis(intermediateSource, "DeadIntermediateMasterAndReplicas", "");
            assertThat(fixture.recoveries()).isEmpty();
            assertThat(fixture.writableServers()).containsExactly(fixture.primary());
        }
    }

    /** The replicas stay connected but are blocked by a table lock, as during a backup. */
    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.DiagnosisOnlyTest
    void unreachableSourcesKeepTheirConnectedButLaggingReplicas() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.primary(ServerSpec::behindLink)
                        .replica(ReplicaSpec.named("middle").behindStallableLink())
                        .replica(ReplicaSpec.named("low").below("middle")),
                ONE_SECOND_LAG_SETTINGS)) {
            SandboxServer primary = fixture.primary();
            SandboxServer intermediateSource = fixture.server("middle");
            SandboxServer leafReplica = fixture.server("low");
            assertDiagnosedWhileUnreachableAndLagging(
                    fixture, primary, intermediateSource, "UnreachableMasterWithLaggingReplicas");
            fixture.awaitHealthy(primary, 1);
            assertDiagnosedWhileUnreachableAndLagging(
                    fixture, intermediateSource, leafReplica, "UnreachableIntermediateMasterWithLaggingReplicas");
            fixture.awaitHealthy(intermediateSource, 1);

            fixture.stopReplicas(List.of(leafReplica));
            intermediateSource.kill();
            fixture.awaitDiagnosis(intermediateSource, "DeadIntermediateMasterWithSingleReplica", "");
            assertThat(fixture.recoveries()).isEmpty();
            assertThat(fixture.writableServers()).containsExactly(primary);
            assertThat(leafReplica.replication().source()).contains(intermediateSource.key());
        }
    }

    private static void assertDiagnosedWhileUnreachableAndLagging(
            FailoverFixture fixture, SandboxServer source, SandboxServer replica, String code) throws SQLException {
        FailoverFixture.awaitThat(replica + " has the table")
                .until(() -> replica.queryOne(
                                "SELECT table_name FROM information_schema.tables WHERE table_schema = 'app'")
                        .isPresent());
        try (Connection lockHolder = replica.connect();
                Statement lock = lockHolder.createStatement()) {
            lock.execute("LOCK TABLES " + WriteLoad.TABLE + " READ");
            source.link().orElseThrow().stallAllExceptAccount("repl");
            fixture.awaitDiagnosis(source, code, "");
            source.link().orElseThrow().resume();
        }
    }

    /** Error 1040 proves that the server is running. */
    @Test
    void aPrimaryWithTooManyConnectionsKeepsItsRole() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.primary(ServerSpec::behindLink).replicas(2),
                SETTINGS)) {
            SandboxServer primary = fixture.primary();
            try (Connection administrator = primary.connect();
                    Statement statement = administrator.createStatement()) {
                // The load, the administrator and two replicas already exceed the limit.
                statement.execute("SET GLOBAL max_connections = 1");
                // The node could still log in over a connection that the server accepted under the old limit. To
                // prevent that, the proxy rejects every login of the node's account. The server sends error 1040
                // before the login, so the node still receives that error.
                primary.link().orElseThrow().reject("quorate");
                fixture.awaitDiagnosis(primary, "TooManyConnections", "");
                primary.link().orElseThrow().resume();
                FailoverFixture.awaitThat("a TooManyConnections detection is recorded")
                        .until(() -> fixture.detections().stream()
                                .anyMatch(detection ->
                                        detection.failure().analysis().equals("TooManyConnections")));
                statement.execute("SET GLOBAL max_connections = 150");
            }
            fixture.awaitHealthy(primary, 2);
            fixture.assertNothingWasDone();
        }
    }

    @Test
    void aRunningCoPrimaryKeepsItsRole() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.primary(ServerSpec::behindLink).replicas(2),
                SETTINGS)) {
            SandboxServer primary = fixture.primary();
            fixture.makeCoPrimary("replica2");
            primary.link().orElseThrow().stallAllExceptAccount("repl");
            fixture.awaitDiagnosis(primary, "UnreachableCoMaster", "");
            primary.link().orElseThrow().resume();
            fixture.awaitHealthy(primary, 2);

            fixture.stopReplicas(fixture.servers().replicas());
            fixture.awaitDiagnosis(primary, "AllCoMasterReplicasNotReplicating", "");
            assertThat(fixture.recoveries()).isEmpty();
            assertThat(fixture.writableServers()).containsExactly(primary);
        }
    }

    @Test
    void aDeadPrimaryWithoutReplicasIsOnlyDiagnosed() {
        Sandbox sandbox = TestServers.sandbox(ServerDistribution.MYSQL_8_0);
        try (SandboxServer standaloneServer = sandbox.start(ServerSpec.of(ServerDistribution.MYSQL_8_0));
                LocalNode node = LocalNode.withSeeds(List.of(standaloneServer.key()), SETTINGS)) {
            FailoverFixture.awaitThat("the node has probed the standalone server")
                    .until(() -> node.readModel()
                            .view()
                            .member(standaloneServer.key())
                            .filter(member -> member.isLastCheckValid())
                            .isPresent());
            standaloneServer.kill();
            FailoverFixture.awaitThat("the server is diagnosed DeadMasterWithoutReplicas")
                    .untilAsserted(() -> assertThat(node.operator().diagnoses())
                            .anyMatch(diagnosis -> diagnosis.code().equals("DeadMasterWithoutReplicas")));
            assertThat(node.readModel().state().recoveries().recoveries()).isEmpty();
        }
    }
}
