package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import io.quorate.sandbox.ReplicaSpec;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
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
import org.junit.jupiter.api.Test;

/** What an operator says about who may be promoted holds on real servers; nobody is touched when nobody may be. */
class ConstraintIT {

    private static FailoverFixture start(Function<SandboxTopology, Map<String, ?>> settings) {
        return FailoverFixture.startKnowing(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3), settings);
    }

    /** A query that answers this on the servers of these names, and the other thing elsewhere. */
    private static String query(SandboxTopology servers, String there, String elsewhere, String... names) {
        return Arrays.stream(names)
                .map(name -> Integer.toString(servers.server(name).port()))
                .collect(Collectors.joining(", ", "SELECT IF(@@port IN (", "), '" + there + "', '" + elsewhere + "')"));
    }

    private static void onlyThisOneIsPromoted(FailoverFixture fixture, String name) {
        fixture.primary().kill();
        RecoveryRecord recovery = fixture.awaitRecovery();
        assertThat(recovery.successor())
                .as("%s", fixture.steps(recovery))
                .contains(fixture.server(name).key());
        fixture.aftermathOf(recovery).isFollowedByAll();
    }

    private static void nobodyIsPromotedBecauseOf(FailoverFixture fixture, String key) {
        fixture.primary().kill();
        RecoveryRecord recovery = fixture.awaitRecovery();
        assertThat(recovery.successor()).isEmpty();
        assertThat(recovery.result().orElseThrow().errors())
                .anySatisfy(error -> assertThat(error).contains(key));
        fixture.assertReplicasUntouched();
    }

    @Test
    void anIgnoredHostIsNotPromoted() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "PromotionIgnoreHostnameFilters",
                List.of(
                        ":" + servers.server("replica1").port() + "$",
                        ":" + servers.server("replica3").port() + "$")))) {
            onlyThisOneIsPromoted(fixture, "replica2");
        }
    }

    @Test
    void theOnlyReplicaInTheDataCenterOfThePrimaryIsPromoted() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "PreventCrossDataCenterMasterFailover",
                true,
                "DetectDataCenterQuery",
                query(servers, "here", "there", "primary", "replica3")))) {
            onlyThisOneIsPromoted(fixture, "replica3");
        }
    }

    @Test
    void nobodyIsPromotedWhenAllReplicasAreInAnotherDataCenter() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "PreventCrossDataCenterMasterFailover",
                true,
                "DetectDataCenterQuery",
                query(servers, "here", "there", "primary")))) {
            nobodyIsPromotedBecauseOf(fixture, "PreventCrossDataCenterMasterFailover");
        }
    }

    @Test
    void theOnlyReplicaInTheRegionOfThePrimaryIsPromoted() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "PreventCrossRegionMasterFailover",
                true,
                "DetectRegionQuery",
                query(servers, "here", "there", "primary", "replica2")))) {
            onlyThisOneIsPromoted(fixture, "replica2");
        }
    }

    @Test
    void aReplicaThatLagsTooMuchIsNotPromoted() {
        try (FailoverFixture fixture = start(servers -> Map.of(
                "FailMasterPromotionOnLagMinutes",
                1,
                "ReplicationLagQuery",
                query(servers, "600", "0", "replica1", "replica2")))) {
            onlyThisOneIsPromoted(fixture, "replica3");
        }
    }

    @Test
    void aReplicaThatLogsNoUpdatesIsNotPromoted() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replica(ReplicaSpec.named("silent").with("log-replica-updates=OFF"))
                        .replica(ReplicaSpec.named("telling")))) {
            // A last row that only the other replica received would make the recovery unsuccessful.
            fixture.awaitRows(1);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(fixture.server("telling"), fixture.primary(), Duration.ofSeconds(60));
            onlyThisOneIsPromoted(fixture, "telling");
        }
    }

    /** What the newer one writes the older one may not understand. */
    @Test
    void aReplicaOfALaterVersionIsNotPromotedAboveAnOlderOne() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_5_7,
                builder -> builder.replica(ReplicaSpec.named("newer").of(ServerDistribution.MYSQL_8_0))
                        .replica(ReplicaSpec.named("older")))) {
            // What only the newer one has received when the primary dies cannot be had from it.
            fixture.awaitRows(1);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(fixture.server("older"), fixture.primary(), Duration.ofSeconds(60));
            onlyThisOneIsPromoted(fixture, "older");
        }
    }

    @Test
    void nobodyIsPromotedWhoHasRelayLogsToApplyWhereThatIsForbidden() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(1),
                Map.of("FailMasterPromotionIfSQLThreadNotUpToDate", true))) {
            SandboxServer replica = fixture.server("replica1");
            try (Connection connection = replica.connect();
                    Statement lock = connection.createStatement()) {
                dieWithRowsToApply(fixture, replica, lock);
                RecoveryRecord recovery = fixture.awaitRecovery();
                assertThat(recovery.successor()).isEmpty();
                assertThat(recovery.result().orElseThrow().errors())
                        .as("%s", fixture.steps(recovery))
                        .anySatisfy(error -> assertThat(error).contains("FailMasterPromotionIfSQLThreadNotUpToDate"));
                assertThat(Inspection.of(replica).isReadOnly()).isTrue();
            }
        }
    }

    /** The lock keeps the replica from executing what it receives. */
    private static void dieWithRowsToApply(FailoverFixture fixture, SandboxServer replica, Statement lock)
            throws SQLException {
        lock.execute("LOCK TABLES " + WriteLoad.TABLE + " READ");
        fixture.awaitRows(20);
        Inspection state = Inspection.of(replica);
        FailoverFixture.waiting("some of them are received")
                .until(() -> !state.executed().contains(state.received()));
        fixture.primary().kill();
    }

    @Test
    void theBestReplicaIsWaitedForUntilItHasAppliedAllThatItReceived() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(1),
                Map.of("DelayMasterPromotionIfSQLThreadNotUpToDate", true))) {
            SandboxServer replica = fixture.server("replica1");
            try (Connection connection = replica.connect();
                    Statement lock = connection.createStatement()) {
                dieWithRowsToApply(fixture, replica, lock);
                FailoverFixture.waiting("the timeline says what is waited for")
                        .until(() -> fixture.recoveries().stream()
                                .flatMap(recovery -> fixture.steps(recovery).stream())
                                .anyMatch(step -> step.startsWith("writes are unavailable until this step finishes")));
                assertThat(Inspection.of(replica).isReadOnly()).isTrue();
                lock.execute("UNLOCK TABLES");
            }
            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).as("%s", fixture.steps(recovery)).contains(replica.key());
            fixture.aftermathOf(recovery).isFollowedByAll();
        }
    }

    /** It has no binary log to give them from. */
    @Test
    void nobodyIsPromotedWhereOneReplicaAloneHasTheLastRowsAndMayNotBe() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replica(ReplicaSpec.named("silent").with("log-replica-updates=OFF"))
                        .replica(ReplicaSpec.named("telling")),
                Map.of("FailMasterPromotionOnKnownLoss", true))) {
            SandboxServer silent = fixture.server("silent");
            SandboxServer telling = fixture.server("telling");
            FailoverFixture.stopReceiving(telling);
            fixture.awaitRows(20);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(silent, fixture.primary(), Duration.ofSeconds(60));

            fixture.primary().kill();
            telling.replication().start();
            RecoveryRecord recovery = fixture.awaitRecovery();
            GtidSet missing = Inspection.of(silent)
                    .received()
                    .subtract(Inspection.of(telling).received());
            nobodyWasPromotedFor(fixture, recovery, silent.key() + " received cannot be copied from it", missing);
        }
    }

    @Test
    void nobodyIsPromotedWhereNobodyHasTheLastRowsUntilTheyAreGivenUp() throws IOException {
        try (FailoverFixture fixture =
                start(servers -> Map.of("FailMasterPromotionOnKnownLoss", true, "InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            fixture.servers().replicas().forEach(FailoverFixture::stopReceiving);
            fixture.awaitRows(20);
            fixture.load().stop();
            GtidSet written = Inspection.of(primary).executed();
            fixture.awaitView(
                    "the node knows what was written",
                    cluster -> cluster.member(primary.key())
                            .flatMap(Member::instance)
                            .flatMap(i -> i.gtid().executed())
                            .filter(written::equals)
                            .isPresent());

            primary.kill();
            fixture.servers()
                    .replicas()
                    .forEach(replica -> replica.replication().start());
            RecoveryRecord recovery = fixture.awaitRecovery();
            GtidSet missing = fixture.received(fixture.servers().replicas()).values().stream()
                    .reduce(written, GtidSet::subtract);
            nobodyWasPromotedFor(fixture, recovery, "did not arrive at any reachable replica", missing);

            fixture.node().edit(Map.of("FailMasterPromotionOnKnownLoss", false));
            fixture.node().reload();
            // Or the node begins anew by itself, half a minute after the refusal.
            fixture.operator()
                    .read("recover/" + primary.key().host() + "/"
                            + primary.key().port());
            FailoverFixture.waiting("somebody is promoted")
                    .until(() -> last(fixture.recoveries()).successor().isPresent());
            RecoveryRecord second = last(fixture.recoveries());
            assertThat(second.result().orElseThrow().loss())
                    .hasValueSatisfying(loss -> assertThat(loss.transactions()).isEqualTo(missing.toLine()));
            fixture.aftermathOf(second).isFollowedByAll();
        }
    }

    private static RecoveryRecord last(List<RecoveryRecord> recoveries) {
        return recoveries.get(recoveries.size() - 1);
    }

    /** The reason stands in the record and in its timeline, with the transactions by name. */
    private static void nobodyWasPromotedFor(
            FailoverFixture fixture, RecoveryRecord recovery, String reason, GtidSet missing) {
        assertThat(missing.isEmpty()).isFalse();
        assertThat(recovery.successor()).as("%s", fixture.steps(recovery)).isEmpty();
        for (List<String> told : List.of(recovery.result().orElseThrow().errors(), fixture.steps(recovery))) {
            assertThat(told)
                    .anySatisfy(sentence ->
                            assertThat(sentence).contains(reason, missing.toLine(), "FailMasterPromotionOnKnownLoss"));
        }
        fixture.assertReplicasUntouched();
    }

    /** Others do that, told by hooks or by a key-value store. */
    @Test
    void thePromotedServerStaysClosedWhereOpeningItIsLeftToOthers() {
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
            SandboxServer promoted = fixture.aftermathOf(recovery).promoted();
            assertThat(fixture.writable()).isEmpty();
            assertThat(promoted.replication().isRunning()).isFalse();
            fixture.servers().replicas().stream()
                    .filter(replica -> replica != promoted)
                    .forEach(replica ->
                            assertThat(replica.replication().source()).contains(promoted.key()));
        }
    }
}
