package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.demo.sandbox.TopologyBuilder;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests failure votes, shared probing and Akka Cluster status with the multi-data-center sample configuration. */
class QuorumDetectionIT {

    private static final NodeOptions OPTIONS = NodeOptions.fromClasspath()
            .with("InstancePollSeconds", "1")
            .with("PrimaryStallSeconds", "1")
            .with("PulseTimeoutMilliseconds", "1000")
            .with("FailureAgreementTimeoutSeconds", "1")
            .with("DetectDataCenterQuery", NodeConfigFile.jsonString("SELECT 'west'"));

    @Test
    void replacesThePrimaryOnlyWhenAMajorityOfNodesSeesItFail() throws IOException {
        TopologyBuilder topology =
                TestServers.topology(ServerDistribution.MYSQL_8_0).primary(ServerSpec::behindLink);
        try (MonitoredCluster cluster = new MonitoredCluster(topology, "quorate-multi-dc.conf.json", OPTIONS)) {
            cluster.start(ClusterNode::start);
            assertReplicasAreProbedFromTheirDataCenter(cluster);
            assertFollowersOutvoteTheLeader(cluster);
            assertNodeLossTiesTheVoteAndReassignsProbes(cluster);
            assertTwoNodesConfirmTheFailureWhileTheThirdIsDown(cluster);
        }
    }

    private static void assertReplicasAreProbedFromTheirDataCenter(MonitoredCluster cluster) {
        cluster.await(
                "Akka Cluster has formed",
                () -> cluster.get(0, "nodes").findValuesAsText("membership").equals(List.of("up", "up", "up")));
        assertThat(cluster.get(0, "nodes").findValuesAsText("dataCenter")).isEqualTo(MonitoredCluster.DATA_CENTERS);
        // The node in "west" probes all three servers. A primary is probed by two nodes, so the node in the first
        // fallback data center probes it too.
        awaitProbedServerCounts(cluster, "0", "1", "3");
        String replica = "instances/" + cluster.servers().replicas().get(0).key();
        for (int node : List.of(0, 1)) {
            cluster.await(
                    "node " + node + " reports that n2 probes the replica",
                    () -> cluster.get(node, replica)
                            .at("/reach/probedBy")
                            .asText()
                            .equals("n2"));
        }
    }

    /** The Raft leader and the replicas cannot reach the primary, so only the followers' votes prevent a failover. */
    private static void assertFollowersOutvoteTheLeader(MonitoredCluster cluster) {
        SandboxServer primary = cluster.servers().primary();
        primary.link().orElseThrow().stallAllExceptAccount(MonitoredCluster.FOLLOWER_ACCOUNT);
        cluster.await("the votes block the recovery", () -> {
            JsonNode failure = cluster.whyReport(0, primary).at("/failures/0");
            assertNoFailover(cluster);
            return failure.path("obstacle").asText().equals("agreement")
                    && failure.at("/checks/1/result").asText().equals("pass");
        });
        cluster.await(
                "a follower shows the votes",
                () -> cluster.get(1, "votes")
                        .findValuesAsText("state")
                        .equals(List.of("failed", "reached", "reached")));
        cluster.await(
                "the leader counts the failure as refuted by the votes",
                () -> cluster.get(0, "votes").path("refuted").asInt() > 0);
        cluster.await(
                "the refuted failure appears in the metrics",
                () -> cluster.raftCluster()
                        .node(0)
                        .get("/metrics")
                        .filter(response -> response.body().contains("quorate_votes{verdict=\"refuted\"} 1.0")
                                && response.body()
                                        .lines()
                                        .anyMatch(line -> line.matches("quorate_votes_refuted_total [1-9].*")))
                        .isPresent());
        assertNoFailover(cluster);
    }

    private static void assertNodeLossTiesTheVoteAndReassignsProbes(MonitoredCluster cluster) {
        cluster.raftCluster().node(2).kill();
        cluster.await(
                "the vote is overdue",
                () -> cluster.whyReport(0, cluster.servers().primary())
                        .at("/votes/0/overdue")
                        .asBoolean());
        cluster.await(
                "Akka Cluster marks the killed node unreachable",
                () -> cluster.get(0, "nodes").at("/nodes/2/reachable").asText().equals("false"));
        awaitProbedServerCounts(cluster, "1", "3", "null");
        assertNoFailover(cluster);
    }

    private static void assertTwoNodesConfirmTheFailureWhileTheThirdIsDown(MonitoredCluster cluster) {
        SandboxServer primary = cluster.servers().primary();
        primary.link().orElseThrow().cut();
        primary.kill();
        assertThat(cluster.awaitRecovery(primary, cluster.servers().replicas().get(0)))
                .anyMatch(step -> step.contains("2 of 3 nodes"));
        assertThat(cluster.servers().replicas())
                .filteredOn(server -> !server.reportsReadOnly())
                .hasSize(1);
    }

    private static void awaitProbedServerCounts(MonitoredCluster cluster, String... counts) {
        cluster.await(
                "the nodes probe " + List.of(counts) + " servers",
                () -> cluster.get(0, "nodes").findValuesAsText("probedServers").equals(List.of(counts)));
    }

    private static void assertNoFailover(MonitoredCluster cluster) {
        assertThat(cluster.get(0, "recoveries").findValues("uid")).isEmpty();
        assertThat(cluster.servers().replicas()).allMatch(SandboxServer::reportsReadOnly);
    }
}
