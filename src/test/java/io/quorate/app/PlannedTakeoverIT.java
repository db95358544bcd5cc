package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.junit.jupiter.api.io.TempDir;

/** Planned takeovers from a healthy primary under load. A takeover that fails leaves the topology unchanged. */
class PlannedTakeoverIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** MariaDB does not expose a replica's replication credentials. */
    private static final Map<String, ?> CREDENTIALS_QUERY =
            Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");

    @EachVersion
    void aTakeoverPausesWritesBrieflyAndLosesNoRow(ServerDistribution distribution) {
        try (FailoverFixture fixture =
                FailoverFixture.start(distribution, builder -> builder.replicas(3), CREDENTIALS_QUERY)) {
            SandboxServer oldPrimary = fixture.primary();
            SandboxServer target = fixture.server("replica2");
            try (RetryingWriter writer = prepareAndStartWriter(fixture)) {
                JsonNode response = fixture.operator()
                        .command("graceful-master-takeover-auto/" + path(oldPrimary) + "/" + path(target));
                Duration outage = writer.getAndResetLongestGap();
                awaitRows(writer, 100);
                writer.stop();

                assertThat(response.path("Details")
                                .path("SuccessorKey")
                                .path("Port")
                                .asInt())
                        .isEqualTo(target.port());
                assertThat(response.path("Message").asText()).doesNotContain("but:");
                assertThat(outage)
                        .as("%s", fixture.steps(latestRecovery(fixture)))
                        .isLessThan(Duration.ofSeconds(20));
                assertThat(fixture.writableServers()).containsExactly(target);
                for (SandboxServer replica :
                        List.of(oldPrimary, fixture.server("replica1"), fixture.server("replica3"))) {
                    assertThat(replica.replication().source())
                            .as("source of " + replica)
                            .contains(target.key());
                    SandboxTopology.awaitCaughtUp(replica, target, TIMEOUT);
                    assertThat(writer.rowsMissingOn(replica))
                            .as("rows missing on " + replica)
                            .isEmpty();
                }
                assertThat(target.replication().source()).isEmpty();
                assertThat(writer.rowsMissingOn(target)).isEmpty();
                RecoveryRecord record = latestRecovery(fixture);
                assertThat(record.kind()).isEqualTo(RecoveryKind.TAKEOVER);
                assertThat(record.successor()).contains(target.key());
                assertThat(fixture.detections()).isEmpty();
            }
            fixture.awaitHealthy(target, 3);
        }
    }

    /** The second takeover needs the replication credentials again. */
    @EachVersion
    void aSecondTakeoverRestoresTheOriginalPrimaryWithoutLosingRows(ServerDistribution distribution) {
        try (FailoverFixture fixture =
                FailoverFixture.start(distribution, builder -> builder.replicas(1), CREDENTIALS_QUERY)) {
            SandboxServer originalPrimary = fixture.primary();
            SandboxServer replica = fixture.server("replica1");
            try (RetryingWriter writer = prepareAndStartWriter(fixture)) {
                fixture.operator().command("graceful-master-takeover-auto/" + path(originalPrimary));
                fixture.awaitHealthy(replica, 1);
                awaitRows(writer, 50);
                fixture.operator().command("graceful-master-takeover-auto/" + path(replica));
                fixture.awaitHealthy(originalPrimary, 1);
                awaitRows(writer, 50);
                writer.stop();
                assertThat(fixture.writableServers()).containsExactly(originalPrimary);
                assertThat(replica.replication().isRunning()).isTrue();
                assertThat(writer.rowsMissingOn(originalPrimary)).isEmpty();
                SandboxTopology.awaitCaughtUp(replica, originalPrimary, TIMEOUT);
                assertThat(writer.rowsMissingOn(replica)).isEmpty();
            }
        }
    }

    @Test
    @Tag("smoke")
    void aNonAutoTakeoverPromotesTheOnlyReplicaAndDoesNotStartReplicationOnTheOldPrimary() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(1))) {
            SandboxServer oldPrimary = fixture.primary();
            SandboxServer target = fixture.server("replica1");
            fixture.operator().command("graceful-master-takeover/" + path(oldPrimary));
            assertThat(fixture.writableServers()).containsExactly(target);
            assertThat(oldPrimary.replication().source()).contains(target.key());
            assertThat(oldPrimary.replication().isRunning()).isFalse();
            oldPrimary.replication().start();
            SandboxTopology.awaitCaughtUp(oldPrimary, target, TIMEOUT);
        }
    }

    @Test
    void withoutGtidTheOldPrimaryReplicatesFromTheRightCoordinates() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(1))) {
            createWriterTableAndAccount(fixture);
            FilePositionReplication.convert(fixture.servers());
            SandboxServer oldPrimary = fixture.primary();
            SandboxServer target = fixture.server("replica1");
            fixture.awaitView(
                    "the node sees the replica replicate by file and position",
                    cluster -> cluster.member(target.key())
                            .flatMap(member -> member.instance())
                            .filter(instance -> !instance.usesOracleGtid() && instance.isReplicating())
                            .isPresent());
            try (RetryingWriter writer = startWriter(fixture)) {
                fixture.operator().command("graceful-master-takeover-auto/" + path(oldPrimary));
                awaitRows(writer, 100);
                writer.stop();
                assertThat(fixture.writableServers()).containsExactly(target);
                assertThat(writer.rowsMissingOn(target)).isEmpty();
                FailoverFixture.awaitThat("the old primary has all rows")
                        .until(() -> writer.rowsMissingOn(oldPrimary).isEmpty());
            }
        }
    }

    // ---- refused and rolled-back takeovers

    /**
     * Setting {@code read_only} waits for a running write, and the server abandons the attempt when the takeover window
     * ends.
     */
    @Test
    void rollsBackWhenThePrimaryCannotBeSetReadOnlyInTime() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2),
                Map.of("GracefulTakeoverWindowMilliseconds", 3000))) {
            SandboxServer primary = fixture.primary();
            try (RetryingWriter writer = prepareAndStartWriter(fixture)) {
                CompletableFuture<Void> slowInsert = new CompletableFuture<>();
                CountDownLatch insertStarting = new CountDownLatch(1);
                Thread insertThread =
                        new Thread(() -> runSlowInsert(primary, insertStarting, slowInsert), "slow-statement");
                insertThread.start();
                insertStarting.await();
                FailoverFixture.awaitThat("the slow insert is running").until(() -> isSlowInsertRunning(primary));

                JsonNode response = fixture.operator()
                        .read("graceful-master-takeover-auto/" + path(primary) + "/"
                                + path(fixture.server("replica1")));

                assertThat(response.path("Code").asText()).isEqualTo("ERROR");
                assertThat(response.path("Message").asText())
                        .contains("the takeover was rolled back")
                        .contains("is writable again");
                assertThat(fixture.writableServers()).containsExactly(primary);
                slowInsert.get();
                fixture.awaitMoreRows(50);
                awaitRows(writer, 50);
                assertThat(fixture.writableServers()).containsExactly(primary);
                fixture.assertReplicasUntouched();
                writer.stop();
                assertThat(writer.rowsMissingOn(primary)).isEmpty();
            }
            fixture.awaitHealthy(primary, 2);
        }
    }

    private static void runSlowInsert(
            SandboxServer primary, CountDownLatch insertStarting, CompletableFuture<Void> insertFinished) {
        try (Connection connection = primary.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE app.slow (id INT)");
            insertStarting.countDown();
            statement.execute("INSERT INTO app.slow SELECT SLEEP(8)");
            insertFinished.complete(null);
        } catch (SQLException e) {
            insertStarting.countDown();
            insertFinished.completeExceptionally(e);
        }
    }

    private static boolean isSlowInsertRunning(SandboxServer primary) {
        return primary.queryOne(
                        "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'INSERT INTO app.slow%'")
                .filter(count -> !count.equals("0"))
                .isPresent();
    }

    /** MariaDB's read_only does not stop privileged accounts, such as the account of the write load. */
    @Test
    void rollsBackWhenAPrivilegedAccountWritesDespiteReadOnly() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_11_4, builder -> builder.replicas(1), CREDENTIALS_QUERY)) {
            SandboxServer primary = fixture.primary();
            fixture.awaitMoreRows(10);
            JsonNode response = fixture.operator().read("graceful-master-takeover-auto/" + path(primary));
            assertThat(response.path("Message").asText()).contains("exempt from read_only", "is writable again");
            assertThat(fixture.writableServers()).containsExactly(primary);
            fixture.awaitMoreRows(10);
            fixture.assertReplicasUntouched();
        }
    }

    /** A target whose applier hangs is noticed before writes stop. */
    @Test
    void refusesALaggingTargetWithoutStoppingWrites() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2),
                Map.of("ReasonableMaintenanceReplicationLagSeconds", 3))) {
            SandboxServer primary = fixture.primary();
            SandboxServer target = fixture.server("replica1");
            try (RetryingWriter writer = prepareAndStartWriter(fixture);
                    Connection connection = target.connect();
                    Statement lock = connection.createStatement()) {
                lock.execute("LOCK TABLES " + RetryingWriter.TABLE + " READ");
                long refusalsBefore = writer.refusalCount();
                JsonNode response =
                        fixture.operator().read("graceful-master-takeover-auto/" + path(primary) + "/" + path(target));
                assertThat(writer.refusalCount()).isEqualTo(refusalsBefore);
                lock.execute("UNLOCK TABLES");
                assertThat(response.path("Message").asText()).containsAnyOf("writes were not stopped", "lags by");
                assertThat(fixture.writableServers()).containsExactly(primary);
                fixture.assertReplicasUntouched();
            }
        }
    }

    @Test
    void reportsASessionThatHoldsTableLocksBeforeChangingAnything() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.with("performance-schema-max-metadata-locks=1000")
                        .replicas(1))) {
            SandboxServer primary = fixture.primary();
            fixture.awaitMoreRows(1);
            try (Connection connection = primary.connect();
                    Statement lock = connection.createStatement()) {
                lock.execute("LOCK TABLES " + WriteLoad.TABLE + " WRITE");
                JsonNode response = fixture.operator().read("graceful-master-takeover-auto/" + path(primary));
                lock.execute("UNLOCK TABLES");
                assertThat(response.path("Message").asText()).contains("holds table locks", "kill-query/");
            }
            fixture.assertNothingWasDone();
        }
    }

    /**
     * Without performance schema data, table locks cannot be detected in advance. The takeover window limits the wait.
     */
    @Test
    void undetectedTableLocksAbortTheTakeover() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2),
                Map.of("GracefulTakeoverWindowMilliseconds", 1000))) {
            SandboxServer primary = fixture.primary();
            fixture.awaitMoreRows(1);
            try (Connection connection = primary.connect();
                    Statement lock = connection.createStatement()) {
                lock.execute("LOCK TABLES " + WriteLoad.TABLE + " WRITE");
                JsonNode response = fixture.operator()
                        .read("graceful-master-takeover-auto/" + path(primary) + "/"
                                + path(fixture.server("replica1")));
                lock.execute("UNLOCK TABLES");
                assertThat(response.path("Message").asText())
                        .containsAnyOf("holds table locks", "Lock wait timeout exceeded");
            }
            assertThat(fixture.writableServers()).containsExactly(primary);
            fixture.awaitMoreRows(50);
            fixture.assertReplicasUntouched();
        }
    }

    @Test
    void aFailingHookVetoesTheTakeover() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2),
                Map.of("PreGracefulTakeoverProcesses", List.of("echo not on fridays; exit 4")))) {
            SandboxServer primary = fixture.primary();
            JsonNode response = fixture.operator()
                    .read("graceful-master-takeover-auto/" + path(primary) + "/" + path(fixture.server("replica1")));
            assertThat(response.path("Message").asText())
                    .contains("vetoed by PreGracefulTakeoverProcesses", "not on fridays");
            assertThat(fixture.writableServers()).containsExactly(primary);
            fixture.assertReplicasUntouched();
            assertThat(latestRecovery(fixture).result().orElseThrow().participants())
                    .isEmpty();
        }
    }

    @Test
    void aFailoverKillsTheHookOfATakeoverAndDoesNotWaitForIt(@TempDir Path directory) throws Exception {
        Path pidFile = directory.resolve("pid");
        Path laterHookFile = directory.resolve("later");
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(2),
                Map.of(
                        "PreGracefulTakeoverProcesses",
                        List.of("echo $$ > " + pidFile + "; exec sleep 600", "touch " + laterHookFile),
                        "HookTimeoutSeconds",
                        600))) {
            SandboxServer primary = fixture.primary();
            CompletableFuture<JsonNode> takeover = CompletableFuture.supplyAsync(() -> fixture.operator()
                    .read("graceful-master-takeover-auto/" + path(primary) + "/" + path(fixture.server("replica1"))));
            FailoverFixture.awaitThat("the hook has started")
                    .until(() -> pidFile.toFile().length() > 0);
            ProcessHandle hook = ProcessHandle.of(
                            Long.parseLong(Files.readString(pidFile).strip()))
                    .orElseThrow();

            primary.kill();

            RecoveryRecord failover = fixture.awaitRecovery(2);
            assertThat(fixture.recoveries())
                    .extracting(RecoveryRecord::kind)
                    .containsExactly(RecoveryKind.TAKEOVER, RecoveryKind.PRIMARY);
            assertThat(fixture.writableServers())
                    .containsExactly(fixture.server(failover.successor().orElseThrow()));
            assertThat(takeover.get().path("Code").asText()).isEqualTo("ERROR");
            FailoverFixture.awaitThat("the hook has been killed").until(() -> !hook.isAlive());
            assertThat(laterHookFile).doesNotExist();
        }
    }

    @Test
    void refusesATargetThatIsNotADirectReplica() {
        try (FailoverFixture fixture = FailoverFixture.startThreeLevels(ServerDistribution.MYSQL_8_0)) {
            JsonNode response = fixture.operator()
                    .read("graceful-master-takeover/" + path(fixture.primary()) + "/" + path(fixture.server("low")));
            assertThat(response.path("Message").asText()).contains("must be directly replicating from the master");
            assertThat(fixture.recoveries()).isEmpty();
        }
    }

    // ---- dry runs and forced takeovers

    @Test
    void dryRunsChangeNothingAndOnlyTheCurrentPlanIdIsAccepted() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            SandboxServer primary = fixture.primary();
            JsonNode takeoverPlan = fixture.operator()
                    .command("graceful-master-takeover-auto/" + path(primary) + "?dryRun=true")
                    .path("Details");
            assertThat(takeoverPlan.path("Operation").asText()).contains("takes over from " + primary.key());
            assertThat(takeoverPlan.path("Steps").toString())
                    .contains("SET GLOBAL super_read_only = 1", "CHANGE REPLICATION SOURCE TO");
            JsonNode failoverPlan = fixture.operator()
                    .command("recover/" + path(primary) + "?dryRun=true")
                    .path("Details");
            assertThat(failoverPlan.path("Operation").asText()).contains("would promote");
            fixture.assertNothingWasDone();

            String planIdQuery = "?planId=" + takeoverPlan.path("PlanId").asText();
            assertThat(fixture.operator()
                            .read("graceful-master-takeover-auto/" + path(primary) + "?planId=0123456789abcdef")
                            .path("Message")
                            .asText())
                    .contains("the cluster has changed since that plan was shown");
            fixture.operator().command("graceful-master-takeover-auto/" + path(primary) + planIdQuery);
            assertThat(fixture.writableServers()).hasSize(1).doesNotContain(primary);
        }
    }

    @EachVersion
    void aForcedTakeoverReplacesARunningPrimaryAndSetsItReadOnly(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2))) {
            SandboxServer oldPrimary = fixture.primary();
            SandboxServer target = fixture.server("replica2");
            try (RetryingWriter writer = prepareAndStartWriter(fixture)) {
                fixture.operator().command("force-master-takeover/" + path(oldPrimary) + "/" + path(target));
                awaitRows(writer, 50);
                writer.stop();
                assertThat(fixture.writableServers()).containsExactly(target);
                assertThat(writer.rowsMissingOn(target)).isEmpty();
                assertThat(fixture.server("replica1").replication().source()).contains(target.key());
            }
        }
    }

    // ---- helpers

    private static RetryingWriter prepareAndStartWriter(FailoverFixture fixture) {
        createWriterTableAndAccount(fixture);
        return startWriter(fixture);
    }

    private static void createWriterTableAndAccount(FailoverFixture fixture) {
        if (fixture.primary().distribution().isMariaDb()) {
            // On MariaDB, the write load's account bypasses read_only.
            fixture.awaitMoreRows(1);
            fixture.load().stop();
        }
        RetryingWriter.prepare(fixture.primary());
        fixture.servers()
                .replicas()
                .forEach(replica -> SandboxTopology.awaitCaughtUp(replica, fixture.primary(), TIMEOUT));
    }

    private static RetryingWriter startWriter(FailoverFixture fixture) {
        RetryingWriter writer = RetryingWriter.start(fixture.servers().servers());
        awaitRows(writer, 100);
        writer.getAndResetLongestGap();
        return writer;
    }

    private static void awaitRows(RetryingWriter writer, int count) {
        long targetRowCount = writer.acknowledgedCount() + count;
        FailoverFixture.awaitThat("the writer writes " + count + " rows")
                .until(() -> writer.acknowledgedCount() >= targetRowCount);
    }

    private static RecoveryRecord latestRecovery(FailoverFixture fixture) {
        List<RecoveryRecord> recoveries = fixture.recoveries();
        return recoveries.get(recoveries.size() - 1);
    }

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
