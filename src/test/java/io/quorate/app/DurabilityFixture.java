package io.quorate.app;

import static io.quorate.client.QuorateClient.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerPool;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Member;
import io.quorate.model.health.SemiSyncVerdict;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/** A cluster without semi-sync under {@link ConcurrentWriters}, whose durability a test declares through the API. */
final class DurabilityFixture implements AutoCloseable {

    /** The options that the manual asks for. The sandbox's own options differ from MySQL's default in the second. */
    static final String[] OPTIONS = {"read-only=ON", "relay-log-recovery=OFF"};

    final FailoverFixture cluster;
    final ConcurrentWriters writers;
    private final String clusterId;

    DurabilityFixture(
            ServerDistribution distribution, int replicaCount, Function<SandboxTopology, Map<String, ?>> settings) {
        this(FailoverFixture.startNode(lease(distribution, replicaCount), settings));
    }

    /** With {@link #OPTIONS}, the primary starts read-only. */
    private static ServerPool.Lease lease(ServerDistribution distribution, int replicaCount) {
        ServerPool.Lease lease = TestServers.lease(
                TestServers.topology(distribution).with(OPTIONS).replicas(replicaCount));
        lease.servers().primary().execute("SET GLOBAL read_only = 0");
        return lease;
    }

    DurabilityFixture(FailoverFixture cluster) {
        this.cluster = cluster;
        try {
            cluster.load().stop();
            cluster.primary().execute("SET GLOBAL read_only = 0");
            cluster.awaitView("the cluster has an ID", view -> view.id().isPresent());
            clusterId = cluster.view().flatMap(ClusterView::id).orElseThrow();
            writers = new ConcurrentWriters(cluster.primary());
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    void setPolicy(Map<String, String> settings) {
        await(QuorateClient.of(ClientSettings.of(cluster.operator().uri()))
                .policies()
                .set(clusterId, settings));
    }

    /** MariaDB has semi-sync built in. */
    void allowLoadingPlugins() {
        if (!cluster.primary().distribution().isMariaDb()) {
            cluster.primary().execute("GRANT INSERT ON mysql.plugin TO quorate@'%'");
        }
    }

    Acknowledgers record(SandboxServer primary) {
        return Acknowledgers.of(cluster.member(primary)).orElse(Acknowledgers.NONE);
    }

    boolean isReportedAsDegraded() {
        return findings().findValuesAsText("code").contains("durability_degraded");
    }

    JsonNode findings() {
        return cluster.operator().read("v2/findings");
    }

    /** The cluster's timeline, newest first. */
    List<JsonNode> timeline() {
        return cluster.operator()
                .read("v2/clusters/" + clusterId + "/timeline?limit=100")
                .findParents("summary");
    }

    /**
     * Waits until exactly these replicas are recorded and acknowledge. The record alone does not show that a replica is
     * back, because a replica stays in the record during a short outage.
     */
    void awaitGuarantee(SandboxServer primary, List<SandboxServer> replicas, int count) {
        awaitAsserted(
                replicas + " acknowledge the commits of " + primary, () -> assertGuarantee(primary, replicas, count));
    }

    void assertGuarantee(SandboxServer primary, List<SandboxServer> replicas, int count) {
        assertThat(record(primary))
                .isEqualTo(Acknowledgers.of(
                        replicas.stream().map(SandboxServer::key).toList(), count));
        assertThat(cluster.member(primary)
                        .instance()
                        .map(server -> SemiSyncVerdict.of(server).guaranteedCount()))
                .contains(count);
        assertThat(replicas).map(cluster::member).allMatch(DurabilityFixture::isAcknowledging);
        assertThat(statusOf(primary, "clients")).isEqualTo(replicas.size());
        assertThat(isReportedAsDegraded()).isFalse();
    }

    private static boolean isAcknowledging(Member replica) {
        return replica.isLastCheckValid()
                && replica.isReplicating()
                && replica.instance().orElseThrow().semiSync().replicaActive();
    }

    /** A source-side semi-sync counter, read from the server itself. */
    static long statusOf(SandboxServer primary, String name) {
        String side = primary.distribution().isMariaDb() ? "master" : "source";
        return primary.queryColumn("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_" + side + "_" + name + "'", "Value")
                .map(Long::parseLong)
                .orElse(0L);
    }

    JsonNode readiness() {
        return cluster.operator().read("v2/clusters/" + clusterId + "/readiness");
    }

    void awaitReadyForFailover() {
        awaitAsserted("the cluster is ready for a failover", () -> {
            JsonNode readiness = readiness();
            assertThat(readiness.at("/summary/state").asText())
                    .as("%s", readiness)
                    .isEqualTo("ready");
        });
    }

    void awaitMoreRows() {
        long target = writers.acknowledgedRows() + 40;
        awaitAsserted(
                "the clients commit",
                () -> assertThat(writers.acknowledgedRows()).isGreaterThanOrEqualTo(target));
    }

    /** On timeout, the error shows the findings, the timeline and the steps of the last recovery. */
    void awaitAsserted(String description, ThrowingRunnable assertion) {
        try {
            // A server is briefly missing from the view while it moves to another cluster.
            FailoverFixture.awaitThat(description)
                    .ignoreException(NoSuchElementException.class)
                    .untilAsserted(assertion);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(e.getMessage() + describe(), e);
        }
    }

    String describe() {
        return "\nFindings: " + findings().findValuesAsText("message") + "\nTimeline:\n"
                + timeline().stream()
                        .map(entry -> entry.path("at").asText() + " "
                                + entry.path("summary").asText())
                        .collect(Collectors.joining("\n"))
                + "\nLast recovery:\n"
                + cluster.recoveries().stream()
                        .reduce((earlier, later) -> later)
                        .map(recovery -> String.join("\n", cluster.steps(recovery)))
                        .orElse("none");
    }

    @Override
    public void close() {
        writers.close();
        cluster.close();
    }
}
