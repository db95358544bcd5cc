package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.demo.sandbox.ClientAddress;
import io.quorate.demo.sandbox.SandboxHaProxy;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.proxies.ProxyState;
import io.quorate.model.proxies.ProxyStatus;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node, real servers and the real HAProxy. */
class ProxyControlIT {

    private static final Map<String, ?> SETTINGS = Map.of(
            "InstancePollSeconds", 1,
            "DetectClusterAliasQuery", "SELECT 'shop'",
            "ProxyCheckMilliseconds", 200,
            // Generous, so that a busy machine closes no connection.
            "ProxyDrainMilliseconds", 20_000,
            "ProxyTimeoutMilliseconds", 10_000);

    @TempDir
    private Path folder;

    @Test
    void applicationsFollowThePrimaryThroughHaProxy() throws IOException, SQLException {
        assumeTrue(SandboxHaProxy.findProgram().isPresent(), "HAProxy is not installed");
        try (FailoverFixture fixture =
                        FailoverFixture.start(ServerDistribution.MYSQL_8_4, builder -> builder.replicas(2), SETTINGS);
                SandboxHaProxy haproxy = SandboxHaProxy.start(
                        folder,
                        "shop",
                        fixture.servers().servers().stream()
                                .map(SandboxServer::key)
                                .toList())) {
            fixture.load().stop();
            ProxiedLoad.prepare(fixture.primary());
            fixture.node().editConfiguration(Map.of("Proxies", Map.of("lb", haproxy.definition())));
            fixture.node().reload();
            awaitRoute(fixture, fixture.primary());
            SandboxServer target = fixture.server("replica1");

            takeOverWithoutErrors(fixture, haproxy, target);
            releaseAfterARestartOfTheNode(fixture, haproxy, target);
            reportAWriterAddressThatLeadsToAReplica(fixture, haproxy);

            haproxy.kill();
            awaitThat("the dead proxy is a finding")
                    .until(() -> findings(fixture).contains("proxy_failing"));
            haproxy.restart();
            awaitRoute(fixture, target);
            assertThat(findings(fixture)).noneMatch(code -> code.startsWith("proxy"));

            failOverFromAHungPrimary(fixture, haproxy, target);
        }
    }

    @Test
    @Tag("long")
    void reportsAProxyWhoseHostThePrimaryHasBlocked() throws IOException {
        assumeTrue(SandboxHaProxy.findProgram().isPresent(), "HAProxy is not installed");
        assumeTrue(!ClientAddress.forNodes().equals("127.0.0.1"), "reverse lookups of loopback addresses hang");
        try (FailoverFixture fixture =
                        FailoverFixture.start(ServerDistribution.MYSQL_8_4, builder -> builder.replicas(1), SETTINGS);
                SandboxHaProxy haproxy = SandboxHaProxy.start(
                        folder,
                        "shop",
                        fixture.servers().servers().stream()
                                .map(SandboxServer::key)
                                .toList())) {
            fixture.load().stop();
            // MySQL never blocks 127.0.0.1.
            Path configuration = folder.resolve("haproxy.cfg");
            Files.writeString(
                    configuration,
                    Files.readString(configuration).replaceFirst("(?m)^defaults.*", "$0\n    source 127.0.0.3"));
            haproxy.restart();
            fixture.node().editConfiguration(Map.of("Proxies", Map.of("lb", haproxy.definition())));
            fixture.node().reload();
            awaitRoute(fixture, fixture.primary());

            // A login of the node resets the count of errors.
            awaitThat("the proxy's host is blocked").until(() -> abortLogins(haproxy.writerAddress()));

            awaitThat("the blocked proxy is critical")
                    .until(() -> findings(fixture).contains("proxy_misrouted"));
            String remedy = "TRUNCATE TABLE performance_schema.host_cache";
            assertThat(fixture.operator().read("v2/findings").toString()).contains(remedy);
            fixture.primary().execute(remedy);
            awaitRoute(fixture, fixture.primary());
        }
    }

