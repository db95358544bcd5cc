package io.quorate.cluster;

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
    private NodeGroup group;

    @BeforeAll
    void start() {
        NamespaceNetwork.unavailabilityReason().ifPresent(Assumptions::abort);
        network = NamespaceNetwork.open(3);
        group = NodeGroup.of(network, NodeOptions.fromClasspath()).start();
    }

    @AfterEach
    void heal() {
        if (network != null) {
            network.heal();
        }
    }

    @AfterAll
    void stop() {
        if (group != null) {
            group.close();
        }
        if (network != null) {
            network.close();
        }
    }

    @Test
    void anIsolatedLeaderStopsServingClients() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(group, "isolated-leader")) {
            ClusterNode oldLeader = group.leader();
            network.split(oldLeader.number());
            group.await("the old leader steps down", DETECTION_TIMEOUT, () -> !oldLeader.isLeader());
            assertThat(oldLeader.get("/hraftd/key/any?consistency=linearizable"))
                    .hasValueSatisfying(
                            response -> assertThat(response.status()).isIn(500, 503));
            long term = termOfNewLeader(oldLeader);
            checkedWorkload.awaitProgress();
            network.heal();
            group.awaitHealthy();
            group.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void anIsolatedFollowerRejoinsWithoutDisruptingTheCluster() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(group, "isolated-follower")) {
            long term = group.term();
            network.split(group.anyFollower().number());
            checkedWorkload.awaitProgress();
            group.await(
                    "the isolated follower reports that it is unhealthy",
                    () -> group.nodes().stream().anyMatch(node -> !node.isHealthy()));
            network.heal();
            group.awaitHealthy();
            group.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void aLeaderThatCanReceiveButNotSendStepsDown() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(group, "leader-cannot-send")) {
            ClusterNode oldLeader = group.leader();
            group.others(oldLeader).forEach(other -> network.cutOneWay(oldLeader.number(), other.number()));
            group.await("the old leader steps down", DETECTION_TIMEOUT, () -> !oldLeader.isLeader());
            long term = termOfNewLeader(oldLeader);
            checkedWorkload.awaitProgress();
            network.heal();
            group.awaitHealthy();
            group.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void aFollowerThatReceivesNothingFromTheLeaderDoesNotDisruptTheCluster() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(group, "one-way")) {
            ClusterNode leader = group.leader();
            long term = group.term();
            ClusterNode follower = group.others(leader).get(0);
            network.cutOneWay(leader.number(), follower.number());
            group.await("the follower that receives nothing reports that it is unhealthy", () -> !follower.isHealthy());
            checkedWorkload.awaitProgress();
            network.heal();
            group.awaitHealthy();
            group.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void aBrokenLinkBetweenLeaderAndFollowerDoesNotDisruptTheCluster() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(group, "broken-link")) {
            ClusterNode leader = group.leader();
            long term = group.term();
            ClusterNode follower = group.others(leader).get(0);
            network.cutOneWay(leader.number(), follower.number());
            network.cutOneWay(follower.number(), leader.number());
            group.await("the disconnected follower reports that it is unhealthy", () -> !follower.isHealthy());
            checkedWorkload.awaitProgress();
            network.heal();
            group.awaitHealthy();
            group.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    private long termOfNewLeader(ClusterNode oldLeader) {
        return Long.parseLong(RaftStats.term(group.leaderAmong(group.others(oldLeader))));
    }
}
