package io.quorate.bench;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.NamespaceNetwork;
import io.quorate.app.cluster.Network;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.QuorateCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the memory of Raft nodes that hold many keys, and the traffic between idle nodes.
 *
 * <p>Arguments: keys (default 100000), idle seconds (default 30).
 */
public final class RaftCostBench {

    private static final int BATCH_SIZE = 200;
    private static final String VALUE = "v".repeat(256);
    private static final Duration SETTLE_TIME = Duration.ofSeconds(10);

    private RaftCostBench() {}

    public static void main(String[] args) throws IOException {
        int keys = args.length > 0 ? Integer.parseInt(args[0]) : 100_000;
        int seconds = args.length > 1 ? Integer.parseInt(args[1]) : 30;
        Report.begin("Cost of a Raft cluster of 3 nodes");
        measureMemory(keys, KeyValueBench.nodeOptions());
        measureIdleTraffic(seconds, KeyValueBench.nodeOptions());
        Report.line("load average after: %s", Machine.loadAverage());
    }

    private static void measureMemory(int keys, NodeOptions options) throws IOException {
        try (Network network = new LoopbackNetwork(3);
                QuorateCluster raftCluster = QuorateCluster.of(network, options).start()) {
            Waiting.pause(SETTLE_TIME);
            raftCluster
                    .nodes()
                    .forEach(node ->
                            Report.line("node %d, no keys: %.0f MB resident", node.number(), residentMegabytes(node)));
            ClusterNode leader = raftCluster.leader();
            try (HraftdConnection connection = new HraftdConnection(leader.httpAddress())) {
                for (int firstKey = 0; firstKey < keys; firstKey += BATCH_SIZE) {
                    connection.putAll(IntStream.range(firstKey, Math.min(keys, firstKey + BATCH_SIZE))
                            .mapToObj(i -> "\"key-" + i + "\":\"" + VALUE + "\"")
                            .collect(Collectors.joining(",", "{", "}")));
                }
            }
            Waiting.pause(SETTLE_TIME);
            for (ClusterNode node : raftCluster.nodes()) {
                Report.line(
                        "node %d, %d keys of 256 bytes%s: %.0f MB resident",
                        node.number(), keys, node.equals(leader) ? " (leader)" : "", residentMegabytes(node));
            }
        }
    }

    private static double residentMegabytes(ClusterNode node) {
        return Machine.readProcField("/proc/" + node.process().pid() + "/status", "VmRSS") / 1024.0;
    }

    private static void measureIdleTraffic(int seconds, NodeOptions options) {
        Optional<String> unavailableReason = NamespaceNetwork.unavailabilityReason();
        if (unavailableReason.isPresent()) {
            Report.line("idle traffic not measured: %s", unavailableReason.get());
            return;
        }
        try (NamespaceNetwork network = NamespaceNetwork.open(3);
                QuorateCluster raftCluster = QuorateCluster.of(network, options).start()) {
            Waiting.pause(SETTLE_TIME);
            ClusterNode leader = raftCluster.leader();
            long[] bytesBefore = trafficBytesPerNode(network);
            long startNanos = System.nanoTime();
            Waiting.pause(Duration.ofSeconds(seconds));
            long[] bytesAfter = trafficBytesPerNode(network);
            double elapsedSeconds = (System.nanoTime() - startNanos) / 1e9;
            for (int i = 0; i < bytesBefore.length; i++) {
                Report.line(
                        "node %d%s, idle: %.0f bytes/s in and out, Ethernet headers and acknowledgements included",
                        i, i == leader.number() ? " (leader)" : "", (bytesAfter[i] - bytesBefore[i]) / elapsedSeconds);
            }
        }
    }

    private static long[] trafficBytesPerNode(NamespaceNetwork network) {
        return IntStream.range(0, network.nodeHosts().size())
                .mapToLong(network::peerBytes)
                .toArray();
    }
}
