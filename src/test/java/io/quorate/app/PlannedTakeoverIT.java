package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica takes over from a primary that is well, under load; or does not, and then nothing has happened. */
class PlannedTakeoverIT {

    private static final Duration SOON = Duration.ofSeconds(60);

    /** MariaDB does not tell the account of a replica. */
    private static final Map<String, ?> ACCOUNT = Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");

    @EachVersion
    void writersBarelyNoticeAndNothingIsLost(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(3), ACCOUNT)) {
            SandboxServer old = fixture.primary();
            SandboxServer next = fixture.server("replica2");
            try (RestlessWriter writer = writer(fixture)) {
                JsonNode answer =
                        fixture.operator().command("graceful-master-takeover-auto/" + at(old) + "/" + at(next));
                Duration closed = writer.longestBreak();
                awaitRows(writer, 100);
                writer.stop();

                assertThat(answer.path("Details")
                                .path("SuccessorKey")
                                .path("Port")
                                .asInt())
                        .isEqualTo(next.port());
                assertThat(answer.path("Message").asText()).doesNotContain("but:");
                assertThat(closed).as("%s", fixture.steps(latest(fixture))).isLessThan(Duration.ofSeconds(20));
                assertThat(fixture.writable()).containsExactly(next);
                for (SandboxServer replica : List.of(old, fixture.server("replica1"), fixture.server("replica3"))) {
                    assertThat(replica.replication().source())
                            .as("source of " + replica)
                            .contains(next.key());
                    SandboxTopology.awaitCaughtUp(replica, next, SOON);
                    assertThat(writer.missingAt(replica))
                            .as("missing at " + replica)
                            .isEmpty();
                }
                assertThat(next.replication().source()).isEmpty();
                assertThat(writer.missingAt(next)).isEmpty();
                RecoveryRecord record = latest(fixture);
                assertThat(record.kind()).isEqualTo(RecoveryKind.TAKEOVER);
                assertThat(record.successor()).contains(next.key());
                assertThat(fixture.detections()).isEmpty();
            }
            fixture.awaitHealthy(next, 3);
        }
    }

    /** And back again, which needs the account once more. */
    @EachVersion
    void itGoesThereAndBackAgain(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(1), ACCOUNT)) {
            SandboxServer one = fixture.primary();
            SandboxServer two = fixture.server("replica1");
            try (RestlessWriter writer = writer(fixture)) {
                fixture.operator().command("graceful-master-takeover-auto/" + at(one));
                fixture.awaitHealthy(two, 1);
                awaitRows(writer, 50);
                fixture.operator().command("graceful-master-takeover-auto/" + at(two));
                fixture.awaitHealthy(one, 1);
                awaitRows(writer, 50);
                writer.stop();
                assertThat(fixture.writable()).containsExactly(one);
                assertThat(two.replication().isRunning()).isTrue();
                assertThat(writer.missingAt(one)).isEmpty();
                SandboxTopology.awaitCaughtUp(two, one, SOON);
                assertThat(writer.missingAt(two)).isEmpty();
            }
        }
    }

    @Test
    @Tag("smoke")
    void thePlainFormTakesTheOnlyReplicaAndLeavesTheOldPrimaryStopped() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(1))) {
            SandboxServer old = fixture.primary();
            SandboxServer next = fixture.server("replica1");
            fixture.operator().command("graceful-master-takeover/" + at(old));
            assertThat(fixture.writable()).containsExactly(next);
            assertThat(old.replication().source()).contains(next.key());
            assertThat(old.replication().isRunning()).isFalse();
            old.replication().start();
            SandboxTopology.awaitCaughtUp(old, next, SOON);
        }
    }

    @Test
    void withoutGtidTheOldPrimaryContinuesAtTheRightPlace() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(1))) {
            prepare(fixture);
            WithoutGtid.make(fixture.servers());
            SandboxServer old = fixture.primary();
            SandboxServer next = fixture.server("replica1");
            fixture.awaitView(
                    "the replica goes by position",
                    cluster -> cluster.member(next.key())
                            .flatMap(m -> m.instance())
                            .filter(i -> !i.usesOracleGtid() && i.isReplicating())
                            .isPresent());
            try (RestlessWriter writer = writing(fixture)) {
                fixture.operator().command("graceful-master-takeover-auto/" + at(old));
                awaitRows(writer, 100);
                writer.stop();
                assertThat(fixture.writable()).containsExactly(next);
                assertThat(writer.missingAt(next)).isEmpty();
                FailoverFixture.waiting("the old primary has all rows")
                        .until(() -> writer.missingAt(old).isEmpty());
            }
        }
    }

    // ---- it does not come about

    /** Closing waits for a statement that writes: the server gives it up when the window is over. */
    @Test
    void aPrimaryThatCannotBeClosedInTimeIsOpenAgain() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2),
                Map.of("GracefulTakeoverWindowMilliseconds", 3000))) {
            SandboxServer primary = fixture.primary();
            try (RestlessWriter writer = writer(fixture)) {
                CompletableFuture<Void> slow = new CompletableFuture<>();
                CountDownLatch begun = new CountDownLatch(1);
                Thread statement = new Thread(() -> slowly(primary, begun, slow), "slow-statement");
                statement.start();
                begun.await();
                FailoverFixture.waiting("the statement runs").until(() -> isSlowStatementThere(primary));

                JsonNode answer = fixture.operator()
                        .read("graceful-master-takeover-auto/" + at(primary) + "/" + at(fixture.server("replica1")));

                assertThat(answer.path("Code").asText()).isEqualTo("ERROR");
                assertThat(answer.path("Message").asText())
                        .contains("the takeover was rolled back")
                        .contains("is writable again");
                assertThat(fixture.writable()).containsExactly(primary);
                slow.get();
                fixture.awaitRows(50);
                awaitRows(writer, 50);
                assertThat(fixture.writable()).containsExactly(primary);
                fixture.assertReplicasUntouched();
                writer.stop();
                assertThat(writer.missingAt(primary)).isEmpty();
            }
            fixture.awaitHealthy(primary, 2);
        }
    }

    private static void slowly(SandboxServer primary, CountDownLatch begun, CompletableFuture<Void> ended) {
        try (Connection connection = primary.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE app.slow (id INT)");
            begun.countDown();
            statement.execute("INSERT INTO app.slow SELECT SLEEP(8)");
            ended.complete(null);
        } catch (SQLException e) {
            begun.countDown();
            ended.completeExceptionally(e);
        }
    }

    private static boolean isSlowStatementThere(SandboxServer primary) {
        return primary.queryOne(
                        "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'INSERT INTO app.slow%'")
                .filter(count -> !count.equals("0"))
                .isPresent();
    }

    /** MariaDB's read_only does not stop privileged accounts, and the load has one. */
    @Test
    void aPrimaryThatIsWrittenToInSpiteOfReadOnlyKeepsTheRole() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MARIADB_11_4, builder -> builder.replicas(1), ACCOUNT)) {
            SandboxServer primary = fixture.primary();
            fixture.awaitRows(10);
            JsonNode answer = fixture.operator().read("graceful-master-takeover-auto/" + at(primary));
            assertThat(answer.path("Message").asText()).contains("exempt from read_only", "is writable again");
            assertThat(fixture.writable()).containsExactly(primary);
            fixture.awaitRows(10);
            fixture.assertReplicasUntouched();
        }
    }

    /** A target whose applier hangs is noticed before writes stop. */
    @Test
    void aTargetThatDoesNotKeepUpCostsTheWritersNothing() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2),
                Map.of("ReasonableMaintenanceReplicationLagSeconds", 3))) {
            SandboxServer primary = fixture.primary();
            SandboxServer target = fixture.server("replica1");
            try (RestlessWriter writer = writer(fixture);
                    Connection connection = target.connect();
                    Statement lock = connection.createStatement()) {
                lock.execute("LOCK TABLES " + RestlessWriter.TABLE + " READ");
                long before = writer.refusals();
                JsonNode answer =
                        fixture.operator().read("graceful-master-takeover-auto/" + at(primary) + "/" + at(target));
                assertThat(writer.refusals()).isEqualTo(before);
                lock.execute("UNLOCK TABLES");
                assertThat(answer.path("Message").asText()).containsAnyOf("writes were not stopped", "lags by");
                assertThat(fixture.writable()).containsExactly(primary);
                fixture.assertReplicasUntouched();
            }
        }
    }

    @Test
    void whoHoldsTableLocksIsNamedBeforeAnythingIsTouched() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.with("performance-schema-max-metadata-locks=1000")
                        .replicas(1))) {
            SandboxServer primary = fixture.primary();
            fixture.awaitRows(1);
            try (Connection connection = primary.connect();
                    Statement lock = connection.createStatement()) {
                lock.execute("LOCK TABLES " + WriteLoad.TABLE + " WRITE");
                JsonNode answer = fixture.operator().read("graceful-master-takeover-auto/" + at(primary));
                lock.execute("UNLOCK TABLES");
                assertThat(answer.path("Message").asText()).contains("holds table locks", "kill-query/");
            }
            fixture.assertNothingWasDone();
        }
    }

    /** A server without its performance schema does not tell of table locks before: the window ends in time. */
    @Test
    void tableLocksThatNobodyTellsOfEndTheWindow() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2),
                Map.of("GracefulTakeoverWindowMilliseconds", 1000))) {
            SandboxServer primary = fixture.primary();
            fixture.awaitRows(1);
            try (Connection connection = primary.connect();
                    Statement lock = connection.createStatement()) {
                lock.execute("LOCK TABLES " + WriteLoad.TABLE + " WRITE");
                JsonNode answer = fixture.operator()
                        .read("graceful-master-takeover-auto/" + at(primary) + "/" + at(fixture.server("replica1")));
                lock.execute("UNLOCK TABLES");
                assertThat(answer.path("Message").asText())
                        .containsAnyOf("holds table locks", "Lock wait timeout exceeded");
            }
            assertThat(fixture.writable()).containsExactly(primary);
            fixture.awaitRows(50);
            fixture.assertReplicasUntouched();
        }
    }

    @Test
    void aHookForbidsIt() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2),
                Map.of("PreGracefulTakeoverProcesses", List.of("echo not on fridays; exit 4")))) {
            SandboxServer primary = fixture.primary();
            JsonNode answer = fixture.operator()
                    .read("graceful-master-takeover-auto/" + at(primary) + "/" + at(fixture.server("replica1")));
            assertThat(answer.path("Message").asText())
                    .contains("vetoed by PreGracefulTakeoverProcesses", "not on fridays");
            assertThat(fixture.writable()).containsExactly(primary);
            fixture.assertReplicasUntouched();
            assertThat(latest(fixture).result().orElseThrow().participants()).isEmpty();
        }
    }

    @Test
    void aTargetFurtherDownIsRefused() {
        try (FailoverFixture fixture = FailoverFixture.chain(ServerDistribution.MYSQL_8_0)) {
            JsonNode answer = fixture.operator()
                    .read("graceful-master-takeover/" + at(fixture.primary()) + "/" + at(fixture.server("low")));
            assertThat(answer.path("Message").asText()).contains("must be directly replicating from the master");
            assertThat(fixture.recoveries()).isEmpty();
        }
    }

    // ---- shown, and by force

    @Test
    void aTakeoverAndAFailoverAreShownStatementByStatement() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            SandboxServer primary = fixture.primary();
            JsonNode takeover = fixture.operator()
                    .command("graceful-master-takeover-auto/" + at(primary) + "?dryRun=true")
                    .path("Details");
            assertThat(takeover.path("Operation").asText()).contains("takes over from " + primary.key());
            assertThat(takeover.path("Steps").toString())
                    .contains("SET GLOBAL super_read_only = 1", "CHANGE REPLICATION SOURCE TO");
            JsonNode failover = fixture.operator()
                    .command("recover/" + at(primary) + "?dryRun=true")
                    .path("Details");
            assertThat(failover.path("Operation").asText()).contains("would promote");
            fixture.assertNothingWasDone();

            String plan = "?planId=" + takeover.path("PlanId").asText();
            assertThat(fixture.operator()
                            .read("graceful-master-takeover-auto/" + at(primary) + "?planId=0123456789abcdef")
                            .path("Message")
                            .asText())
                    .contains("the cluster has changed since that plan was shown");
            fixture.operator().command("graceful-master-takeover-auto/" + at(primary) + plan);
            assertThat(fixture.writable()).hasSize(1).doesNotContain(primary);
        }
    }

    @EachVersion
    void aLivingPrimaryIsReplacedByForceAndClosed(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2))) {
            SandboxServer old = fixture.primary();
            SandboxServer next = fixture.server("replica2");
            try (RestlessWriter writer = writer(fixture)) {
                fixture.operator().command("force-master-takeover/" + at(old) + "/" + at(next));
                awaitRows(writer, 50);
                writer.stop();
                assertThat(fixture.writable()).containsExactly(next);
                assertThat(writer.missingAt(next)).isEmpty();
                assertThat(fixture.server("replica1").replication().source()).contains(next.key());
            }
        }
    }

    // ---- what all have in common

    private static RestlessWriter writer(FailoverFixture fixture) {
        prepare(fixture);
        return writing(fixture);
    }

    private static void prepare(FailoverFixture fixture) {
        if (fixture.primary().distribution().isMariaDb()) {
            // Its account passes by read_only there.
            fixture.awaitRows(1);
            fixture.load().stop();
        }
        RestlessWriter.prepare(fixture.primary());
        fixture.servers()
                .replicas()
                .forEach(replica -> SandboxTopology.awaitCaughtUp(replica, fixture.primary(), SOON));
    }

    private static RestlessWriter writing(FailoverFixture fixture) {
        RestlessWriter writer = RestlessWriter.over(fixture.servers().servers());
        awaitRows(writer, 100);
        writer.longestBreak();
        return writer;
    }

    private static void awaitRows(RestlessWriter writer, int more) {
        long wanted = writer.rows() + more;
        FailoverFixture.waiting("the writer writes " + more + " rows").until(() -> writer.rows() >= wanted);
    }

    private static RecoveryRecord latest(FailoverFixture fixture) {
        List<RecoveryRecord> all = fixture.recoveries();
        return all.get(all.size() - 1);
    }

    private static String at(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
