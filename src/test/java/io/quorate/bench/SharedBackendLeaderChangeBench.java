package io.quorate.bench;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.app.cluster.SharedBackendNodes;
import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;

/**
 * Measures the time from SIGKILL of the leader until another node leads, with three nodes on one MySQL backend.
 *
 * <p>Argument: number of runs (default 20).
 */
public final class SharedBackendLeaderChangeBench {

    private SharedBackendLeaderChangeBench() {}

    public static void main(String[] args) throws IOException {
        double[] millis = new double[args.length > 0 ? Integer.parseInt(args[0]) : 20];
        Random random = new Random(1);
        Report.begin("Leader change, 3 nodes on one MySQL 8.0 backend, default lease");
        try (SandboxServer backend = SharedBackendNodes.startDurableBackend();
                QuorateCluster nodes =
                        SharedBackendNodes.configure(backend, new LoopbackNetwork(3), NodeOptions.fromClasspath())) {
            for (int i = 0; i < millis.length; i++) {
                SharedBackendNodes.start(nodes);
                // A node becomes ready at a lease renewal. The pause spreads the kills over the interval between
                // renewals.
                Waiting.pause(Duration.ofMillis(random.nextInt(500)));
                ClusterNode oldLeader = nodes.leader();
                long startNanos = System.nanoTime();
                oldLeader.kill();
                nodes.awaitLeaderAmong(nodes.others(oldLeader));
                millis[i] = (System.nanoTime() - startNanos) / 1e6;
                Report.line("kill %2d  new leader after %6.0f ms", i + 1, millis[i]);
            }
        }
        Report.line(
                "leader killed -> another node answers leader-check with 200: %s ms",
                new Series(millis).summary("%.0f"));
        Report.line("load average after: %s", Machine.loadAverage());
    }
}
