package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerPool;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.demo.sandbox.TopologyBuilder;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Real servers with a write load on their primary and a node that has discovered them, for testing topology operations.
 * Assertions read the topology from the servers themselves.
 */
final class RelocationFixture implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ServerPool.Lease lease;
    private final SandboxTopology servers;
    private final LocalNode node;
    private final WriteLoad load;

    private RelocationFixture(ServerPool.Lease lease, Map<String, ?> overrides) {
        this.lease = lease;
        this.servers = lease.servers();
        Map<String, Object> settings = new HashMap<>(settings(servers));
        settings.putAll(overrides);
        this.load = WriteLoad.on(servers.primary());
        this.node = LocalNode.withSeeds(List.of(servers.replicas().get(0).key()), settings);
    }

    /** Disables automatic failover. Adds a credentials query on MariaDB, which does not expose replica credentials. */
    private static Map<String, ?> settings(SandboxTopology servers) {
        return servers.primary().distribution().isMariaDb()
                ? Map.of(
                        "RecoverMasterClusterFilters",
                        List.of(),
                        "ReplicationCredentialsQuery",
                        "SELECT 'repl', 'repl', '', '', ''")
                : Map.of("RecoverMasterClusterFilters", List.of());
    }

    static RelocationFixture start(ServerDistribution distribution, UnaryOperator<TopologyBuilder> configureTopology) {
        return startNode(TestServers.lease(configureTopology.apply(TestServers.topology(distribution))), Map.of());
    }

    /** Starts a topology that replicates by file and position. */
    static RelocationFixture startWithoutGtid(
            ServerDistribution distribution, UnaryOperator<TopologyBuilder> configureTopology) {
        return startWithoutGtid(distribution, Map.of(), configureTopology);
    }

    /** Starts a topology that replicates by file and position, and a node with these additional settings. */
    static RelocationFixture startWithoutGtid(
            ServerDistribution distribution,
            Map<String, ?> overrides,
            UnaryOperator<TopologyBuilder> configureTopology) {
        ServerPool.Lease lease = TestServers.lease(configureTopology.apply(TestServers.topology(distribution)));
        FilePositionReplication.convert(lease.servers());
        return startNode(lease, overrides);
    }

    private static RelocationFixture startNode(ServerPool.Lease lease, Map<String, ?> overrides) {
        RelocationFixture fixture = new RelocationFixture(lease, overrides);
        try {
            fixture.awaitDiscovery();
            return fixture;
        } catch (RuntimeException e) {
            fixture.close();
            throw e;
        }
    }

    private void awaitDiscovery() {
        await("all servers are found")
                .atMost(TIMEOUT)
                .until(() -> node.readModel()
                        .view()
                        .clusterOf(servers.primary().key())
                        .map(cluster -> cluster.size() == servers.servers().size()
                                && cluster.topology().members().stream().allMatch(Member::isLastCheckValid))
                        .orElse(false));
    }

    SandboxServer server(String name) {
        return servers.server(name);
    }

    LocalNode node() {
        return node;
    }

    SandboxTopology servers() {
        return servers;
    }

    // ---- requests

    /** Replaces each {@code %s} with the {@code host/port} of the named server. */
    private String path(String pattern, String... names) {
        Object[] parts = new Object[names.length];
        for (int i = 0; i < names.length; i++) {
            InstanceKey key = server(names[i]).key();
            parts[i] = key.host() + "/" + key.port();
        }
        return pattern.formatted(parts);
    }

    /** Sends a request that must succeed. */
    JsonNode command(String pattern, String... names) {
        return node.operator().command(path(pattern, names));
    }

    /** Sends a request that must be refused, and returns the error message. */
    String expectRefusal(String pattern, String... names) {
        JsonNode response = node.operator().read(path(pattern, names));
        assertThat(response.path("Code").asText()).as("%s", response).isEqualTo("ERROR");
        return response.path("Message").asText();
    }

    JsonNode request(String pattern, String... names) {
        return node.operator().read(path(pattern, names));
    }

    /** Each request is a list of a path pattern followed by its server names. */
    List<JsonNode> requestConcurrently(List<List<String>> requests) {
        List<CompletableFuture<JsonNode>> responses = requests.stream()
                .map(patternAndNames -> CompletableFuture.supplyAsync(() -> request(
                        patternAndNames.get(0),
                        patternAndNames.subList(1, patternAndNames.size()).toArray(String[]::new))))
                .toList();
        return responses.stream().map(CompletableFuture::join).toList();
    }

    // ---- assertions

    /** The name of this server's source; empty if the server is not a replica. */
    String sourceOf(String name) {
        Optional<InstanceKey> source = server(name).replication().source();
        return source.map(this::nameOf).orElse("");
    }

    private String nameOf(InstanceKey key) {
        Map<InstanceKey, String> names = new HashMap<>();
        List.of("primary", "replica1", "replica2", "replica3", "replica4", "replica5", "replica6", "replica7", "low")
                .forEach(name -> find(name).ifPresent(server -> names.put(server.key(), name)));
        return names.getOrDefault(key, key.toString());
    }

    private Optional<SandboxServer> find(String name) {
        try {
            return Optional.of(servers.server(name));
        } catch (SandboxException e) {
            return Optional.empty();
        }
    }

    /** Asserts that all replicas replicate and receive the load's new rows, and that no server is in maintenance. */
    void assertConsistent() {
        long lastRow = load.awaitMoreRows(20);
        servers.replicas()
                .forEach(replica -> await(replica + " has row " + lastRow)
                        .atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(replica.queryOne(
                                        "SELECT COUNT(*) FROM " + WriteLoad.TABLE + " WHERE id <= " + lastRow))
                                .as("rows of %s", replica)
                                .contains(Long.toString(lastRow))));
        servers.replicas()
                .forEach(replica -> assertThat(replica.replication().isRunning())
                        .as("%s replicates", replica)
                        .isTrue());
        assertThat(node.operator().read("maintenance")).isEmpty();
    }

    /** Stops the load and asserts that the table has the same checksum on all servers. */
    void assertChecksumsMatch() {
        load.stop();
        long lastRow = load.lastAcknowledgedRow();
        servers.replicas()
                .forEach(replica -> await(replica + " has row " + lastRow)
                        .atMost(TIMEOUT)
                        .until(() -> replica.queryOne("SELECT MAX(id) FROM " + WriteLoad.TABLE)
                                .equals(Optional.of(Long.toString(lastRow)))));
        Optional<String> expected = checksum(servers.primary());
        servers.replicas()
                .forEach(replica ->
                        assertThat(checksum(replica)).as("%s", replica).isEqualTo(expected));
    }

    private static Optional<String> checksum(SandboxServer server) {
        return server.queryColumn("CHECKSUM TABLE " + WriteLoad.TABLE, "Checksum");
    }

    @Override
    public void close() {
        load.close();
        node.close();
        lease.close();
    }
}
