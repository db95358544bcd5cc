package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TopologyBuilder;
import io.quorate.model.Acknowledgers;
import io.quorate.model.RecoveryRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * An idle primary with two replicas, and helpers for failovers, takeovers and rejoins. The fields name each server's
 * initial role.
 */
final class ThreeServerFixture implements AutoCloseable {

    private static final Map<String, ?> SETTINGS =
            Map.of("InstancePollSeconds", 1, "ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");

    final FailoverFixture fixture;
    final SandboxServer originalPrimary;
    final SandboxServer replica1;
    final SandboxServer replica2;
    final NumberedRows rows;

    private ThreeServerFixture(FailoverFixture fixture) {
        this.fixture = fixture;
        this.originalPrimary = fixture.primary();
        this.replica1 = fixture.server("replica1");
        this.replica2 = fixture.server("replica2");
        this.rows = NumberedRows.create(fixture);
    }

    static ThreeServerFixture of(ServerDistribution distribution) {
        return of(distribution, builder -> builder);
    }

    static ThreeServerFixture of(ServerDistribution distribution, UnaryOperator<TopologyBuilder> customizer) {
        return new ThreeServerFixture(FailoverFixture.start(
                distribution, builder -> customizer.apply(builder).replicas(2), SETTINGS));
    }

    /** Quorate manages the semi-sync, and rejoins a former primary by itself. */
    static ThreeServerFixture withLosslessDurability(ServerDistribution distribution, String... options) {
        Map<String, Object> settings = new HashMap<>(SETTINGS);
        settings.putAll(Map.of("Durability", "lossless", "AutomaticRejoin", "attach"));
        ThreeServerFixture servers = new ThreeServerFixture(FailoverFixture.start(
                distribution, builder -> builder.with(options).replicas(2), settings));
        awaitThat("the guarantee is in force")
                .until(() -> Acknowledgers.of(servers.fixture.member(servers.originalPrimary))
                        .filter(Acknowledgers::isGuaranteed)
                        .isPresent());
        servers.fixture.awaitProbeRounds(3);
        return servers;
    }

    /** Starts the servers with lossless semi-sync enabled and with the given additional server options. */
    static ThreeServerFixture withLosslessSemiSync(ServerDistribution distribution, String... options) {
        ThreeServerFixture servers = of(
                distribution,
                builder -> builder.with(LosslessSemiSync.options(distribution)).with(options));
        LosslessSemiSync.setSourceEnabled(servers.originalPrimary, true);
        servers.rows.write(servers.originalPrimary, 1);
        servers.rows.awaitAllPresentOn(servers.replica1, servers.replica2);
        servers.fixture.awaitProbeRounds(2);
        return servers;
    }

    /** Kills the primary and returns the recovery that follows, whatever its result. */
    RecoveryRecord killAndAwaitRecovery(SandboxServer primary) {
        int previousCount = fixture.recoveries().size();
        if (previousCount > 0) {
            fixture.operator().read("ack-all-recoveries?comment=seen");
        }
        primary.kill();
        return awaitRecoveryAfter(previousCount);
    }

    RecoveryRecord awaitRecoveryAfter(int previousCount) {
        return fixture.awaitRecovery(previousCount + 1);
    }

    /** Kills the primary, asserts that the recovery succeeded and lost no rows, and returns the successor. */
    SandboxServer failOver(SandboxServer primary) {
        SandboxServer newPrimary =
                fixture.assertThatRecovery(killAndAwaitRecovery(primary)).promotedServer();
        rows.assertAllPresentOn(newPrimary);
        return newPrimary;
    }

    JsonNode requestTakeover(SandboxServer primary, SandboxServer target) {
        return fixture.operator()
                .read("graceful-master-takeover-auto/" + hostPortPath(primary) + "/" + hostPortPath(target));
    }

    void takeOver(SandboxServer primary, SandboxServer target) {
        assertCode(requestTakeover(primary, target), "OK");
        assertThat(fixture.writableServers()).containsExactly(target);
    }

    /** Starts a stopped server and sends the {@code rejoin} request once the node can reach the server. */
    JsonNode startAndRejoin(SandboxServer server) {
        server.start();
        awaitThat(server + " is reachable again")
                .until(() -> fixture.member(server).isLastCheckValid());
        fixture.awaitProbeRounds(2);
        return fixture.operator().read("rejoin/" + hostPortPath(server));
    }

    SandboxServer otherReplica(SandboxServer replica) {
        return replica.equals(replica1) ? replica2 : replica1;
    }

    JsonNode readiness(SandboxServer primary) {
        return fixture.operator()
                .read("v2/clusters/" + primary.key() + "/readiness")
                .path("summary");
    }

    /** Waits until the replica has all transactions of the source in its relay log. */
    static void awaitReceived(SandboxServer replica, SandboxServer source) {
        awaitThat(replica + " has received all transactions of its source")
                .until(() -> ServerInspector.of(replica)
                        .receivedGtids()
                        .contains(ServerInspector.of(source).executedGtids()));
    }

    /** Purges every binary log that holds a transaction. Retries, because a log cannot be purged while it is read. */
    static void purgeBinaryLogs(SandboxServer server) {
        server.execute("FLUSH LOCAL BINARY LOGS");
        String currentBinlog = server.queryColumn("SHOW MASTER STATUS", "File").orElseThrow();
        awaitThat("the binary logs of " + server + " are purged").until(() -> {
            server.execute("PURGE BINARY LOGS TO '" + currentBinlog + "'");
            return server.queryOne("SHOW BINARY LOGS").orElseThrow().equals(currentBinlog);
        });
    }

    static void assertCode(JsonNode response, String code) {
        assertThat(response.path("Code").asText())
                .as("%s", response.path("Message"))
                .isEqualTo(code);
    }

    static boolean isSuccessful(RecoveryRecord recovery) {
        return recovery.result().orElseThrow().isSuccessful();
    }

    static String hostPortPath(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }

    @Override
    public void close() {
        fixture.close();
    }
}
