package io.quorate.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * Runs a primary, three replicas and three Quorate nodes on this machine. Each node is a separate process on SQLite,
 * and is given one replica as its only discovery seed.
 */
public final class Demo {

    private static final int NODE_COUNT = 3;
    private static final int REPLICA_COUNT = 3;

    private final Console console;
    private final DemoNodes raftNodes = new DemoNodes(DemoNode.currentJavaCommand());

    public Demo(PrintWriter out) {
        this.console = new Console(out);
    }

    /**
     * The processes that the demo kills.
     *
     * @param primary whether to kill the MySQL primary; the demo then prints and verifies the recovery, and exits
     * @param leader whether to kill the Raft leader; if both are set, they are killed at the same time
     */
    public record KillTargets(boolean primary, boolean leader) {}

    /**
     * Runs the demo. If nothing is to be killed, it runs until interrupted.
     *
     * @param folder for the nodes' files; the caller deletes it
     * @param port the first node's HTTP port; 0 for the default port or, if that is in use, any free port
     * @throws DemoFailed if an expected result does not occur
     */
    public void run(Path folder, int port, KillTargets targets) throws IOException, InterruptedException {
        try (Sandbox sandbox = Sandbox.open(console::println);
                SandboxTopology servers = startServers(sandbox);
                DemoNodes nodes = raftNodes) {
            startNodes(nodes, folder, port, servers, Map.of());
            watch(servers, targets);
        }
    }

    /** Like {@link #run}, but restarts all servers with a job while a connection pool writes, and then exits. */
    public void runRollingRestart(Path folder, int port) throws IOException, InterruptedException {
        try (Sandbox sandbox = Sandbox.open(console::println);
                SandboxTopology servers = startServers(sandbox);
                RollingRestartDemo demo = new RollingRestartDemo(console, raftNodes, servers, folder);
                DemoNodes nodes = raftNodes) {
            startNodes(nodes, folder, port, servers, demo.settings());
            demo.run();
        }
    }

    private SandboxTopology startServers(Sandbox sandbox) {
        ServerDistribution distribution = sandbox.firstAvailable(ServerDistribution.withSemiSync());
        console.println("Starting a primary and " + REPLICA_COUNT + " replicas of " + distribution + " …");
        return DemoServers.start(sandbox, distribution, REPLICA_COUNT);
    }

    /**
     * Mutes the output, stops the nodes and waits until they have exited. Called from a shutdown hook, while
     * {@link #run} may still be running. The MySQL servers exit together with this process.
     */
    public void stop() {
        console.mute();
        raftNodes.close();
    }

    /** Returns once the nodes have discovered the servers and set up semi-sync. */
    private void startNodes(DemoNodes nodes, Path folder, int port, SandboxTopology servers, Map<String, ?> settings)
            throws IOException, InterruptedException {
        InstanceKey seed = servers.replicas().get(0).key();
        console.println("Starting " + NODE_COUNT + " nodes …");
        nodes.start(DemoConfiguration.write(folder, NODE_COUNT, seed, port, settings));
        DemoNode leader = raftNodes.awaitLeader();
        for (DemoNode node : raftNodes.nodes()) {
            console.println("  " + node.name() + ": " + node.baseUrl() + " (process " + node.pid() + ")"
                    + (node == leader ? ", leader" : ""));
        }
        console.println("Discovery starts from one server: " + seed);
        JsonNode cluster = DemoNodes.await("the topology was not discovered", this::topologyDiscoveredByAllNodes);
        console.println("Discovered topology:\n");
        console.println(DemoTree.of(cluster));
        console.println("Quorate has set up lossless semi-sync. Each commit waits for "
                + DemoServers.awaitLossless(raftNodes, servers.primary()) + ".\n");
    }

    private void watch(SandboxTopology servers, KillTargets targets) throws InterruptedException {
        if (targets.primary() || targets.leader()) {
            new DemoFailover(console, raftNodes, servers).run(targets);
            return;
        }
        console.println("Kill the primary to see a failover:  kill -9 "
                + servers.primary().pid());
        console.println("Optionally kill the Raft leader too:  kill -9 "
                + raftNodes.awaitLeader().pid());
        console.println("A killed server restarts after " + DemoRestarts.DELAY.toSeconds()
                + " s, and Quorate makes it a replica.");
        console.println("Ctrl-C stops all processes and deletes their data.");
        DemoTimeline timeline = new DemoTimeline(console, Instant.now());
        DemoRestarts restarts = new DemoRestarts(console, servers);
        DemoNodes.repeatForever(() -> {
            raftNodes.fleet().ifPresent(timeline::print);
            restarts.restartStoppedServers(Instant.now());
        });
    }

    /**
     * The topology, once every live node has discovered it. All nodes must know it, because any of them may have to run
     * the failover.
     */
    private Optional<JsonNode> topologyDiscoveredByAllNodes() throws InterruptedException {
        Optional<JsonNode> cluster = Optional.empty();
        for (DemoNode node : raftNodes.nodes()) {
            if (node.isAlive()) {
                cluster = findHealthyCluster(node.get("api/v2/fleet"));
                if (cluster.isEmpty()) {
                    return cluster;
                }
            }
        }
        return cluster;
    }

    /** The cluster, once all its members are discovered and every replica is replicating. */
    private static Optional<JsonNode> findHealthyCluster(Optional<JsonNode> fleet) {
        return fleet.stream()
                .flatMap(fleetJson ->
                        StreamSupport.stream(fleetJson.path("clusters").spliterator(), false))
                .filter(cluster -> cluster.path("members").size() == REPLICA_COUNT + 1)
                .filter(cluster -> DemoTree.countReplicating(cluster) == REPLICA_COUNT)
                .findFirst();
    }
}
