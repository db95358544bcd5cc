package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests promotion constraints on real servers. If no replica is eligible, no server is changed. */
class ConstraintIT {

    private static FailoverFixture start(Function<SandboxTopology, Map<String, ?>> settings) {
        return FailoverFixture.startWithSettingsFor(
                ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3), settings);
    }

    /** Builds a query that returns one value on the named servers and another value on all others. */
    private static String queryByPort(
            SandboxTopology servers, String valueIfNamed, String valueOtherwise, String... names) {
        return Arrays.stream(names)
                .map(name -> Integer.toString(servers.server(name).port()))
                .collect(Collectors.joining(
                        ", ", "SELECT IF(@@port IN (", "), '" + valueIfNamed + "', '" + valueOtherwise + "')"));
    }

    private static void assertFailsOverTo(FailoverFixture fixture, String name) {
        fixture.primary().kill();
        RecoveryRecord recovery = fixture.awaitRecovery();
        assertThat(recovery.successor())
                .as("%s", fixture.steps(recovery))
                .contains(fixture.server(name).key());
        fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
    }

    private static void assertFailoverRefusedBy(FailoverFixture fixture, String settingName) {
        fixture.primary().kill();
        RecoveryRecord recovery = fixture.awaitRecovery();
        assertThat(recovery.successor()).isEmpty();
        assertThat(recovery.result().orElseThrow().errors())
                .anySatisfy(error -> assertThat(error).contains(settingName));
        fixture.assertReplicasUntouched();
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.ConstraintTest
    void anIgnoredHostIsNotPromoted() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "PromotionIgnoreHostnameFilters",
                List.of(
                        ":" + servers.server("replica1").port() + "$",
                        ":" + servers.server("replica3").port() + "$")))) {
            assertFailsOverTo(fixture, "replica2");
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.ConstraintTest
    void theOnlyReplicaInTheDataCenterOfThePrimaryIsPromoted() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "PreventCrossDataCenterMasterFailover",
                true,
                "DetectDataCenterQuery",
                queryByPort(servers, "here", "there", "primary", "replica3")))) {
            assertFailsOverTo(fixture, "replica3");
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.ConstraintTest
    void refusesAFailoverWhenAllReplicasAreInAnotherDataCenter() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "PreventCrossDataCenterMasterFailover",
                true,
                "DetectDataCenterQuery",
                queryByPort(servers, "here", "there", "primary")))) {
            assertFailoverRefusedBy(fixture, "PreventCrossDataCenterMasterFailover");
        }
    }

    @Test
    void theOnlyReplicaInTheRegionOfThePrimaryIsPromoted() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "PreventCrossRegionMasterFailover",
                true,
                "DetectRegionQuery",
                queryByPort(servers, "here", "there", "primary", "replica2")))) {
            assertFailsOverTo(fixture, "replica2");
        }
    }

    @Test
    void aReplicaThatLagsTooMuchIsNotPromoted() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "FailMasterPromotionOnLagMinutes",
                1,
                "ReplicationLagQuery",
                queryByPort(servers, "600", "0", "replica1", "replica2")))) {
            assertFailsOverTo(fixture, "replica3");
        }
    }

    @Test
    void aReplicaWithoutLogReplicaUpdatesIsNotPromoted() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replica(ReplicaSpec.named("nonlogging").with("log-replica-updates=OFF"))
                        .replica(ReplicaSpec.named("logging")))) {
            // The recovery would be unsuccessful if only the non-logging replica had received the last row.
            fixture.awaitMoreRows(1);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(fixture.server("logging"), fixture.primary(), Duration.ofSeconds(60));
            assertFailsOverTo(fixture, "logging");
        }
    }

    /** A replica may not understand the binary log of a source that runs a newer version. */
    @Test
    void theReplicaWithTheOlderVersionIsPromoted() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_5_7,
                builder -> builder.replica(ReplicaSpec.named("newer").withDistribution(ServerDistribution.MYSQL_8_0))
                        .replica(ReplicaSpec.named("older")))) {
            // The older replica cannot catch up from the newer replica, so it must have every row before the primary
            // dies.
            fixture.awaitMoreRows(1);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(fixture.server("older"), fixture.primary(), Duration.ofSeconds(60));
            assertFailsOverTo(fixture, "older");
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.ConstraintTest
    void refusesToPromoteAReplicaWithUnappliedRelayLogsIfConfigured() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(1),
                Map.of("FailMasterPromotionIfSQLThreadNotUpToDate", true))) {
            SandboxServer replica = fixture.server("replica1");
            try (Connection connection = replica.connect();
                    Statement lock = connection.createStatement()) {
                killPrimaryWithUnappliedRows(fixture, replica, lock);
                RecoveryRecord recovery = fixture.awaitRecovery();
                assertThat(recovery.successor()).isEmpty();
                assertThat(recovery.result().orElseThrow().errors())
                        .as("%s", fixture.steps(recovery))
                        .anySatisfy(error -> assertThat(error).contains("FailMasterPromotionIfSQLThreadNotUpToDate"));
                assertThat(ServerInspector.of(replica).isReadOnly()).isTrue();
            }
        }
    }

    /** The table lock keeps the replica from applying the rows that it receives. */
    private static void killPrimaryWithUnappliedRows(FailoverFixture fixture, SandboxServer replica, Statement lock)
            throws SQLException {
        lock.execute("LOCK TABLES " + WriteLoad.TABLE + " READ");
        fixture.awaitMoreRows(20);
        ServerInspector inspector = ServerInspector.of(replica);
        FailoverFixture.awaitThat("the replica has received rows that it has not applied")
                .until(() -> !inspector.executedGtids().contains(inspector.receivedGtids()));
        fixture.primary().kill();
    }

    @Test
    void delaysThePromotionUntilTheCandidateHasAppliedItsRelayLogs() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(1),
                Map.of("DelayMasterPromotionIfSQLThreadNotUpToDate", true))) {
            SandboxServer replica = fixture.server("replica1");
            try (Connection connection = replica.connect();
                    Statement lock = connection.createStatement()) {
                killPrimaryWithUnappliedRows(fixture, replica, lock);
                FailoverFixture.awaitThat("a recovery step reports that writes are unavailable")
                        .until(() -> fixture.recoveries().stream()
                                .flatMap(recovery -> fixture.steps(recovery).stream())
                                .anyMatch(step -> step.startsWith("writes are unavailable until this step finishes")));
                assertThat(ServerInspector.of(replica).isReadOnly()).isTrue();
                lock.execute("UNLOCK TABLES");
            }
            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).as("%s", fixture.steps(recovery)).contains(replica.key());
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
        }
    }

    /** The replica with the last rows runs without {@code log_replica_updates}, so its binary log lacks them. */
    @Test
    void refusesAFailoverWhenTheOnlyReplicaWithTheLastRowsCannotPassThemOn() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replica(ReplicaSpec.named("nonlogging").with("log-replica-updates=OFF"))
                        .replica(ReplicaSpec.named("logging")),
                Map.of("FailMasterPromotionOnKnownLoss", true))) {
            SandboxServer replicaWithoutLogUpdates = fixture.server("nonlogging");
            SandboxServer replicaWithLogUpdates = fixture.server("logging");
            FailoverFixture.stopIoThread(replicaWithLogUpdates);
            fixture.awaitMoreRows(20);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(replicaWithoutLogUpdates, fixture.primary(), Duration.ofSeconds(60));

            fixture.primary().kill();
            replicaWithLogUpdates.replication().start();
            RecoveryRecord recovery = fixture.awaitRecovery();
            GtidSet missingGtids = ServerInspector.of(replicaWithoutLogUpdates)
                    .receivedGtids()
                    .subtract(ServerInspector.of(replicaWithLogUpdates).receivedGtids());
            assertRefusedForKnownLoss(
                    fixture,
                    recovery,
                    replicaWithoutLogUpdates.key() + " received cannot be copied from it",
                    missingGtids);
        }
    }

    @Test
    void refusesAFailoverWithKnownLossUntilTheLossIsAllowed() throws IOException {
        try (FailoverFixture fixture =
                start(servers -> Map.of("FailMasterPromotionOnKnownLoss", true, "InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            fixture.servers().replicas().forEach(FailoverFixture::stopIoThread);
            fixture.awaitMoreRows(20);
            fixture.load().stop();
            GtidSet primaryGtids = ServerInspector.of(primary).executedGtids();
            fixture.awaitView(
                    "the node has seen the primary's last GTIDs",
                    cluster -> cluster.member(primary.key())
                            .flatMap(Member::instance)
                            .flatMap(instance -> instance.gtid().executed())
                            .filter(primaryGtids::equals)
                            .isPresent());

            primary.kill();
            fixture.servers()
                    .replicas()
                    .forEach(replica -> replica.replication().start());
            RecoveryRecord recovery = fixture.awaitRecovery();
            GtidSet missingGtids = fixture.receivedGtids(fixture.servers().replicas()).values().stream()
                    .reduce(primaryGtids, GtidSet::subtract);
            assertRefusedForKnownLoss(fixture, recovery, "did not arrive at any reachable replica", missingGtids);

            fixture.node().editConfiguration(Map.of("FailMasterPromotionOnKnownLoss", false));
            fixture.node().reload();
            // Without this request, the node would retry 30 seconds after the refusal.
            fixture.operator()
                    .read("recover/" + primary.key().host() + "/"
                            + primary.key().port());
            FailoverFixture.awaitThat("a replica is promoted")
                    .until(() -> last(fixture.recoveries()).successor().isPresent());
            RecoveryRecord retry = last(fixture.recoveries());
            assertThat(retry.result().orElseThrow().loss())
                    .hasValueSatisfying(loss -> assertThat(loss.transactions()).isEqualTo(missingGtids.toLine()));
            assertThat(retry.result().orElseThrow().isSuccessful()).isFalse();
            fixture.assertThatRecovery(retry).replicatesToAllReplicas();
        }
    }

    private static RecoveryRecord last(List<RecoveryRecord> recoveries) {
        return recoveries.get(recoveries.size() - 1);
    }

    /** Asserts that both the errors and the timeline state the reason and the missing GTIDs. */
    private static void assertRefusedForKnownLoss(
            FailoverFixture fixture, RecoveryRecord recovery, String reason, GtidSet missingGtids) {
        assertThat(missingGtids.isEmpty()).isFalse();
        assertThat(recovery.successor()).as("%s", fixture.steps(recovery)).isEmpty();
        for (List<String> messages : List.of(recovery.result().orElseThrow().errors(), fixture.steps(recovery))) {
            assertThat(messages)
                    .anySatisfy(message -> assertThat(message)
                            .contains(reason, missingGtids.toLine(), "FailMasterPromotionOnKnownLoss"));
        }
        fixture.assertReplicasUntouched();
    }

    /**
     * With ApplyMySQLPromotionAfterMasterFailover off, an external tool must make the new primary writable. A hook or
     * a change in a key-value store triggers that tool.
     */
    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.ConstraintTest
    void theNewPrimaryStaysReadOnlyWhenApplyPromotionIsOff() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(3),
                Map.of(
                        "ApplyMySQLPromotionAfterMasterFailover",
                        false,
                        "MasterFailoverDetachReplicaMasterHost",
                        true))) {
            fixture.primary().kill();
            RecoveryRecord recovery = fixture.awaitRecovery();
            SandboxServer promotedServer = fixture.assertThatRecovery(recovery).promotedServer();
            assertThat(fixture.writableServers()).isEmpty();
            assertThat(promotedServer.replication().isRunning()).isFalse();
            fixture.servers().replicas().stream()
                    .filter(replica -> !replica.equals(promotedServer))
                    .forEach(replica ->
                            assertThat(replica.replication().source()).contains(promotedServer.key()));
        }
    }
}
