package io.quorate.setup.prepare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.MySqlSettings.NameResolution.OwnNameSource;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.ServerGrant;
import io.quorate.model.ServerSettings;
import io.quorate.model.ServerVersion;
import io.quorate.model.Topologies;
import java.net.InetAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plans for topologies that are costly to start. */
class PreparePlanTest {

    private static final String OTHER_UUID = "99999999-9999-9999-9999-999999999999";

    /** Server {@code dbN} is in use and has no accounts yet. A source of 0 means none. */
    private static Server server(int number, String version, int source, int replicaCount, String... variables) {
        Map<String, String> values =
                new HashMap<>(Map.of("server_id", "" + number, "read_only", source == 0 ? "OFF" : "ON"));
        Map<String, String> persisted = new HashMap<>();
        Map<String, String> origins = new HashMap<>();
        for (String variable : variables) {
            String[] parts = variable.split("=", 2);
            Map.of("persisted", persisted, "origin", origins)
                    .getOrDefault(parts[0].split("\\.", 2)[0], values)
                    .put(parts[0].replaceFirst(".*\\.", ""), parts[1]);
        }
        return new Server(
                key(number),
                probe(number, source, values.getOrDefault("probe", "")),
                ServerVersion.parse(version, ""),
                new ServerSettings(values, persisted),
                origins,
                true,
                !values.containsKey("have_ssl"),
                Optional.of(true),
                source == 0 ? List.of() : List.of(new Server.Channel("", key(source), 0, "", true, true, true)),
                Collections.nCopies(replicaCount, "host"),
                Map.of(),
                Map.of(),
                Set.of(),
                new Server.Contents(Optional.of("the table shop.orders"), Map.of(), false, true, Optional.empty()));
    }

    private static Instance probe(int number, int source, String keywords) {
        String text = (source == 0 ? "" : "db" + source + "\n+ ") + "db" + number + " " + keywords;
        return Topologies.parse(text)
                .member(key(number))
                .orElseThrow()
                .instance()
                .orElseThrow();
    }

    private static Server empty(Server server) {
        return new Server(
                server.key(),
                server.probe(),
                server.version(),
                server.settings(),
                server.origins(),
                true,
                server.usesTls(),
                server.startsReadOnly(),
                server.channels(),
                server.binlogReaders(),
                Map.of(),
                Map.of(),
                Set.of(),
                new Server.Contents(Optional.empty(), Map.of(), false, false, Optional.empty()));
    }

    private static InstanceKey key(int number) {
        return new InstanceKey("db" + number, 3306);
    }

    private static PreparationPlan plan(Server... servers) {
        return plan(/* appliesInParallel= */ false, servers);
    }

    private static PreparationPlan plan(boolean appliesInParallel, Server... servers) {
        Goal.Account account = new Goal.Account(
                "q",
                Secret.of("x"),
                "Key",
                List.of(),
                new KnownHosts(List.of("10.0.0.9"), List.of()),
                Map.of(ServerGrant.DEFINER, ServerGrant.Scope.GLOBAL));
        List<InstanceKey> keys = Stream.of(servers).map(Server::key).toList();
        return PreparationPlan.of(
                new Goal(
                        keys,
                        account,
                        Optional.empty(),
                        OwnNameSource.HOSTNAME,
                        true,
                        Goal.Gtids.REPORT,
                        false,
                        appliesInParallel,
                        Optional.empty(),
                        Optional.of(new Goal.Ssh("root", Optional.empty())),
                        MySqlSettings.Tls.DEFAULT,
                        Map.of(key(1), "10.0.0.1"),
                        true),
                new Fleet(List.of(servers)));
    }

    private static List<String> steps(PreparationPlan plan, String prefix) {
        return plan.steps.stream()
                .filter(step -> step.text().startsWith(prefix))
                .map(step -> step.server().host() + ": " + step.text())
                .toList();
    }

    @Test
    void grantsOnThePrimaryWhereverItIsNamed() {
        PreparationPlan plan = plan(server(3, "8.4.2", 2, 0), server(2, "8.4.2", 1, 1), server(1, "8.4.2", 0, 1));
        assertThat(steps(plan, "SET SESSION")).containsExactly("db1: SET SESSION sql_log_bin = 1");
        assertThat(plan.steps)
                .filteredOn(PreparationStep.AwaitSource.class::isInstance)
                .extracting(PreparationStep::server)
                .containsExactly(key(2), key(3));
    }

