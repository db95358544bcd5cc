package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.route.proxy.proxysql.ProxySqlStandIn;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A node, real servers and stand-ins for three ProxySQLs, one of which rejects Quorate's password. */
class ProxySqlControlIT {

    private static final String WRONG_PASSWORD = "wrong-3b9d";

    @Test
    void aFailoverReachesEveryProxyThatAnswers() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                        ServerDistribution.MYSQL_8_4,
                        builder -> builder.replicas(2),
                        Map.of("DetectClusterAliasQuery", "SELECT 'shop'", "ProxyCheckMilliseconds", 200));
                ProxySqlStandIn first = new ProxySqlStandIn(Optional.empty());
                ProxySqlStandIn second = new ProxySqlStandIn(Optional.empty());
                ProxySqlStandIn locked = new ProxySqlStandIn(Optional.empty())) {
            List<ProxySqlStandIn> proxies = List.of(first, second);
            for (ProxySqlStandIn proxy : proxies) {
                for (SandboxServer server : fixture.servers().servers()) {
                    proxy.execute("INSERT INTO mysql_servers (hostgroup_id, hostname, port) VALUES (20, '"
                            + server.key().host() + "', " + server.port() + ")");
                }
            }
            fixture.node()
                    .editConfiguration(Map.of(
                            "Proxies",
                            Map.of(
                                    "a", definition(first, ProxySqlStandIn.PASSWORD),
                                    "b", definition(second, ProxySqlStandIn.PASSWORD),
                                    "c", definition(locked, WRONG_PASSWORD))));
            fixture.node().reload();
            awaitRoute(proxies, fixture.primary().key(), 2);
            awaitThat("the locked proxy is a finding")
                    .until(() ->
                            fixture.operator().read("v2/findings").toString().contains("admin-admin_credentials"));

            fixture.primary().kill();

            awaitRoute(proxies, fixture.awaitRecovery().successor().orElseThrow(), 1);
            for (String password : List.of(WRONG_PASSWORD, "7c1f")) {
                fixture.assertNotLogged(password);
                for (String route : List.of("v2/findings", "v2/proxies", "v2/recoveries")) {
                    assertThat(fixture.operator().read(route).toString()).doesNotContain(password);
                }
            }
        }
    }

    private static Map<String, ?> definition(ProxySqlStandIn proxy, String password) {
        return Map.of(
                "type",
                "proxysql",
                "clusters",
                List.of("shop"),
                "address",
                proxy.address().toString(),
                "user",
                ProxySqlStandIn.USER,
                "password",
                password,
                "writerHostgroup",
                10,
                "readerHostgroup",
                20);
    }

    private static void awaitRoute(List<ProxySqlStandIn> proxies, InstanceKey primary, int readerCount) {
        List<String> writer = List.of(Integer.toString(primary.port()));
        awaitThat("the proxies have the route").untilAsserted(() -> {
            for (ProxySqlStandIn proxy : proxies) {
                assertThat(onlinePorts(proxy, 10)).containsExactly(writer);
                assertThat(onlinePorts(proxy, 20)).hasSize(readerCount).doesNotContain(writer);
            }
        });
    }

    private static List<List<String>> onlinePorts(ProxySqlStandIn proxy, int hostgroup) throws SQLException {
        return proxy.execute(
                "SELECT port FROM runtime_mysql_servers WHERE status = 'ONLINE' AND hostgroup_id = " + hostgroup);
    }
}
