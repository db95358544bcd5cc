package io.quorate.app;

import static io.quorate.model.findings.FindingCode.DURABILITY_DEGRADED;
import static io.quorate.model.findings.FindingCode.ERRANT_TRANSACTIONS;
import static io.quorate.model.findings.FindingCode.FAILOVER_BLOCKED;
import static io.quorate.model.findings.FindingCode.FAILOVER_OFF;
import static io.quorate.model.findings.FindingCode.FAILOVER_RUNNING;
import static io.quorate.model.findings.FindingCode.FENCED_SERVER_WRITABLE;
import static io.quorate.model.findings.FindingCode.JOB_STOPPED;
import static io.quorate.model.findings.FindingCode.MULTIPLE_PRIMARIES;
import static io.quorate.model.findings.FindingCode.NO_SERVERS;
import static io.quorate.model.findings.FindingCode.PRIMARY_IDENTITY_CHANGED;
import static io.quorate.model.findings.FindingCode.PRIMARY_READ_ONLY;
import static io.quorate.model.findings.FindingCode.PRIMARY_ROLE_NOT_RESTORED;
import static io.quorate.model.findings.FindingCode.PRIMARY_UNREACHABLE;
import static io.quorate.model.findings.FindingCode.RECOVERIES_DISABLED;
import static io.quorate.model.findings.FindingCode.RECOVERY_FAILED;
import static io.quorate.model.findings.FindingCode.RECOVERY_RUNNING;
import static io.quorate.model.findings.FindingCode.RECOVERY_UNACKNOWLEDGED;
import static io.quorate.model.findings.FindingCode.REPLICAS_NOT_REPLICATING;
import static io.quorate.model.findings.FindingCode.REPLICATION_STOPPED;
import static io.quorate.model.findings.FindingCode.REPLICA_WRITABLE;
import static io.quorate.model.findings.FindingCode.SEMI_SYNC_MISMATCH;
import static io.quorate.model.findings.FindingCode.SERVER_LEFT_BEHIND;
import static io.quorate.model.findings.FindingCode.SETTING_UNMATCHED;
import static io.quorate.model.findings.FindingCode.SOURCE_UNREACHABLE;
import static io.quorate.model.findings.FindingCode.TAKEOVER_NOT_READY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.IncidentFixture.Durability;
import io.quorate.cli.InProcessClient;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.health.findings.Resolves;
import io.quorate.model.findings.FindingCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Causes incidents, and runs the commands that the findings and the incident guides recommend. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // set by start(), which each test calls
class AdviceIT {

    private IncidentFixture shop;

    @TempDir
    private Path folder;

    private void start(Durability durability) {
        start(durability, Map.of());
    }

    private void start(Durability durability, Map<String, ?> settings) {
        shop = new IncidentFixture(ServerDistribution.MYSQL_8_4, durability, settings);
    }