    @Test
    void grantsEachVersionItsOwnPrivilegesWithoutLogging() {
        PreparationPlan plan = plan(server(1, "8.0.36", 0, 1), server(2, "8.4.2", 1, 0));
        assertThat(steps(plan, "SET SESSION"))
                .containsExactly("db1: SET SESSION sql_log_bin = 0", "db2: SET SESSION sql_log_bin = 0");
        assertThat(steps(plan, "GRANT"))
                .containsExactly(
                        "db1: GRANT SET_USER_ID ON *.* TO 'q'@'10.0.0.9'",
                        "db2: GRANT SET_ANY_DEFINER ON *.* TO 'q'@'10.0.0.9'");
    }

    @Test
    void createsAccountsForTheKnownHostsAndRequiresTls() {
        assertThat(steps(plan(server(1, "8.4.2", 0, 0)), "CREATE USER"))
                .containsExactly("db1: CREATE USER IF NOT EXISTS 'q'@'10.0.0.9' IDENTIFIED BY '<Key>' REQUIRE SSL");
    }

    @Test
    void createsNoAccountUntilEveryServerHasACertificate() {
        PreparationPlan plan =
                plan(server(1, "10.11.6-MariaDB", 0, 1), server(2, "10.11.6-MariaDB", 1, 0, "have_ssl=DISABLED"));

        assertThat(steps(plan, "CREATE USER")).isEmpty();
        assertThat(plan.uncertified).containsExactly(key(2));
        assertThat(plan.options.get(key(2))).containsKeys("ssl_cert", "ssl_key");
    }

    @Test
    void setsSuperReadOnlyOnReplicasAndPersistsItEverywhere() {
        PreparationPlan plan =
                plan(server(1, "8.4.2", 0, 1, "super_read_only=OFF"), server(2, "8.4.2", 1, 0, "super_read_only=OFF"));

        assertThat(steps(plan, "SET"))
                .filteredOn(step -> step.contains("super_read_only"))
                .containsExactly(
                        "db1: SET PERSIST_ONLY super_read_only = ON",
                        "db2: SET PERSIST_ONLY super_read_only = ON",
                        "db2: " + SettingPlanner.SET_SUPER_READ_ONLY);
    }

    @Test
    void writesAddressesAsAServerPrintsThem() {
        assertThat(Stream.of("2001:db8:0:0:1:0:0:0", "0:0:0:0:0:0:0:1", "fd00:0:0:0:0:0:0:7", "10.0.0.1")
                        .map(address -> KnownHosts.text(InetAddress.ofLiteral(address))))
                .containsExactly("2001:db8:0:0:1::", "::1", "fd00::7", "10.0.0.1");
    }

    /** It may be a former primary, on which a transaction would be errant. */
    @Test
    void logsNothingOnAReadOnlyPrimary() {
        PreparationPlan plan = plan(server(1, "8.4.2", 0, 1, "read_only=ON"), server(2, "8.4.2", 1, 0));
        assertThat(steps(plan, "SET")).hasSize(2).allMatch(step -> step.endsWith("sql_log_bin = 0"));
    }

    /** After {@code SET GLOBAL}, the server no longer tells what its option file says. */
    @Test
    void persistsReadOnlyBeforeItMakesThePrimaryWritable() {
        Fleet fleet =
                new Fleet(List.of(empty(server(1, "8.4.2", 0, 1, "read_only=ON")), empty(server(2, "8.4.2", 1, 0))));
        Goal.Account account = new Goal.Account(
                "q", Secret.of("x"), "Key", List.of("%"), new KnownHosts(List.of(), List.of()), Map.of());
        Goal goal = new Goal(
                List.of(key(1), key(2)),
                account,
                Optional.of(account),
                OwnNameSource.HOSTNAME,
                false,
                Goal.Gtids.REPORT,
                true,
                false,
                Optional.empty(),
                Optional.empty(),
                MySqlSettings.Tls.DEFAULT,
                Map.of(),
                true);

        assertThat(steps(PreparationPlan.of(goal, fleet), "SET"))
                .filteredOn(step -> step.contains("read_only"))
                .containsExactly("db1: SET PERSIST_ONLY read_only = ON", "db1: SET GLOBAL read_only = OFF");
    }

    @Test
    void leavesAWritableCoPrimaryWritable() {
        PreparationPlan plan = plan(server(1, "8.4.2", 2, 1), server(2, "8.4.2", 1, 1, "read_only=OFF"));
        assertThat(steps(plan, "SET")).containsExactly("db2: SET SESSION sql_log_bin = 1");
    }

