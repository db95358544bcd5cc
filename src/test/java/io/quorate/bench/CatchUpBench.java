package io.quorate.bench;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.Network;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.app.cluster.RaftStats;
import io.quorate.bench.KeyValueLoad.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Measures how long a node that missed many log entries takes from process start until it has applied them all.
 *
 * <p>Arguments: number of missed entries (default 100000).
 */
public final class CatchUpBench {

    private static final int CLIENTS = 64;

    private CatchUpBench() {}

    public static void main(String[] args)
            throws IOException, ExecutionException, InterruptedException, TimeoutException {
        int entries = args.length > 0 ? Integer.parseInt(args[0]) : 100_000;
        Report.begin("Catch-up of a node that missed " + entries + " log entries, 3 nodes on loopback");
        try (Network network = new LoopbackNetwork(3);
                QuorateCluster raftCluster =
                        QuorateCluster.of(network, KeyValueBench.nodeOptions()).start()) {
            ClusterNode leader = raftCluster.leader();
            ClusterNode laggingNode = raftCluster.anyFollower();
            laggingNode.terminate();
            long initialCommitIndex = raftStat(leader, "commit_index");
            while (raftStat(leader, "commit_index") < initialCommitIndex + entries) {
                KeyValueLoad.run(
                        Kind.WRITE, CLIENTS, Duration.ofSeconds(2), () -> new HraftdConnection(leader.httpAddress()));
            }
            long targetCommitIndex = raftStat(leader, "commit_index");
            Report.line("entries written while the node was down: %d", targetCommitIndex - initialCommitIndex);
            long startNanos = System.nanoTime();
            laggingNode.start();
            Waiting.until(
                    "the restarted node responds",
                    () -> laggingNode.get("/api/raft-state").isPresent());
            double firstResponseMillis = (System.nanoTime() - startNanos) / 1e6;
            Waiting.until(
                    "the restarted node has caught up",
                    () -> raftStat(laggingNode, "applied_index") >= targetCommitIndex);
            Report.line("first HTTP response after: %.0f ms", firstResponseMillis);
            Report.line("all entries applied after: %.0f ms", (System.nanoTime() - startNanos) / 1e6);
            Report.line(
                    "the restarted node's snapshot is at entry %s", RaftStats.stat(laggingNode, "last_snapshot_index"));
        }
        Report.line("load average after: %s", Machine.loadAverage());
    }

    /** Returns -1 while the node does not report the value. */
    private static long raftStat(ClusterNode node, String name) {
        String value = RaftStats.stat(node, name);
        return value.matches("\\d+") ? Long.parseLong(value) : -1;
    }
}