    /** Returns whether the server has sent an error instead of its greeting. */
    private static boolean abortLogins(InstanceKey address) throws IOException {
        for (int i = 0; i < 150; i++) {
            try (Socket client = new Socket(address.host(), address.port())) {
                byte[] start = client.getInputStream().readNBytes(5);
                if (start.length == 5 && start[4] == (byte) 0xFF) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void takeOverWithoutErrors(FailoverFixture fixture, SandboxHaProxy haproxy, SandboxServer target)
            throws IOException, SQLException {
        try (ProxiedLoad load = ProxiedLoad.connectingPerTransaction(haproxy.writerAddress(), 4)) {
            awaitThat("the clients write").until(() -> load.acknowledgedCount() > 20);
            haproxy.reload();
            int rowsAtReload = load.acknowledgedCount();
            awaitThat("the clients write on").until(() -> load.acknowledgedCount() > rowsAtReload + 20);
            fixture.operator()
                    .command(
                            "graceful-master-takeover-auto/shop/" + target.key().host() + "/" + target.port());
            int rows = load.acknowledgedCount();
            awaitThat("the clients write again").until(() -> load.acknowledgedCount() > rows + 20);
            load.stop();

            assertThat(load.errors()).isEmpty();
            assertThat(load.audit(target)).isEqualTo(new ProxiedLoad.Audit(0, 0));
            assertThat(fixture.awaitRecovery().result().orElseThrow().errors()).isEmpty();
        }
        awaitRoute(fixture, target);
    }

    /** The proxy itself reports the right route. */
    private static void reportAWriterAddressThatLeadsToAReplica(FailoverFixture fixture, SandboxHaProxy haproxy)
            throws IOException {
        Map<String, Object> miswired = new HashMap<>(haproxy.definition());
        miswired.put("writerAddress", haproxy.readerAddress().toString());
        fixture.node().editConfiguration(Map.of("Proxies", Map.of("lb", miswired)));
        fixture.node().reload();

        awaitThat("the proxy is misrouted")
                .until(() -> fixture.node().readModel().proxies().ofCluster("shop").stream()
                        .anyMatch(status -> status.condition() == ProxyStatus.Condition.MISROUTED));

        fixture.node().editConfiguration(Map.of("Proxies", Map.of("lb", haproxy.definition())));
        fixture.node().reload();
    }

    /** Leaves the proxy as a node does that dies during a takeover. */
    private static void releaseAfterARestartOfTheNode(
            FailoverFixture fixture, SandboxHaProxy haproxy, SandboxServer primary) throws IOException, SQLException {
        fixture.node().restart(Map.of("ObserveOnly", true));
        String variable = HexFormat.of().formatHex("shop_primary".getBytes(StandardCharsets.UTF_8));
        haproxy.command("experimental-mode on; set var proc.quorate_hold_" + variable + " date(3600)");
        assertThat(haproxy.command("show quorate shop_primary")).startsWith("held=true");

        fixture.node().restart(Map.of("ObserveOnly", false));

        ProxiedLoad.connect(haproxy.writerAddress()).close();
        awaitRoute(fixture, primary);
    }

    /** A hung server closes no connection itself. */
    private static void failOverFromAHungPrimary(FailoverFixture fixture, SandboxHaProxy haproxy, SandboxServer primary)
            throws SQLException {
        try (Connection oldConnection = ProxiedLoad.connect(haproxy.writerAddress())) {
            primary.pause();
            fixture.operator().command("force-master-failover/shop");
            RecoveryRecord failover = fixture.awaitRecovery(2);
            List<InstanceKey> successor = List.of(failover.successor().orElseThrow());
            awaitThat("the proxy follows")
                    .until(() -> states(fixture).stream()
                            .anyMatch(state -> state.writers().equals(successor)));
            primary.resume();

            assertThat(oldConnection.isValid(10)).isFalse();
            assertThat(fixture.steps(failover)).anyMatch(step -> step.startsWith("proxy lb "));
            try (ProxiedLoad load = ProxiedLoad.connectingPerTransaction(haproxy.writerAddress(), 1)) {
                awaitThat("the client writes").until(() -> load.acknowledgedCount() > 0);
                assertThat(load.errors()).isEmpty();
            }
        }
    }

    private static void awaitRoute(FailoverFixture fixture, SandboxServer primary) {
        ProxyState expected = new ProxyState(
                List.of(primary.key()),
                fixture.servers().servers().stream()
                        .filter(server -> !server.equals(primary))
                        .map(SandboxServer::key)
                        .toList(),
                false);
        awaitThat("the proxy has the route")
                .untilAsserted(() -> assertThat(states(fixture)).containsExactly(expected));
    }

    private static List<ProxyState> states(FailoverFixture fixture) {
        return fixture.node().readModel().proxies().ofCluster("shop").stream()
                .filter(status -> status.condition() == ProxyStatus.Condition.OK)
                .flatMap(status -> status.state().stream())
                .toList();
    }

    private static List<String> findings(FailoverFixture fixture) {
        return fixture.operator().read("v2/findings").findValuesAsText("code");
    }
}