    @Test
    void changesADuplicateServerIdOnTheReplica() {
        PreparationPlan plan = plan(server(2, "8.4.2", 1, 0, "server_id=1"), server(1, "8.4.2", 0, 1));
        assertThat(steps(plan, "SET PERSIST server_id"))
                .singleElement()
                .asString()
                .startsWith("db2: ");
    }

    @Test
    void leavesSettingsThatCanStopAReplicaToTheOperator() {
        PreparationPlan plan =
                plan(server(1, "8.4.2", 0, 0, "binlog_format=STATEMENT", "replica_exec_mode=IDEMPOTENT"));
        assertThat(steps(plan, "SET PERSIST")).isEmpty();
        assertThat(plan.lacks)
                .filteredOn(lack -> lack.remedy() == PreparationPlan.Remedy.OPERATOR)
                .hasSize(2);
    }

    @Test
    void correctsPersistedValuesThatWouldReturnAfterARestart() {
        PreparationPlan plan = plan(server(
                1,
                "8.4.2",
                0,
                0,
                "sync_binlog=1",
                "persisted.sync_binlog=0",
                "log_replica_updates=OFF",
                "persisted.log_replica_updates=OFF"));
        assertThat(steps(plan, "SET PERSIST")).containsExactly("db1: SET PERSIST_ONLY sync_binlog = 1");
        assertThat(steps(plan, "RESET")).containsExactly("db1: RESET PERSIST IF EXISTS log_replica_updates");
    }

    @Test
    void refusesACopiedDataDirectory() {
        assertThat(plan(server(1, "8.4.2", 0, 0, "server_uuid=a"), server(2, "8.4.2", 0, 0, "server_uuid=a")).refusals)
                .singleElement()
                .asString()
                .contains("db2", "auto.cnf");
    }

    @Test
    void refusesServersThatANodeWouldTakeForOne() {
        assertThat(refusals("hostname=a", "hostname=b")).isEmpty();
        assertThat(refusals("hostname=a", "hostname=A")).hasSize(1);
        assertThat(refusals("report_host=db1", "report_host=db2")).isEmpty();
        assertThat(refusals("report_host=a", "report_host=a")).hasSize(1);
        assertThat(refusals("report_host=", "report_host=db1")).hasSize(1);
    }

    private static List<String> refusals(String onPrimary, String onReplica) {
        return plan(server(1, "8.4.2", 0, 1, onPrimary), server(2, "8.4.2", 1, 0, onReplica)).refusals;
    }

    @Test
    void refusesOneServerIdOnlyForRelatedClusters() {
        Server primary = server(1, "8.4.2", 0, 0, "probe=gtid=1-9");
        assertThat(plan(primary, server(2, "8.4.2", 0, 0, "server_id=1", "probe=gtid=1-5")).refusals)
                .hasSize(1);
        assertThat(plan(primary, server(2, "8.4.2", 0, 0, "server_id=1", "probe=gtid=" + OTHER_UUID + ":1")).refusals)
                .isEmpty();
    }

    @Test
    void correctsAServerIdThatWouldBeADuplicateAfterARestart() {
        PreparationPlan plan = plan(server(1, "8.4.2", 0, 1), server(2, "8.4.2", 1, 0, "persisted.server_id=1"));
        assertThat(steps(plan, "SET PERSIST")).containsExactly("db2: SET PERSIST_ONLY server_id = 2");
    }

    @Test
    void reportsTheGapThatANodeWouldFind() {
        PreparationPlan plan = plan(
                server(1, "8.4.2", 0, 1, "probe=gtid=" + OTHER_UUID + ":1-9"),
                server(2, "8.4.2", 1, 0, "probe=gtid=" + OTHER_UUID + ":1-3:5-9"));
        assertThat(plan.lacks)
                .filteredOn(lack -> lack.remedy() == PreparationPlan.Remedy.OPERATOR)
                .extracting(PreparationPlan.Lack::server)
                .containsExactly(key(2));
    }

    @Test
    void resetsNoBinaryLogThatHasGainedATransactionOrAReader() {
        PreparationStep.Checked reset = new PreparationStep.ResetBinaryLogs(key(1), "RESET MASTER");
        Fleet planned = fleet(server(1, "8.4.2", 0, 0, "probe=gtid=1-2"));
        assertThat(reset.obstacle(planned, planned)).isEmpty();
        assertThat(reset.obstacle(planned, fleet(server(1, "8.4.2", 0, 0, "probe=gtid=1-3"))))
                .isPresent();
        assertThat(reset.obstacle(planned, fleet(server(1, "8.4.2", 0, 1, "probe=gtid=1-2"))))
                .isPresent();
    }