    @AfterEach
    void stop(TestInfo test) {
        if (shop != null) {
            shop.close();
            test.getTestMethod()
                    .map(method -> method.getAnnotation(Resolves.class))
                    .ifPresent(claimed -> assertThat(shop.resolvedCodes).contains(claimed.value()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    @Resolves({FAILOVER_BLOCKED, FAILOVER_OFF, RECOVERIES_DISABLED, RECOVERY_UNACKNOWLEDGED})
    void eachObstacleOfAFailoverIsRemoved(Durability durability) {
        // Otherwise the block after a failover would end by itself.
        start(durability, Map.of("DurabilityFailoversPerHour", 0));
        shop.run("policy shop set recoverPrimary=false");
        killPrimaryAndFollow("recover db1:3306");
        shop.follow(RECOVERY_UNACKNOWLEDGED, "ack-recovery");
        shop.follow(FAILOVER_OFF, "policy shop set recoverPrimary=true");
        shop.await(
                "the timeline names the change",
                () -> assertThat(shop.run("timeline shop")).contains("recoverPrimary=true"));

        shop.run("disable-global-recoveries");
        shop.follow(RECOVERIES_DISABLED, "enable-global-recoveries");
        shop.run("disable-global-recoveries");
        killPrimaryAndFollow("enable-global-recoveries");
        killPrimaryAndFollow("ack-recovery");

        shop.run("ack-cluster-recoveries shop --reason reviewed");
        shop.run("begin-downtime db1:3306 -r patching");
        killPrimaryAndFollow("end-downtime db1:3306");
    }

    private void killPrimaryAndFollow(String command) {
        shop.stopWrites();
        shop.db(1).kill();
        shop.awaitFirstAdvice(command);
        shop.follow(FAILOVER_BLOCKED, command);
        shop.awaitWrites();
        shop.db(1).start();
        shop.awaitHealthy();
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    void thePrimaryDiesDuringADowntime(Durability durability) {
        start(durability);
        shop.run("begin-cluster-downtime shop -r patching");
        shop.db(1).kill();

        shop.await(
                "the summary names the outage",
                () -> assertThat(shop.run("status").lines())
                        .first()
                        .asString()
                        .contains("writes are unavailable in shop"));
        shop.follow(FAILOVER_BLOCKED, "end-cluster-downtime shop");
        shop.awaitWrites();
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    @Resolves(SERVER_LEFT_BEHIND)
    void theClusterIsCleanedUpAfterAFailover(Durability durability) {
        start(durability, Map.of("AutomaticRejoin", "never"));
        shop.stopWrites();
        shop.run("disable-global-recoveries");
        shop.db(3).kill();
        shop.db(1).kill();
        shop.awaitFinding(FAILOVER_BLOCKED);
        shop.run("recover db1:3306 --to db2:3306");
        shop.run("enable-global-recoveries");
        assertThat(shop.awaitWrites()).isEqualTo(shop.db(2));

        assertThat(shop.run("topology shop")).contains(shop.expand("db2:3306"));
        shop.run("why shop");
        shop.run("proxies shop");
        assertThat(shop.run("recoveries")).contains(shop.expand("db1:3306"));
        assertThat(shop.run(
                        "recovery-steps " + shop.fixture.cluster.awaitRecovery().id()))
                .contains(shop.expand("db2:3306"));
        shop.run("ack-cluster-recoveries shop --reason reviewed");
        assertThat(shop.run("which-lost-in-recovery")).contains(shop.expand("db3:3306"));
        shop.db(3).start();
        shop.follow(SERVER_LEFT_BEHIND, "rejoin db3:3306");
        shop.run("forget db1:3306");
        shop.await("the cluster is ready", () -> shop.run("readiness shop"));
        shop.awaitWrites();
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    void aFailoverIsForced(Durability durability) {
        start(durability);
        shop.stopWrites();
        shop.run("force-master-failover shop --dry-run");
        shop.run("force-master-failover shop");
        assertThat(shop.awaitWrites()).isNotEqualTo(shop.db(1));
        shop.awaitHealthy();

        shop.stopWrites();
        shop.run("force-master-takeover shop --to db3:3306");
        assertThat(shop.awaitWrites()).isEqualTo(shop.db(3));
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    void noReplicaConfirmsTheFailure(Durability durability) {
        start(durability);
        shop.stopWrites();
        shop.run("stop-replica db2:3306");
        shop.run("stop-replica db3:3306");
        shop.db(1).kill();

        JsonNode finding = shop.awaitAdvice(PRIMARY_UNREACHABLE, "start-replica");
        // The replica cannot connect, so the command's exit code depends on how soon the failover moves it.
        shop.tryToRun(finding.at("/action/command").asText());
        shop.awaitWrites();
    }

    /** The only copy of some commits is in the relay log of a replica that cannot apply them. */
    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    void aKnownLossIsAccepted(Durability durability) {
        start(durability);
        shop.run("policy shop set refuseKnownLoss=true");
        shop.run("stop-replica db2:3306");
        shop.db(3)
                .execute(
                        "SET sql_log_bin = 0",
                        "SET GLOBAL super_read_only = 0",
                        "CREATE DATABASE conflict",
                        "SET GLOBAL super_read_only = 1");
        shop.db(1).execute("CREATE DATABASE conflict");
        shop.awaitWrites();
        shop.awaitFinding(REPLICAS_NOT_REPLICATING);
        shop.db(1).kill();

        shop.awaitFirstAdvice("policy shop set refuseKnownLoss=false");
        shop.run("policy shop set refuseKnownLoss=false");
        if (durability == Durability.LOSSLESS) {
            shop.follow(FAILOVER_BLOCKED, "recover db1:3306 --to db2:3306");
        }
        assertThat(shop.awaitWrites()).isEqualTo(shop.db(2));
        shop.follow(FindingCode.COMMITS_LOST, "ack-recovery");
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    @Resolves({FAILOVER_RUNNING, RECOVERY_RUNNING, RECOVERY_FAILED})
    void aRecoveryIsFollowedToItsEnd(Durability durability) throws IOException {
        Path pause = folder.resolve("pause");
        Path veto = folder.resolve("veto");
        start(
                durability,
                Map.of(
                        "PreFailoverProcesses",
                        List.of("while [ -e " + pause + " ]; do sleep 0.05; done; [ ! -e " + veto + " ]")));

        Files.createFile(pause);
        CompletableFuture<String> takeover =
                CompletableFuture.supplyAsync(() -> shop.run("takeover shop --to db2:3306"));
        JsonNode running = shop.awaitAdvice(RECOVERY_RUNNING, "recovery-steps");
        shop.run(running.at("/action/command").asText());
        Files.delete(pause);
        takeover.join();
        shop.awaitEnd(RECOVERY_RUNNING, running);
        shop.awaitHealthy();

        Files.createFile(veto);
        assertThat(shop.tryToRun("force-master-failover shop").exitCode()).isOne();
        shop.follow(RECOVERY_FAILED, "ack-recovery");
        Files.delete(veto);
        shop.awaitWrites();

        Files.createFile(pause);
        shop.db(1).kill();
        running = shop.awaitAdvice(FAILOVER_RUNNING, "recovery-steps");
        shop.run(running.at("/action/command").asText());
        Files.delete(pause);
        shop.awaitEnd(FAILOVER_RUNNING, running);
        shop.awaitWrites();
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    @Resolves({
        PRIMARY_READ_ONLY,
        REPLICA_WRITABLE,
        REPLICATION_STOPPED,
        REPLICAS_NOT_REPLICATING,
        SOURCE_UNREACHABLE,
        NO_SERVERS
    })
    void theOtherProblemsAreSolved(Durability durability) {
        start(durability);
        shop.db(1).execute("SET GLOBAL read_only = 1");
        shop.awaitFirstAdvice("set-writeable db1:3306");
        assertThat(shop.run("replication-analysis")).contains(shop.expand("db1:3306"));
        assertThat(shop.run("fences")).doesNotContain(shop.expand("db1:3306"));
        shop.follow(PRIMARY_READ_ONLY, "set-writeable db1:3306");
        shop.awaitWrites();

        shop.db(2).execute("SET GLOBAL read_only = 0");
        shop.follow(REPLICA_WRITABLE, "set-read-only db2:3306");
        shop.run("restart-replica db2:3306");

        shop.db(2).replication().stop();
        shop.db(3).replication().stop();
        shop.follow(REPLICAS_NOT_REPLICATING, "start-replica");
        shop.follow(REPLICATION_STOPPED, "start-replica");
        shop.awaitHealthy();

        shop.run("forget-cluster shop");
        JsonNode noServers = shop.awaitFinding(NO_SERVERS);
        for (int number = 1; number <= 3; number++) {
            shop.run("discover db" + number + ":3306");
        }
        shop.awaitEnd(NO_SERVERS, noServers);
        shop.awaitHealthy();

        shop.await("the cluster has an ID", () -> shop.run("policy shop set recoverIntermediate=false"));
        shop.run("relocate db3:3306 db2:3306");
        shop.db(2).kill();
        shop.follow(SOURCE_UNREACHABLE, "recover db2:3306");
        assertThat(shop.db(3).replication().source()).contains(shop.db(1).key());
        shop.awaitWrites();
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    void aSecondPrimaryIsSetReadOnly(Durability durability) {
        start(durability);
        shop.await(
                "all members are recorded",
                () -> assertThat(shop.fixture
                                .cluster
                                .node()
                                .readModel()
                                .state()
                                .clusters()
                                .findByName(shop.expand("db1:3306")))
                        .hasValueSatisfying(
                                cluster -> assertThat(cluster.members()).hasSize(3)));
        shop.db(3).execute("STOP REPLICA", "RESET REPLICA ALL", "SET GLOBAL read_only = 0");

        JsonNode finding = shop.awaitFinding(MULTIPLE_PRIMARIES);
        shop.run("set-read-only db3:3306");
        shop.awaitEnd(MULTIPLE_PRIMARIES, finding);
        assertThat(shop.awaitWrites()).isEqualTo(shop.db(1));
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    @Resolves(PRIMARY_IDENTITY_CHANGED)
    void aPrimaryThatLostTransactionsIsReplacedAndNotMadeWritable(Durability durability) {
        start(durability);
        shop.awaitWrites();
        shop.stopWrites();
        shop.fixture.cluster.awaitProbeRounds(1);
        shop.db(1).execute("SET GLOBAL read_only = 1", "RESET BINARY LOGS AND GTIDS");

        shop.awaitFirstAdvice("force-master-failover shop");
        shop.follow(PRIMARY_IDENTITY_CHANGED, "force-master-failover shop");

        SandboxServer successor = shop.awaitWrites();
        assertThat(successor).isNotEqualTo(shop.db(1));
        shop.fixture.writers.assertAcknowledgedRowsAreOn(successor);
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    @Resolves(FENCED_SERVER_WRITABLE)
    void aFormerPrimaryWhoseFenceFailsIsSetReadOnly(Durability durability) {
        start(durability, Map.of("AutomaticRejoin", "never"));
        shop.stopWrites();
        shop.db(1).execute("SET sql_log_bin = 0", "REVOKE SUPER ON *.* FROM quorate@'%'");
        shop.db(1).kill();
        SandboxServer successor = shop.awaitWrites();
        shop.db(1).start();
        shop.awaitAdvice(SERVER_LEFT_BEHIND, "rejoin db1:3306");
        shop.db(1)
                .execute(
                        "SET sql_log_bin = 0",
                        "SET GLOBAL super_read_only = 0",
                        "REVOKE SYSTEM_VARIABLES_ADMIN ON *.* FROM quorate@'%'",
                        "SET GLOBAL read_only = 0");

        JsonNode finding = shop.awaitAdvice(FENCED_SERVER_WRITABLE, "set-read-only db1:3306");
        shop.db(1).execute("SET sql_log_bin = 0", "GRANT SYSTEM_VARIABLES_ADMIN ON *.* TO quorate@'%'");
        shop.run(finding.at("/action/command").asText());
        shop.awaitEnd(FENCED_SERVER_WRITABLE, finding);

        assertThat(shop.awaitWrites()).isEqualTo(successor);
        InProcessClient.Result refusal = shop.tryToRun("force-master-failover db1:3306");
        assertThat(refusal.exitCode()).isOne();
        assertThat(refusal.output()).contains(shop.expand("quorate-client rejoin db1:3306"));
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    void errantTransactionsAreExportedAndRepaired(Durability durability) {
        start(durability);
        shop.db(2).execute("SET GLOBAL super_read_only = 0", "CREATE DATABASE stray", "SET GLOBAL super_read_only = 1");

        JsonNode finding = shop.awaitAdvice(ERRANT_TRANSACTIONS, "rejoin-all shop");
        assertThat(shop.run("export-transactions db2:3306")).contains("stray");
        shop.run("gtid-errant-inject-empty db2:3306");

        shop.awaitEnd(ERRANT_TRANSACTIONS, finding);
        shop.awaitWrites();
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNCHRONOUS", "LOSSLESS"})
    void aStoppedJobIsResumed(Durability durability) throws IOException {
        Path veto = Files.createFile(folder.resolve("veto"));
        start(durability, Map.of("PreGracefulTakeoverProcesses", List.of("[ ! -e " + veto + " ]")));
        shop.db(1).execute("GRANT CREATE, SELECT, INSERT, DELETE ON quorate.* TO quorate@'%'");
        shop.await("the drill can start", () -> shop.run("drill shop --dry-run"));
        assertThat(shop.client.runToEnd(List.of("drill", "shop")).exitCode()).isEqualTo(3);

        JsonNode finding = shop.awaitAdvice(JOB_STOPPED, "job 1");
        assertThat(shop.run(finding.at("/action/command").asText())).contains("PreGracefulTakeoverProcesses");
        Files.delete(veto);
        // The first resume finishes the takeovers, and the second accepts the drill's failed result.
        assertThat(shop.client.runToEnd(List.of("resume-job", "1")).exitCode()).isEqualTo(3);
        shop.client.runToEnd(List.of("resume-job", "1"));

        shop.awaitEnd(JOB_STOPPED, finding);
        shop.awaitWrites();
    }

    @Test
    @Resolves({SEMI_SYNC_MISMATCH, PRIMARY_ROLE_NOT_RESTORED, DURABILITY_DEGRADED})
    void unmanagedSemiSyncIsRestoredAndUnblocked() {
        start(Durability.ASYNCHRONOUS, Map.of("StuckReplicaSeconds", 3));
        // Otherwise Quorate would unblock the replica's applier by itself.
        shop.run("disable-global-recoveries");
        shop.stopWrites();
        for (int number = 1; number <= 3; number++) {
            shop.db(number)
                    .execute(
                            "SET GLOBAL super_read_only = 0",
                            "INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'",
                            "INSTALL PLUGIN rpl_semi_sync_replica SONAME 'semisync_replica.so'",
                            "SET GLOBAL rpl_semi_sync_source_timeout = 3600000",
                            "SET GLOBAL rpl_semi_sync_replica_enabled = 1");
        }
        shop.run("restart-replica db2:3306");
        shop.run("restart-replica db3:3306");
        shop.run("enable-semi-sync-source db1:3306");
        LosslessSemiSync.setSourceEnabled(shop.db(2), true);
        shop.awaitWrites();
        shop.follow(SEMI_SYNC_MISMATCH, "disable-semi-sync-source db2:3306");

        shop.stopWrites();
        shop.db(1).restart();
        shop.db(1).execute("SET GLOBAL read_only = 0");
        shop.db(2).replication().reconnect();
        shop.db(3).replication().reconnect();
        shop.follow(PRIMARY_ROLE_NOT_RESTORED, "set-writeable db1:3306");
        assertThat(LosslessSemiSync.isSourceEnabled(shop.db(1))).isTrue();
        shop.run("enable-global-recoveries");
        shop.awaitWrites();

        shop.db(2).kill();
        shop.db(3).kill();
        shop.awaitFirstAdvice("disable-semi-sync-source db1:3306");
        shop.follow(DURABILITY_DEGRADED, "disable-semi-sync-source db1:3306");
        shop.fixture.awaitMoreRows();
    }

    @Test
    void blockedCommitsAreReleasedWithoutALossIfAReplicaIsOnlyStopped() {
        start(Durability.BLOCKING);
        shop.db(2).replication().stop();
        shop.db(3).replication().stop();

        shop.awaitFirstAdvice("start-replica");
        shop.follow(DURABILITY_DEGRADED, "start-replica");
        shop.fixture.awaitMoreRows();
    }

    @Test
    void bothReplicasDie() {
        start(Durability.BLOCKING);
        shop.db(2).kill();
        shop.db(3).kill();

        shop.awaitFirstAdvice("policy shop set onTooFewReplicas=continue");
        assertThat(shop.tryToRun("disable-semi-sync-source db1:3306").exitCode())
                .isOne();
        assertThat(shop.fixture.findings().findValuesAsText("code")).doesNotContain("structure_warning");
        shop.run("policy shop set onTooFewReplicas=continue");

        shop.fixture.awaitMoreRows();
    }

    @Test
    void thePrimaryAndOneReplicaDie() {
        start(Durability.BLOCKING);
        shop.db(2).kill();
        shop.db(1).kill();

        shop.awaitFirstAdvice("recover db1:3306 --to db3:3306");
        assertThat(shop.tryToRun("recover db1:3306 --to db3:3306").exitCode())
                .as("commits still wait")
                .isOne();
        shop.awaitFirstAdvice("policy shop set onTooFewReplicas=continue");
        shop.run("policy shop set onTooFewReplicas=continue");

        shop.awaitWrites();
    }

    @Test
    void mariaDbIsNotReadyForATakeoverWithoutAReplicationAccount() throws IOException {
        shop = new IncidentFixture(
                ServerDistribution.MARIADB_11_4, Durability.LOSSLESS, Map.of("ReplicationCredentialsQuery", ""));
        JsonNode finding = shop.awaitFinding(TAKEOVER_NOT_READY);
        assertThat(shop.tryToRun("takeover shop --to db2:3306 --dry-run").exitCode())
                .isOne();

        reconfigure(Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'"));

        shop.awaitEnd(TAKEOVER_NOT_READY, finding);
        shop.run("takeover shop --to db2:3306");
        shop.awaitWrites();
    }

    @Test
    void aRenameThatCutsOffAReceiverSaysSoFirstAndIsAFinding() throws IOException {
        start(Durability.LOSSLESS);
        Map<String, ?> receiver =
                Map.of("type", "slack", "url", shop.client.uri() + "/unused", "clusters", List.of("alias=shop"));
        reconfigure(Map.of("AlertReceivers", Map.of("team", receiver)));
        Path file = Files.writeString(
                folder.resolve("fleet.yaml"), shop.run("export").replace("alias: shop", "alias: store"));

        assertThat(shop.run("apply " + file + " --dry-run")).contains("AlertReceivers.team");
        assertThat(shop.run("set-cluster-alias shop --name store")).contains("AlertReceivers.team");
        JsonNode finding = shop.awaitFinding(SETTING_UNMATCHED);

        assertThat(shop.run("set-cluster-alias store --name shop")).isBlank();
        shop.awaitEnd(SETTING_UNMATCHED, finding);
    }

    private void reconfigure(Map<String, ?> settings) throws IOException {
        shop.fixture.cluster.node().editConfiguration(settings);
        shop.fixture.cluster.node().reload();
    }
}
