package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.app.ThreeServerFixture.assertCode;
import static io.quorate.app.ThreeServerFixture.hostPortPath;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Acknowledgers;
import io.quorate.model.PromotionRule;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An operator has changed the replication password with {@code ALTER USER}, and every channel still stores the old one. */
class ChangedPasswordIT {

    private static final String NEW_PASSWORD = "changed-by-hand";

    private static FailoverFixture start(
            ServerDistribution distribution, int replicas, String configured, Map<String, ?> others) {
        Map<String, Object> settings = new HashMap<>(others);
        settings.putAll(Map.of("InstancePollSeconds", 1, "ReplicationUser", "repl", "ReplicationPassword", configured));
        FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(replicas), settings);
        fixture.awaitMoreRows(1);
        fixture.load().stop();
        fixture.primary().execute("ALTER USER repl@'%' IDENTIFIED BY '" + NEW_PASSWORD + "'");
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        return fixture;
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aFailoverWithACatchUpAndARejoinUseTheConfiguredPassword(ServerDistribution distribution) {
        try (FailoverFixture fixture = start(distribution, 2, NEW_PASSWORD, Map.of())) {
            SandboxServer former = fixture.primary();
            SandboxServer preferred = fixture.server("replica1");
            SandboxServer donor = fixture.server("replica2");
            NumberedRows rows = NumberedRows.create(fixture);
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            FailoverFixture.stopIoThread(preferred);
            rows.write(former, 5);
            rows.awaitAllPresentOn(donor);
            fixture.awaitProbeRounds(2);

            former.kill();

            var recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());
            assertThat(recovery.successor()).as("%s", fixture.steps(recovery)).contains(preferred.key());
            assertThat(recovery.result().orElseThrow().errors()).isEmpty();
            assertThat(fixture.steps(recovery)).anyMatch(step -> step.contains("1045"));
            rows.write(preferred, 1);
            rows.awaitAllPresentOn(preferred, donor);

            // Without a running sibling, the rejoin has only the server's own account and the configured one.
            donor.replication().stop();
            storePassword(donor, "repl");
            assertCode(fixture.operator().read("rejoin/" + hostPortPath(donor) + "/" + hostPortPath(preferred)), "OK");
            former.start();
            awaitThat("the former primary is reachable")
                    .until(() -> fixture.member(former).isLastCheckValid());
            assertCode(fixture.operator().read("rejoin/" + hostPortPath(former)), "OK");
            rows.write(preferred, 1);
            rows.awaitAllPresentOn(former, donor);
            assertThat(fixture.steps(recovery).toString()).doesNotContain(NEW_PASSWORD);
            fixture.assertNotLogged(NEW_PASSWORD);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aTakeoverUsesTheConfiguredPassword(ServerDistribution distribution) {
        try (FailoverFixture fixture = start(distribution, 2, NEW_PASSWORD, Map.of())) {
            SandboxServer target = fixture.server("replica1");
            NumberedRows rows = NumberedRows.create(fixture);

            fixture.operator()
                    .command("graceful-master-takeover-auto/" + hostPortPath(fixture.primary()) + "/"
                            + hostPortPath(target));

            rows.write(target, 1);
            rows.awaitAllPresentOn(fixture.primary(), fixture.server("replica2"));
            fixture.awaitHealthy(target, 2);
        }
    }

    /** The lock keeps the transactions in the relay log, which must outlast the change of password. */
    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void unappliedRelayLogsAreKept(ServerDistribution distribution) throws SQLException {
        try (FailoverFixture fixture = start(distribution, 1, NEW_PASSWORD, Map.of())) {
            SandboxServer primary = fixture.primary();
            SandboxServer replica = fixture.server("replica1");
            NumberedRows rows = NumberedRows.create(fixture);
            rows.write(primary, 1);
            rows.awaitAllPresentOn(replica);
            try (var lock = replica.connect();
                    var statement = lock.createStatement()) {
                statement.execute("FLUSH TABLES WITH READ LOCK");
                rows.write(primary, 3);
                ThreeServerFixture.awaitReceived(replica, primary);
                denyLogin(primary, replica);

                JsonNode response = fixture.operator().read("start-replica/" + hostPortPath(replica));

                // MariaDB would have to stop the SQL thread too.
                assertCode(response, distribution.isMariaDb() ? "ERROR" : "OK");
                primary.pause();
            }
            rows.awaitAllPresentOn(replica);
            primary.resume();
            fixture.operator().command("start-replica/" + hostPortPath(replica));
            rows.write(primary, 1);
            rows.awaitAllPresentOn(replica);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void theRepairReconnectsADeniedReplica(ServerDistribution distribution) {
        try (FailoverFixture fixture =
                start(distribution, 1, NEW_PASSWORD, Map.of("RepairReplication", true, "RepairGraceSeconds", 1))) {
            NumberedRows rows = NumberedRows.create(fixture);
            SandboxServer replica = fixture.server("replica1");

            FailoverFixture.stopIoThread(replica);
            rows.write(fixture.primary(), 1);
            startIoThread(replica);

            rows.awaitAllPresentOn(replica);
        }
    }

    /** Enabling semi-sync restarts the I/O thread. */
    @Tag("long")
    @Test
    void aReplicaStaysConnectedWhenItsClusterBecomesLossless() throws IOException {
        try (FailoverFixture fixture = start(ServerDistribution.MYSQL_8_4, 1, NEW_PASSWORD, Map.of())) {
            fixture.primary().execute("GRANT INSERT ON mysql.plugin TO quorate@'%'");

            fixture.node().editConfiguration(Map.of("Durability", "lossless"));
            fixture.node().reload();

            awaitThat("the guarantee is in force")
                    .until(() -> Acknowledgers.of(fixture.member(fixture.primary()))
                            .filter(Acknowledgers::isGuaranteed)
                            .isPresent());
        }
    }

    @Tag("long")
    @Test
    void mySqlGetsItsAccountBackIfTheConfiguredOneIsDeniedToo() {
        try (FailoverFixture fixture = start(ServerDistribution.MYSQL_8_4, 1, "mistyped", Map.of())) {
            SandboxServer replica = fixture.server("replica1");

            JsonNode response = fixture.operator().read("restart-replica/" + hostPortPath(replica));

            assertCode(response, "ERROR");
            assertThat(response.toString())
                    .contains("1045", "ReplicationPassword")
                    .doesNotContain("mistyped");
            assertThat(replica.queryOne("SELECT user_password FROM mysql.slave_master_info"))
                    .contains("repl");
        }
    }

    private static void denyLogin(SandboxServer primary, SandboxServer replica) {
        FailoverFixture.stopIoThread(replica);
        startIoThread(replica);
        String status = primary.distribution().isMariaDb() ? "SHOW SLAVE STATUS" : "SHOW REPLICA STATUS";
        awaitThat("the login is denied")
                .untilAsserted(() ->
                        assertThat(replica.queryColumn(status, "Last_IO_Errno")).contains("1045"));
    }

    private static void startIoThread(SandboxServer replica) {
        replica.execute("START REPLICA IO_THREAD");
    }

    private static void storePassword(SandboxServer replica, String password) {
        replica.execute(
                (replica.distribution().isMariaDb() ? "CHANGE MASTER TO MASTER" : "CHANGE REPLICATION SOURCE TO SOURCE")
                        + "_PASSWORD = '" + password + "'");
    }
}
