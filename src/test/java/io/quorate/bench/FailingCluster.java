package io.quorate.bench;

import io.quorate.app.WriteLoad;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.HeldRequest;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TopologyBuilder;
import io.quorate.model.InstanceKey;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A primary and three replicas, for repeated failovers. No writes are in flight when the primary fails, so the old
 * primary can always rejoin as a replica.
 */
final class FailingCluster implements AutoCloseable {

    static final int REPLICAS = 3;

    private final SandboxTopology servers;
    private final Random random = new Random(1);
    private SandboxServer primary;

    /**
     * The timings of one failover, measured from the signal (SIGKILL or SIGSTOP) sent to the primary.
     *
     * @param millisToWritable time until the new primary accepted a write
     * @param millisToReplicated time until all replicas had that row
     * @param cpuMillis CPU time that the nodes used during the failover
     */
    record Failover(Instant signalledAt, double millisToWritable, double millisToReplicated, double cpuMillis) {}

    FailingCluster(Sandbox sandbox, ServerDistribution distribution) {
        this(sandbox.topology(distribution));
    }

    FailingCluster(TopologyBuilder topology) {
        servers = topology.replicas(REPLICAS).start();
        primary = servers.primary();
        primary.execute(
                "GRANT INSERT ON mysql.plugin TO quorate@'%'",
                "CREATE DATABASE app",
                "CREATE TABLE " + WriteLoad.TABLE + " (id BIGINT PRIMARY KEY)",
                "CREATE USER " + FirstWriter.ACCOUNT + "@'%' IDENTIFIED BY '" + FirstWriter.ACCOUNT + "'",
                "GRANT SELECT, INSERT ON app.* TO " + FirstWriter.ACCOUNT + "@'%'");
    }

    /** The servers must be behind relays. */
    void hold(HeldRequest request) {
        servers.servers().forEach(server -> server.link().orElseThrow().hold(request));
    }

    SandboxServer primaryServer() {
        return primary;
    }

    InstanceKey primary() {
        return primary.key();
    }

    List<InstanceKey> keys() {
        return servers.servers().stream().map(SandboxServer::key).toList();
    }

    /** Sends the signal to the primary, times the failover, and makes the old primary a replica. */
    Failover failPrimary(Consumer<SandboxServer> sendSignal, FreshNodes nodes) throws SQLException, TimeoutException {
        SandboxServer failedPrimary = primary;
        List<SandboxServer> replicas = servers.servers().stream()
                .filter(server -> !server.equals(failedPrimary))
                .toList();
        failedPrimary.execute("DELETE FROM " + WriteLoad.TABLE);
        failedPrimary.execute(IntStream.range(0, 20)
                .mapToObj(id -> "INSERT INTO " + WriteLoad.TABLE + " VALUES (" + id + ")")
                .toArray(String[]::new));
        replicas.forEach(replica -> SandboxTopology.awaitCaughtUp(replica, failedPrimary, Waiting.TIMEOUT));
        Failover failover = timeFailover(sendSignal, replicas, nodes);
        nodes.awaitRecoveries();
        failedPrimary.kill();
        failedPrimary.start();
        Waiting.until("the old primary replicates", () -> tryRejoin(failedPrimary, primary));
        nodes.allowNextFailover(failedPrimary.key());
        nodes.awaitCluster(primary.key(), REPLICAS);
        return failover;
    }

    private Failover timeFailover(Consumer<SandboxServer> sendSignal, List<SandboxServer> replicas, FreshNodes nodes)
            throws SQLException, TimeoutException {
        try (FirstWriter writer = new FirstWriter(replicas)) {
            // The random part of the pause keeps the signal from being synchronized with the nodes' pings.
            Waiting.pause(Duration.ofMillis(1000 + random.nextInt(200)));
            double cpuMillisBefore = nodes.cpuMillis();
            Instant signalledAt = Instant.now();
            long startNanos = System.nanoTime();
            sendSignal.accept(primary);
            FirstWriter.Success success = writer.await(Waiting.TIMEOUT);
            primary = success.newPrimary();
            return new Failover(
                    signalledAt,
                    (success.writtenAt() - startNanos) / 1e6,
                    (success.replicatedAt() - startNanos) / 1e6,
                    nodes.cpuMillis() - cpuMillisBefore);
        }
    }

    /** Makes the server a replica of the source. Returns false if that failed and the caller must retry. */
    static boolean tryRejoin(SandboxServer server, SandboxServer source) {
        try {
            server.execute("SET GLOBAL read_only = ON");
            // Fencing may have killed an earlier attempt just as it began to change the source.
            server.replication().reset();
            server.replication().replicateFrom(source, ChannelSpec.standard());
            SandboxTopology.awaitCaughtUp(server, source, Waiting.TIMEOUT);
            return true;
        } catch (SandboxException e) {
            String reason = String.valueOf(e.getMessage());
            // Fencing the old primary disconnects its clients, so a broken connection is expected.
            if (!reason.contains("Communications link failure")) {
                Report.line("rejoin failed: %s", reason);
            }
            if (reason.contains("failed to initialize properly")) {
                // Error 1794: fencing killed the reset just as it began.
                server.kill();
                server.start();
            }
            return false;
        }
    }

    @Override
    public void close() {
        servers.close();
    }
}
