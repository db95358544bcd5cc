package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Five nodes, of which two share a data center that is partitioned or lost. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataCenterIT {

    private NamespaceNetwork network;
    private NodeGroup group;

    @BeforeAll
    void start() {
        NamespaceNetwork.unavailabilityReason().ifPresent(Assumptions::abort);
        network = NamespaceNetwork.open(5);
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
    void theMajorityElectsALeaderWhenTheLeadersDataCenterIsPartitioned() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(group, "data-center-partitioned")) {
            ClusterNode leader = group.leader();
            ClusterNode sameDataCenterNode = group.anyFollower();
            List<ClusterNode> majority = group.others(leader, sameDataCenterNode);
            network.split(leader.number(), sameDataCenterNode.number());
            long term = Long.parseLong(RaftStats.term(group.leaderAmong(majority)));
            checkedWorkload.awaitProgress();
            assertThat(leader.isLeader()).isFalse();
            network.heal();
            group.awaitHealthy();
            group.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void theMajorityElectsALeaderWhenTheLeadersDataCenterIsLost() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(group, "data-center-lost")) {
            ClusterNode leader = group.leader();
            ClusterNode sameDataCenterNode = group.anyFollower();
            leader.kill();
            sameDataCenterNode.kill();
            group.leaderAmong(group.others(leader, sameDataCenterNode));
            checkedWorkload.awaitProgress();
            leader.start();
            sameDataCenterNode.start();
            group.awaitHealthy();
            checkedWorkload.verify();
        }
    }
}
