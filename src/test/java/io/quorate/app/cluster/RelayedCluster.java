package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.ConcurrentWriters;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.demo.sandbox.HeldRequest;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Acknowledgers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three node processes with the recommended settings, three servers behind relays, and clients that write. */
final class RelayedCluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    final QuorateCluster nodes;
    final List<SandboxServer> servers;
    private final MonitoredCluster cluster;
    private final ConcurrentWriters writers;

    RelayedCluster(ServerDistribution version, NodeOptions options) throws IOException {
        cluster = new MonitoredCluster(
                TestServers.topology(version)
                        .behindStallableLinks()
                        .with(
                                "read-only=ON",
                                "relay-log-recovery=OFF",
                                "sync-binlog=1",
                                "innodb-flush-log-at-trx-commit=1")
                        .primary(spec -> spec.with("read-only=OFF")),
                "quorate-recommended.conf.json",
                options.with("ReplicationUser", "\"repl\"")
                        .with("ReplicationPassword", "\"repl\"")
                        .with("RecoveryPeriodBlockSeconds", "1")
                        .with("RaftEnabled", "true"));
        nodes = cluster.raftCluster();
        servers = cluster.servers().servers();
        nodes.nodes().forEach(node -> node.configFile().set("MySQLTopologyUser", "\"quorate\""));
        cluster.servers().primary().execute("GRANT INSERT ON mysql.plugin TO quorate@'%'");
        writers = new ConcurrentWriters(cluster.servers().primary());
    }

    void hold(HeldRequest request) {
        servers.forEach(server -> server.link().orElseThrow().hold(request));
    }

    /** A commit in progress would keep the server from rejoining. */
    void killPrimary(SandboxServer primary) {
        primary.execute("SET GLOBAL read_only = 1");
        primary.kill();
    }

    /** Kills the primary while it has commits that no replica has received, and no client has seen succeed. */
    void killPrimaryInCommit(SandboxServer primary) {
        StallableLink link = primary.link().orElseThrow();
        link.stallOnly("repl");
        await(
                "a commit waits",
                () -> primary.queryOne(
                                "SELECT 1 FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'")
                        .isPresent());
        primary.kill();
        link.cut();
        link.restore();
    }

    /** Runs an orchestrator command on the leader, which may die before it answers. */
    CompletableFuture<Void> request(String command, SandboxServer... arguments) {
        String path = "/api/" + command
                + Stream.of(arguments)
                        .map(server ->
                                "/" + server.key().host() + "/" + server.key().port())
                        .collect(Collectors.joining());
        ClusterNode leader = nodes.leader();
        return CompletableFuture.runAsync(() -> leader.get(path));
    }

    /** The number of the last recovery; -1 while one runs, or there is no leader. */
    long lastRecovery() {
        JsonNode recoveries = nodes.currentLeader()
                .map(leader -> cluster.get(leader.number(), "fleet").path("recoveries"))
                .orElse(null);
        if (recoveries == null || !recoveries.isArray()) {
            return -1;
        }
        long last = 0;
        for (JsonNode recovery : recoveries) {
            if (!recovery.hasNonNull("endedAt")) {
                return -1;
            }
            last = Math.max(last, recovery.path("id").asLong());
        }
        return last;
    }

    /** Fails as soon as two running servers are writable. */
    Optional<SandboxServer> writableServer() {
        List<SandboxServer> writable =
                servers.stream().filter(RelayedCluster::isWritable).toList();
        // A second reading rules out a switch between the first two.
        assertThat(writable.stream().filter(RelayedCluster::isWritable)).hasSizeLessThan(2);
        return writable.stream().findFirst();
    }

    private static boolean isWritable(SandboxServer server) {
        return server.isRunning()
                && server.queryOne("SELECT @@global.read_only + 0")
                        .orElseThrow()
                        .equals("0");
    }

    void await(String description, BooleanSupplier condition) {
        nodes.await(description, TIMEOUT, () -> {
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            return condition.getAsBoolean();
        });
    }

    /** Waits until a server takes writes, and checks that it has every acknowledged row. */
    SandboxServer awaitWrites() {
        await(
                "a server is writable, and no recovery runs",
                () -> writableServer().isPresent()
                        && lastRecovery() >= 0
                        && writableServer().isPresent());
        SandboxServer primary = writableServer().orElseThrow();
        writers.close();
        writers.assertAcknowledgedRowsAreOn(primary);
        long rows = writers.acknowledgedRows();
        writers.connectTo(primary);
        await("the clients commit", () -> writers.acknowledgedRows() > rows + 8);
        return primary;
    }

    /** Waits until the other servers acknowledge the primary's commits, and every node could fail it over. */
    void awaitWhole(SandboxServer primary) {
        nodes.awaitHealthy();
        cluster.awaitReady(primary);
        await(
                "the cluster is lossless",
                () -> tag(primary, Acknowledgers.TAG)
                                .flatMap(text -> TestTags.parse(Acknowledgers.class, text))
                                .filter(record -> record.isGuaranteed()
                                        && record.servers().size() == 2)
                                .isPresent()
                        && servers.stream()
                                .allMatch(server ->
                                        Long.parseLong(server.queryColumn("SHOW GLOBAL STATUS LIKE 'Uptime'", "Value")
                                                        .orElseThrow())
                                                > 9));
        assertThat(writableServer()).contains(primary);
    }

    void stopWriters() {
        writers.close();
    }

    Optional<String> tag(SandboxServer server, String name) {
        return Optional.ofNullable(cluster.get(nodes.leader().number(), "instances/" + server.key())
                        .findValue(name))
                .map(JsonNode::asText);
    }

    @Override
    public void close() {
        writers.close();
        cluster.close();
    }
}
