package io.quorate.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.DataCenterNetwork;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxHost;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three data centers with one MySQL server and one node each. The cluster's alias is {@code shop}. */
public final class DataCenters implements AutoCloseable {
    private static final int DATA_CENTER_COUNT = 3;

    /** The writers continue for this long after the promotion, to reveal an old primary that was not fenced. */
    private static final Duration WRITE_AFTER_PROMOTION = Duration.ofSeconds(1);

    private final DataCenterNetwork network = new DataCenterNetwork(DATA_CENTER_COUNT);
    private final DemoNodes nodes;
    private final List<SandboxServer> servers = new ArrayList<>();

    /**
     * What the writing clients observed during an isolation. Durations count from {@code startedAt}.
     *
     * @param successorDataCenter the data center whose server was promoted, counted from 0
     * @param lastWriteOnOldPrimary when the old, isolated primary last acknowledged a write
     * @param firstWriteOnNewPrimary when the client sent the first row that the new primary acknowledged
     */
    public record Isolation(
            Instant startedAt,
            int successorDataCenter,
            Duration lastWriteOnOldPrimary,
            Duration firstWriteOnNewPrimary) {
        /**
         * The time between the old primary's last write and the new primary's first. Negative if both accepted writes
         * at the same time.
         */
        public Duration writeGap() {
            return firstWriteOnNewPrimary.minus(lastWriteOnOldPrimary);
        }
    }

    /** @param javaCommand the command that runs a node: a JVM with its options and class path */
    public DataCenters(List<String> javaCommand) {
        this.nodes = new DemoNodes(javaCommand);
    }

    /** Starts the servers, with the primary in data center 0, and the nodes. */
    public void start(Sandbox sandbox, ServerDistribution distribution, Path folder, Map<String, ?> settings)
            throws IOException, InterruptedException {
        for (SandboxHost host : network.hosts()) {
            servers.add(sandbox.start(
                    ServerSpec.of(distribution)
                            .with(
                                    "bind-address=" + host.address(),
                                    "report-host=" + host.address(),
                                    "server-id=" + (servers.size() + 1),
                                    "skip-name-resolve",
                                    "read-only=ON"),
                    host));
        }
        SandboxServer primary = servers.get(0);
        primary.execute(
                "SET GLOBAL read_only = OFF",
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (id CHAR(36) PRIMARY KEY)",
                "CREATE USER app",
                "GRANT INSERT ON shop.* TO app");
        servers.stream()
                .skip(1)
                .forEach(replica -> replica.replication().replicateFrom(primary, ChannelSpec.standard()));
        nodes.start(DemoConfiguration.writeForDataCenters(folder, network.hosts(), primary.key(), settings));
        nodes.awaitLeader();
        awaitHealthy(0);
    }

    public DataCenterNetwork network() {
        return network;
    }

    public List<SandboxServer> servers() {
        return List.copyOf(servers);
    }

    /** Sends a GET for a path below {@code /api/} to one data center's node; empty unless the status is 200. */
    public Optional<JsonNode> get(int dataCenter, String path) throws InterruptedException {
        return nodes.nodes().get(dataCenter).get("api/" + path);
    }

    public void killNode(int dataCenter) {
        nodes.nodes().get(dataCenter).kill();
    }

    /** The end of each node's log. */
    public String logs() {
        return nodes.nodes().stream()
                .map(node -> node.name() + ":\n" + node.logTail())
                .collect(Collectors.joining("\n"));
    }

    /** Waits until every node has quorum and sees the primary in the given data center, with both replicas. */
    public void awaitHealthy(int primaryDataCenter) throws InterruptedException {
        for (DemoNode node : nodes.nodes()) {
            for (int dataCenter = 0; dataCenter < DATA_CENTER_COUNT; dataCenter++) {
                InstanceKey key = servers.get(dataCenter).key();
                String serverPath = "shop/" + key.host() + "/" + key.port();
                String checkPath = dataCenter == primaryDataCenter
                        ? "primary-check/" + serverPath
                        : "replica-check/" + serverPath + "/10";
                DemoNodes.await(
                        node.name() + " did not pass " + checkPath,
                        () -> node.get("api/" + checkPath)
                                .filter(answer -> answer.path("hasQuorum").asBoolean()));
            }
        }
    }

    /**
     * Starts a writing client in every data center, isolates the primary's data center, and waits until another server
     * accepts writes.
     */
    public Isolation isolate(int primaryDataCenter) throws InterruptedException {
        List<DemoWriter> writers =
                servers.stream().map(server -> new DemoWriter(server.key())).toList();
        try {
            DemoNodes.await("the primary accepted no write", writers.get(primaryDataCenter)::firstAcceptedWriteTime);
            Instant startedAt = Instant.now();
            network.isolate(primaryDataCenter);
            int successorDataCenter = DemoNodes.await(
                    "no replica was promoted",
                    () -> IntStream.range(0, DATA_CENTER_COUNT)
                            .filter(dataCenter -> dataCenter != primaryDataCenter
                                    && writers.get(dataCenter)
                                            .firstAcceptedWriteTime()
                                            .isPresent())
                            .boxed()
                            .findFirst());
            Thread.sleep(WRITE_AFTER_PROMOTION.toMillis());
            return new Isolation(
                    startedAt,
                    successorDataCenter,
                    Duration.between(startedAt, writers.get(primaryDataCenter).lastAcknowledgedWriteTime()),
                    Duration.between(
                            startedAt,
                            writers.get(successorDataCenter)
                                    .firstAcceptedWriteTime()
                                    .orElseThrow()));
        } finally {
            writers.forEach(DemoWriter::close);
        }
    }

    /** Reconnects the isolated data center, and waits until the node in it lists the old primary as fenced. */
    public void healAfterFailover(int isolatedDataCenter) throws InterruptedException {
        network.heal();
        DemoNodes.await(
                "the old primary was not listed as fenced",
                () -> get(isolatedDataCenter, "v2/fences")
                        .filter(fences -> fences.findValuesAsText("instance")
                                .contains(servers.get(isolatedDataCenter).key().toString())));
    }

    /** Stops the nodes and the network. The sandbox stops the servers. */
    @Override
    public void close() {
        nodes.close();
        network.close();
    }
}