    @Test
    void changesReadOnlyOnNeitherServerAfterATakeover() {
        Server replica = server(2, "8.4.2", 1, 0, "read_only=OFF", "probe=gtid=1-2");
        Fleet planned = fleet(server(1, "8.4.2", 0, 1, "probe=gtid=1-2"), replica);
        Fleet current = fleet(server(1, "8.4.2", 0, 1, "probe=gtid=1-2", "read_only=ON"), replica);
        assertThat(new PreparationStep.SetReplicaReadOnly(key(2)).obstacle(planned, planned))
                .isEmpty();
        assertThat(new PreparationStep.SetReplicaReadOnly(key(2)).obstacle(planned, current))
                .isPresent();
        assertThat(new PreparationStep.SetPrimaryWritable(key(1)).obstacle(planned, current))
                .isPresent();
    }

    private static Fleet fleet(Server... servers) {
        return new Fleet(List.of(servers));
    }

    @Test
    void parallelApplyCausesARestartOnlyOnRequest() {
        Server inUse = server(
                2,
                "11.4.2-MariaDB",
                0,
                0,
                "replica_parallel_threads=0",
                "replica_parallel_workers=0",
                "replica_parallel_mode=conservative");
        Map<String, String> expected = Map.of("slave_parallel_threads", "4", "slave_parallel_mode", "conservative");

        assertThat(plan(inUse).needs(PreparationPlan.Remedy.OPTION_FILE)).isFalse();
        assertThat(plan(/* appliesInParallel= */ true, inUse).options.get(key(2)))
                .containsAllEntriesOf(expected)
                .doesNotContainKey("slave_parallel_workers");
        assertThat(plan(empty(inUse)).needs(PreparationPlan.Remedy.OPTION_FILE)).isFalse();
    }

    @Test
    void setsUpParallelApplyOnAnUnusedServerThatNeedsARestartAnyway() {
        Server stock = server(2, "11.4.2-MariaDB", 0, 0, "replica_parallel_threads=0", "log_replica_updates=OFF");

        assertThat(plan(empty(stock)).options.get(key(2))).containsEntry("slave_parallel_threads", "4");
    }

    @Test
    void keepsTheCommitOrderOnOldMySql() {
        Server old = server(
                2,
                "5.7.44",
                0,
                0,
                "replica_parallel_workers=8",
                "replica_parallel_type=DATABASE",
                "replica_preserve_commit_order=OFF");

        assertThat(plan(/* appliesInParallel= */ true, old).options.get(key(2)))
                .containsAllEntriesOf(Map.of(
                        "slave_parallel_workers", "8",
                        "slave_parallel_type", "LOGICAL_CLOCK",
                        "slave_preserve_commit_order", "ON"));
    }

    @Test
    void opensAServerThatListensOnlyLocallyAndNamesTheFileThatOverridesOurs() {
        String debian = "/etc/mysql/mariadb.conf.d/50-server.cnf";
        PreparationPlan plan = plan(
                server(
                        1,
                        "8.4.2",
                        0,
                        1,
                        "bind_address=127.0.0.1,::1",
                        "origin.bind_address=" + debian,
                        "origin.read_only=/etc/mysql/conf.d/quorate.cnf"),
                server(2, "8.4.2", 1, 0, "bind_address=*", "origin.bind_address=/etc/my.cnf.d/zz-quorate.cnf"),
                server(
                        3,
                        "8.4.2",
                        1,
                        0,
                        "bind_address=10.0.0.3",
                        "skip_networking=ON",
                        "origin.skip_networking=/etc/my.cnf"));

        assertThat(plan.options.get(key(1))).containsEntry("bind_address", "127.0.0.1,::1,10.0.0.1");
        assertThat(plan.options.get(key(2)))
                .as("a later file replaces the earlier one")
                .containsEntry("bind_address", "*");
        assertThat(plan.options.get(key(3)))
                .containsEntry("skip_networking", "OFF")
                .doesNotContainKey("bind_address");
        assertThat(plan.overrides)
                .isEqualTo(Map.of(
                        key(1),
                        Map.of(debian, List.of("bind_address")),
                        key(3),
                        Map.of("/etc/my.cnf", List.of("skip_networking"))));
        assertThat(plan.withoutOptionFolder).containsExactly(key(3));
        assertThat(OptionFiles.adviceOn(debian, List.of("bind_address")))
                .contains("/etc/mysql/mariadb.conf.d/zz-quorate.cnf");
        assertThat(OptionFiles.adviceOn("/etc/my.cnf", List.of("server_id"))).doesNotContain("zz-quorate.cnf");
    }
}
