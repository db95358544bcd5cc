package io.quorate.app;

import static io.quorate.app.FailoverFixture.waiting;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.RecoveryRecord;
import io.quorate.sandbox.LosslessSemiSync;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TopologyBuilder;
import java.util.Map;
import java.util.function.UnaryOperator;

/** An idle primary with two replicas, and helpers for failovers, takeovers and rejoins. The fields name each server's initial role. */
final class ThreeServers implements AutoCloseable {

    private static final Map<String, ?> SETTINGS =
            Map.of("InstancePollSeconds", 1, "ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");

    final FailoverFixture fixture;
    final SandboxServer a;
    final SandboxServer b;
    final SandboxServer c;
    final NumberedRows rows;

    private ThreeServers(FailoverFixture fixture) {
        this.fixture = fixture;
        this.a = fixture.primary();
        this.b = fixture.server("replica1");
        this.c = fixture.server("replica2");
        this.rows = NumberedRows.create(fixture);
    }

    static ThreeServers of(ServerDistribution distribution) {
        return of(distribution, builder -> builder);
    }

    static ThreeServers of(ServerDistribution distribution, UnaryOperator<TopologyBuilder> customizer) {
        return new ThreeServers(FailoverFixture.start(
                distribution, builder -> customizer.apply(builder).replicas(2), SETTINGS));
    }

    /** With lossless semi-sync, and these further options on every server. */
    static ThreeServers lossless(ServerDistribution distribution, String... options) {
        ThreeServers servers = of(
                distribution,
                builder -> builder.with(LosslessSemiSync.options(distribution)).with(options));
        LosslessSemiSync.setSourceEnabled(servers.a, true);
        servers.rows.write(servers.a, 1);
        servers.rows.awaitOn(servers.b, servers.c);
        servers.fixture.awaitProbeRounds(2);
        return servers;
    }

    /** Kills the primary and returns the recovery that follows, whatever its result. */
    RecoveryRecord kill(SandboxServer primary) {
        int earlier = fixture.recoveries().size();
        if (earlier > 0) {
            fixture.operator().read("ack-all-recoveries?comment=seen");
        }
        primary.kill();
        return awaitRecoveryAfter(earlier);
    }

    RecoveryRecord awaitRecoveryAfter(int earlier) {
        return fixture.awaitRecovery(earlier + 1);
    }

    /** Kills the primary, and returns its successor after checking that the recovery succeeded with all rows. */
    SandboxServer failOver(SandboxServer primary) {
        SandboxServer promoted = fixture.assertThatRecovery(kill(primary)).promoted();
        rows.assertOn(promoted);
        return promoted;
    }

    JsonNode requestTakeover(SandboxServer primary, SandboxServer target) {
        return fixture.operator().read("graceful-master-takeover-auto/" + path(primary) + "/" + path(target));
    }

    void takeOver(SandboxServer primary, SandboxServer target) {
        assertCode(requestTakeover(primary, target), "OK");
        assertThat(fixture.writable()).containsExactly(target);
    }

    /** Starts a server that is down, and asks for its rejoin once the node sees it. */
    JsonNode startAndRejoin(SandboxServer server) {
        server.start();
        waiting(server + " is reachable again").until(() -> fixture.member(server).isLastCheckValid());
        fixture.awaitProbeRounds(2);
        return fixture.operator().read("rejoin/" + path(server));
    }

    SandboxServer otherReplica(SandboxServer replica) {
        return replica == b ? c : b;
    }

    JsonNode readiness(SandboxServer primary) {
        return fixture.operator()
                .read("v2/clusters/" + primary.key() + "/readiness")
                .path("summary");
    }

    /** Waits until the replica has all transactions of the source in its relay log. */
    static void awaitReceived(SandboxServer replica, SandboxServer source) {
        waiting(replica + " has received everything")
                .until(() -> ServerInspector.of(replica)
                        .received()
                        .contains(ServerInspector.of(source).executed()));
    }

    /** Deletes every binary log that holds a transaction. A log is kept for as long as a replica reads it. */
    static void purgeBinaryLogs(SandboxServer server) {
        server.execute("FLUSH LOCAL BINARY LOGS");
        String current = server.queryColumn("SHOW MASTER STATUS", "File").orElseThrow();
        waiting("the binary logs of " + server + " are purged").until(() -> {
            server.execute("PURGE BINARY LOGS TO '" + current + "'");
            return server.queryOne("SHOW BINARY LOGS").orElseThrow().equals(current);
        });
    }

    static void assertCode(JsonNode answer, String code) {
        assertThat(answer.path("Code").asText())
                .as("%s", answer.path("Message"))
                .isEqualTo(code);
    }

    static boolean isSuccessful(RecoveryRecord recovery) {
        return recovery.result().orElseThrow().isSuccessful();
    }

    static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }

    @Override
    public void close() {
        fixture.close();
    }
}
