package io.quorate.control.route.proxy.proxysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.conf.PropertyDefinitions.SslMode;
import io.quorate.control.route.proxy.ClusterServers;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import io.quorate.setup.KnownProxies;
import io.quorate.setup.ProxyCluster;
import io.quorate.setup.ProxySetup;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs against the stand-in, or against a real ProxySQL if the properties {@code proxysql.address},
 * {@code proxysql.user} and {@code proxysql.password} are set. Use a disposable ProxySQL: the tests rewrite hostgroups
 * 9010 to 9030, and load and save all of {@code mysql_servers}. The servers' names never resolve.
 */
class ProxySqlTest {

    private static final InstanceKey DB1 = new InstanceKey("db1.invalid", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2.invalid", 3306);
    private static final InstanceKey DB3 = new InstanceKey("db3.invalid", 3306);
    private static final InstanceKey UNLISTED = new InstanceKey("db4.invalid", 3306);
    private static final Proxy.Guard LEADER = () -> {};
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private AdminLogin login;
    private AdminConnection operator;
    private Proxy proxy;

    @BeforeEach
    void listThreeServers() throws Exception {
        String realAddress = System.getProperty("proxysql.address");
        login = realAddress == null
                ? login(
                        closeLater(new ProxySqlStandIn(Optional.empty())).address(),
                        ProxySqlStandIn.USER,
                        ProxySqlStandIn.PASSWORD)
                : login(
                        InstanceKey.parse(realAddress, 6032).orElseThrow(),
                        Objects.requireNonNull(System.getProperty("proxysql.user"), "set proxysql.user"),
                        Objects.requireNonNull(System.getProperty("proxysql.password"), "set proxysql.password"));
        operator = closeLater(new AdminConnection(login, TIMEOUT));
        removeTestRows();
        resources.push(this::removeTestRows);
        run("""
                INSERT INTO mysql_servers (hostgroup_id, hostname, weight, max_connections, use_ssl, comment) VALUES
                (9010, 'db1.invalid', 7, 70, 1, 'it''s one'), (9020, 'db2.invalid', 8, 80, 1, 'two'),
                (9020, 'db3.invalid', 9, 90, 0, ''), (9030, 'db1.invalid', 1, 10, 0, 'other')""", ServerTables.LOAD);
        proxy = open(Map.of("readerHostgroup", "9020"), "shop");
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void failoverMovesTheWriterWithItsSettingsAndSurvivesARestart() throws Exception {
        proxy.route(route(DB2, DB3), LEADER);
        run("LOAD MYSQL SERVERS FROM DISK", ServerTables.LOAD);

        assertThat(proxy.read()).isEqualTo(new ProxyState(List.of(DB2), List.of(DB3), false));
        assertThat(settings(9010, DB2)).containsExactly("8", "80", "1", "two");
        assertThat(status(9010, DB1)).isEqualTo("OFFLINE_HARD");
        assertThat(status(9020, DB2)).isEqualTo("OFFLINE_SOFT");
        assertThat(status(9030, DB1)).isEqualTo("ONLINE");

        proxy.route(route(DB2, DB1, DB3), LEADER);

        assertThat(proxy.read().readers()).containsExactly(DB1, DB3);
        assertThat(settings(9020, DB1)).containsExactly("7", "70", "1", "it's one");
    }

    @Test
    void theGeneratedStatementsRouteNothingUntilQuorateDoesAndCanBeRepeated() throws Exception {
        removeTestRows();
        String[] statements = ProxySetup.proxySql(
                        new ProxyCluster("shop", List.of(DB1, DB2, DB3), 9010),
                        List.of(login.address()),
                        login.user(),
                        6033,
                        new KnownProxies(List.of(), Optional.empty()))
                .configuration()
                .split(";\n");
        Proxy generated = open(Map.of("readerHostgroup", "9011"), "shop");

        run(statements);
        assertThat(generated.read()).isEqualTo(new ProxyState(List.of(), List.of(), false));
        generated.route(route(DB2, DB1, DB3), LEADER);
        run(statements);

        assertThat(generated.read()).isEqualTo(new ProxyState(List.of(DB2), List.of(DB1, DB3), false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewServerGetsRowsAndReadsOnlyWithAddServers(boolean addsServers) throws Exception {
        InstanceKey added = new InstanceKey("added.invalid", 3306);
        InstanceKey filtered = new InstanceKey("filtered.invalid", 3306);
        Proxy adding = open(Map.of("readerHostgroup", "9020", "addServers", Boolean.toString(addsServers)), "shop");
        adding.read();
        assertThat(adding.reaches(filtered)).isFalse();

        adding.register(new ClusterServers(List.of(DB1, DB2, added, filtered), _ -> false), LEADER);
        adding.route(route(DB1, DB2, added), LEADER);

        assertThat(adding.read().readers()).isEqualTo(addsServers ? List.of(added, DB2) : List.of(DB2));
        assertThat(adding.reaches(added)).isTrue();
        assertThat(adding.reaches(filtered)).isEqualTo(addsServers);
    }

    @Test
    void sendsNoChangeIfNothingDiffers() throws Exception {
        proxy.route(route(DB1, DB2, DB3), LEADER);
        AtomicInteger changes = new AtomicInteger();

        proxy.route(route(DB1, DB2, DB3), changes::incrementAndGet);
        proxy.release(changes::incrementAndGet);

        assertThat(changes).hasValue(0);
    }

    @Test
    void holdLastsThroughTheSwitchAndAnotherNodeCanEndIt() throws Exception {
        proxy.route(route(DB1, DB2, DB3), LEADER);
        proxy.hold(LEADER);
        assertThat(status(9010, DB1)).isEqualTo("OFFLINE_SOFT");
        assertThat(proxy.openWriterConnections()).isZero();

        proxy.closeWriterConnections(LEADER);
        proxy.route(route(DB1, DB2, DB3), LEADER);
        assertThat(status(9010, DB1)).isEqualTo("OFFLINE_HARD");
        assertThat(proxy.read()).isEqualTo(new ProxyState(List.of(DB1), List.of(DB2, DB3), true));

        proxy.route(route(DB2, DB3), LEADER);
        assertThat(enabledWriters("runtime_mysql_servers")).isEmpty();
        assertThat(enabledWriters("disk.mysql_servers")).containsExactly(DB1.host());

        Proxy nextLeader = open(Map.of("readerHostgroup", "9020"), "shop");
        assertThat(nextLeader.read()).isEqualTo(new ProxyState(List.of(DB2), List.of(DB3), true));
        nextLeader.release(LEADER);

        assertThat(nextLeader.read()).isEqualTo(new ProxyState(List.of(DB2), List.of(DB3), false));
        assertThat(enabledWriters("disk.mysql_servers")).containsExactly(DB2.host());
        assertThat(settings(9010, DB1)).last().isEqualTo("it's one");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void nextLeaderFinishesATakeoverThatStoppedAfterAnyCommand(int commandCount) throws Exception {
        proxy.route(route(DB1, DB2, DB3), LEADER);
        AtomicInteger remaining = new AtomicInteger(commandCount);
        Proxy.Guard dying = () -> {
            if (remaining.getAndDecrement() <= 0) {
                throw new ProxyException("no longer the leader");
            }
        };

        assertThatThrownBy(() -> {
                    proxy.hold(dying);
                    proxy.route(route(DB2, DB3), dying);
                    proxy.release(dying);
                })
                .hasMessage("no longer the leader");
        assertThat(enabledWriters("mysql_servers")).hasSizeLessThan(2);
        Proxy nextLeader = open(Map.of("readerHostgroup", "9020"), "shop");
        nextLeader.route(route(DB2, DB3), LEADER);
        if (nextLeader.read().isHeld()) {
            nextLeader.release(LEADER);
        }

        for (String table : List.of("mysql_servers", "runtime_mysql_servers", "disk.mysql_servers")) {
            assertThat(enabledWriters(table)).as(table).containsExactly(DB2.host());
        }
    }

    @Test
    void releaseLeavesAloneAWriterThatAnOperatorSetOffline() throws Exception {
        run("UPDATE mysql_servers SET status = 'offline_soft' WHERE hostgroup_id = 9010", ServerTables.LOAD);

        proxy.release(LEADER);

        assertThat(proxy.read()).isEqualTo(new ProxyState(List.of(), List.of(DB2, DB3), false));
    }

    @Test
    void correctsASecondWriterAndAWeightOfZero() throws Exception {
        run(
                "INSERT INTO mysql_servers (hostgroup_id, hostname) VALUES (9010, 'db3.invalid')",
                "UPDATE mysql_servers SET weight = 0 WHERE hostgroup_id = 9010 AND hostname = 'db1.invalid'",
                ServerTables.LOAD);
        assertThat(proxy.read().writers()).containsExactly(DB3);

        proxy.route(route(DB1, DB2, DB3), LEADER);

        assertThat(proxy.read().writers()).containsExactly(DB1);
    }

    @Test
    void unlistedReplicaGetsNoReadsButCanBecomeTheWriter() throws Exception {
        assertThat(proxy.canWriteTo(UNLISTED)).isFalse();
        proxy.route(route(DB1, UNLISTED), LEADER);
        assertThat(proxy.read()).isEqualTo(new ProxyState(List.of(DB1), List.of(DB1), false));
        assertThat(proxy.canWriteTo(UNLISTED)).isTrue();

        proxy.route(route(UNLISTED, UNLISTED), LEADER);

        assertThat(proxy.read()).isEqualTo(new ProxyState(List.of(UNLISTED), List.of(UNLISTED), false));
        assertThat(settings(9010, UNLISTED)).containsExactly("7", "70", "1", "");
    }

    @Test
    void closedReaderStaysClosedUntilItIsAReaderAgain() throws Exception {
        proxy.route(route(DB1, DB2), LEADER);
        proxy.closeReaderConnections(DB3, LEADER);
        proxy.route(route(DB1, DB2), LEADER);
        assertThat(proxy.read().readers()).containsExactly(DB2);
        assertThat(proxy.openReaderConnections(DB3)).isZero();

        proxy.route(route(DB1, DB2, DB3), LEADER);

        assertThat(proxy.read().readers()).containsExactly(DB2, DB3);
    }

    @Test
    void refusesHostgroupsThatListAnotherCluster() throws Exception {
        Proxy anyCluster = open(Map.of("readerHostgroup", "9020"), "*");
        ProxyRoute nobody = new ProxyRoute(Optional.empty(), List.of());

        assertThatThrownBy(() -> proxy.route(route(UNLISTED, DB2, DB3), LEADER)).isInstanceOf(ProxyException.class);
        assertThatThrownBy(() -> anyCluster.route(nobody, LEADER)).isInstanceOf(ProxyException.class);
        assertThat(proxy.read()).isEqualTo(new ProxyState(List.of(DB1), List.of(DB2, DB3), false));

        proxy.route(nobody, LEADER);
        assertThat(proxy.read()).isEqualTo(new ProxyState(List.of(), List.of(), false));
    }

    @Test
    void adoptsThePairedReaderHostgroupAndRefusesAnotherOne() throws Exception {
        Proxy writerOnly = open(Map.of(), "shop");
        assertThat(writerOnly.read().readers()).isEmpty();

        run("INSERT INTO mysql_replication_hostgroups (writer_hostgroup, reader_hostgroup) VALUES (9010, 9020)");

        assertThat(writerOnly.read().readers()).containsExactly(DB2, DB3);
        assertThatThrownBy(open(Map.of("readerHostgroup", "9030"), "shop")::read)
                .hasMessageContaining("mysql_replication_hostgroups");
    }

    @Test
    void refusesHostgroupsThatFollowGroupReplication() throws Exception {
        run("INSERT INTO mysql_group_replication_hostgroups (writer_hostgroup, backup_writer_hostgroup,"
                + " reader_hostgroup, offline_hostgroup) VALUES (9010, 9011, 9020, 9021)");

        assertThatThrownBy(() -> proxy.route(route(DB2, DB3), LEADER))
                .hasMessageContaining("mysql_group_replication_hostgroups");
    }

    @Test
    void hostNamesStayText() throws Exception {
        InstanceKey odd = new InstanceKey("é%s\\' OR ''='; --.invalid", 3306);

        proxy.route(route(DB1, odd), LEADER);
        proxy.route(route(odd, DB2), LEADER);

        assertThat(proxy.read().writers()).containsExactly(odd);
        assertThat(proxy.openReaderConnections(odd)).isZero();
        assertThat(status(9030, DB1)).isEqualTo("ONLINE");
    }

    @Test
    void adminInterfaceRejectsMySqlVariablesAndKeepsTheConnection() throws Exception {
        assertThatThrownBy(() -> run("SELECT @@session.auto_increment_increment AS a, @@character_set_client AS b"))
                .hasMessageContaining("ProxySQL Admin Error");
        assertThatThrownBy(() -> run("SET SESSION sql_safe_updates = 0")).hasMessageContaining("ProxySQL Admin Error");
        operator.execute("SELECT 1");
    }

    @Test
    void wrongPasswordGivesARemedyAndIsNotShown() {
        login = login(login.address(), login.user(), "wrong-3b9d");

        assertThatThrownBy(open(Map.of(), "shop")::read)
                .hasMessageContaining("admin-admin_credentials")
                .satisfies(error -> {
                    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
                        assertThat(cause.toString()).doesNotContain("wrong-3b9d");
                    }
                });
    }

    private static AdminLogin login(InstanceKey address, String user, String password) {
        return new AdminLogin(address, user, Secret.of(password), SslMode.PREFERRED, Optional.empty());
    }

    private Proxy open(Map<String, String> moreOptions, String cluster) {
        Map<String, String> options = new HashMap<>(Map.of("user", login.user(), "writerHostgroup", "9010"));
        options.putAll(moreOptions);
        ProxyDefinition definition = new ProxyDefinition(
                "p",
                "proxysql",
                List.of(cluster),
                login.address().toUriAuthority(),
                Optional.empty(),
                login.password(),
                options);
        return closeLater(new ProxySqlKind().open(definition, "shop", TIMEOUT));
    }

    static ProxyRoute route(InstanceKey primary, InstanceKey... readers) {
        return new ProxyRoute(Optional.of(primary), List.of(readers));
    }

    private void removeTestRows() throws ProxyException {
        run(
                "DELETE FROM mysql_servers WHERE hostgroup_id BETWEEN 9010 AND 9030",
                "DELETE FROM mysql_replication_hostgroups WHERE writer_hostgroup = 9010",
                "DELETE FROM mysql_group_replication_hostgroups WHERE writer_hostgroup = 9010",
                ServerTables.LOAD,
                ServerTables.SAVE);
    }

    private void run(String... commands) throws ProxyException {
        for (String command : commands) {
            operator.query(command);
        }
    }

    private List<String> enabledWriters(String table) throws ProxyException {
        return operator
                .query("SELECT hostname FROM " + table + " WHERE hostgroup_id = 9010 AND status NOT LIKE 'OFFLINE%'")
                .stream()
                .map(row -> row.get(0))
                .toList();
    }

    private String status(int hostgroup, InstanceKey server) throws ProxyException {
        return select("status", hostgroup, server).get(0);
    }

    private List<String> settings(int hostgroup, InstanceKey server) throws ProxyException {
        return select("weight, max_connections, use_ssl, comment", hostgroup, server);
    }

    private List<String> select(String columns, int hostgroup, InstanceKey server) throws ProxyException {
        return operator.query("SELECT " + columns + " FROM mysql_servers WHERE hostgroup_id = " + hostgroup
                        + " AND hostname = '" + server.host() + "'")
                .get(0);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }
}
