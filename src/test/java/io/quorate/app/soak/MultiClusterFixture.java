package io.quorate.app.soak;

import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Many MySQL clusters, each with a primary and a replica, monitored by one Raft cluster. Their primaries are killed one
 * at a time or together.
 */
public final class MultiClusterFixture implements AutoCloseable {

    /** Long enough that the applications together leave most of the CPU to the nodes. */
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(25);

    private final List<Cluster> clusters = new ArrayList<>();
    private final SoakNodes nodes;

    private record Cluster(SandboxTopology servers, Application application) {

        SandboxServer replica() {
            return servers.replicas().get(0);
        }

        void close() {
            application.close();
            servers.close();
        }
    }

    /** Starts this many clusters, and returns when every node sees all of them as healthy. */
    public MultiClusterFixture(Sandbox sandbox, ServerDistribution distribution, int count) {
        for (int i = 0; i < count; i++) {
            SandboxTopology servers = sandbox.topology(distribution).replicas(1).start();
            Application.prepare(servers.primary());
            servers.awaitCaughtUp(SoakEnvironment.TIMEOUT);
            clusters.add(new Cluster(servers, Application.start(servers.servers(), WRITE_INTERVAL)));
        }
        this.nodes = new SoakNodes(
                clusters.stream().map(cluster -> cluster.replica().key()).toList(), Map.of());
        nodes.quorateCluster()
                .await(
                        "every node sees all clusters",
                        () -> clusters.stream()
                                .allMatch(cluster -> nodes.allNodesSeeHealthyCluster(
                                        cluster.servers().primary().key(), 1)));
    }

    /**
     * Kills the primaries of this many remaining clusters at the same time.
     *
     * @return for each cluster, the application's longest time without an acknowledged row
     */
    public List<Duration> killPrimaries(int count) {
        List<Cluster> targetClusters = List.copyOf(clusters.subList(0, count));
        List<PrimaryFailure> failures =
                targetClusters.parallelStream().map(PrimaryFailure::killPrimary).toList();
        nodes.quorateCluster()
                .await(
                        "the replicas of all " + count + " clusters accept writes",
                        () -> failures.stream().allMatch(PrimaryFailure::isRecovered));
        List<Duration> outages = failures.stream()
                .map(failure -> failure.cluster().application().longestGap(failure.killedAtNanos()))
                .toList();
        targetClusters.forEach(Cluster::close);
        clusters.removeAll(targetClusters);
        return outages;
    }

    /** @param killedAtNanos a {@link System#nanoTime()} value */
    private record PrimaryFailure(Cluster cluster, long killedAtNanos) {

        static PrimaryFailure killPrimary(Cluster cluster) {
            long now = System.nanoTime();
            cluster.servers().primary().kill();
            return new PrimaryFailure(cluster, now);
        }

        boolean isRecovered() {
            return cluster.application().hasWriteAcknowledgedBy(cluster.replica(), killedAtNanos);
        }
    }

    @Override
    public void close() {
        nodes.close();
        clusters.forEach(Cluster::close);
    }
}
