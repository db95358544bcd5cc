package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Drops packets between three nodes in network namespaces, while clients can still reach all of them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartitionIT {

    private static final Duration DETECTION_TIMEOUT = Duration.ofSeconds(10);

    private NamespaceNetwork network;
    private QuorateCluster cluster;

    @BeforeAll
    void start() {
        NamespaceNetwork.unavailabilityReason().ifPresent(Assumptions::abort);
        network = NamespaceNetwork.open(3);
        cluster = QuorateCluster.of(network, NodeOptions.fromClasspath()).start();
    }

    @AfterEach
    void heal() {
        if (network != null) {
            network.heal();
        }
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (network != null) {
            network.close();
        }
    }

    @Test
    void anIsolatedLeaderStopsServingClients() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(cluster, "isolated-leader")) {
            ClusterNode oldLeader = cluster.leader();
            network.partition(oldLeader.number());
            cluster.await("the old leader steps down", DETECTION_TIMEOUT, () -> !oldLeader.isLeader());
            assertThat(oldLeader.get("/hraftd/key/any?consistency=linearizable"))
                    .hasValueSatisfying(
                            response -> assertThat(response.status()).isIn(500, 503));
            long term = termOfNewLeader(oldLeader);
            checkedWorkload.awaitProgress();
            network.heal();
            cluster.awaitHealthy();
            cluster.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void anIsolatedFollowerRejoinsWithoutDisruptingTheCluster() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(cluster, "isolated-follower")) {
            long term = cluster.term();
            network.partition(cluster.anyFollower().number());
            checkedWorkload.awaitProgress();
            cluster.await(
                    "the isolated follower reports that it is unhealthy",
                    () -> cluster.nodes().stream().anyMatch(node -> !node.isHealthy()));
            network.heal();
            cluster.awaitHealthy();
            cluster.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void aLeaderThatCanReceiveButNotSendStepsDown() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(cluster, "leader-cannot-send")) {
            ClusterNode oldLeader = cluster.leader();
            cluster.others(oldLeader).forEach(other -> network.cutOneWay(oldLeader.number(), other.number()));
            cluster.await("the old leader steps down", DETECTION_TIMEOUT, () -> !oldLeader.isLeader());
            long term = termOfNewLeader(oldLeader);
            checkedWorkload.awaitProgress();
            network.heal();
            cluster.awaitHealthy();
            cluster.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void aFollowerThatReceivesNothingFromTheLeaderDoesNotDisruptTheCluster() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(cluster, "one-way")) {
            ClusterNode leader = cluster.leader();
            long term = cluster.term();
            ClusterNode follower = cluster.others(leader).get(0);
            network.cutOneWay(leader.number(), follower.number());
            cluster.await(
                    "the follower that receives nothing reports that it is unhealthy", () -> !follower.isHealthy());
            checkedWorkload.awaitProgress();
            network.heal();
            cluster.awaitHealthy();
            cluster.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void aBrokenLinkBetweenLeaderAndFollowerDoesNotDisruptTheCluster() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(cluster, "broken-link")) {
            ClusterNode leader = cluster.leader();
            long term = cluster.term();
            ClusterNode follower = cluster.others(leader).get(0);
            network.cutOneWay(leader.number(), follower.number());
            network.cutOneWay(follower.number(), leader.number());
            cluster.await("the disconnected follower reports that it is unhealthy", () -> !follower.isHealthy());
            checkedWorkload.awaitProgress();
            network.heal();
            cluster.awaitHealthy();
            cluster.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    private long termOfNewLeader(ClusterNode oldLeader) {
        return Long.parseLong(RaftStats.term(cluster.awaitLeaderAmong(cluster.others(oldLeader))));
    }
}
