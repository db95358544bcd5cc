package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Five nodes, of which two share a data center that is partitioned or lost. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class DataCenterIT {

    private NamespaceNetwork network;
    private QuorateCluster raftCluster;

    @BeforeAll
    void start() {
        NamespaceNetwork.unavailabilityReason().ifPresent(Assumptions::abort);
        network = NamespaceNetwork.open(5);
        raftCluster = QuorateCluster.of(network, NodeOptions.fromClasspath()).start();
    }

    @AfterEach
    void heal() {
        if (network != null) {
            network.heal();
        }
    }

    @AfterAll
    void stop() {
        if (raftCluster != null) {
            raftCluster.close();
        }
        if (network != null) {
            network.close();
        }
    }

    @Test
    void theMajorityElectsALeaderWhenTheLeadersDataCenterIsPartitioned() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(raftCluster, "data-center-partitioned")) {
            ClusterNode leader = raftCluster.leader();
            ClusterNode sameDataCenterNode = raftCluster.anyFollower();
            List<ClusterNode> majority = raftCluster.others(leader, sameDataCenterNode);
            network.partition(leader.number(), sameDataCenterNode.number());
            long term = Long.parseLong(RaftStats.term(raftCluster.awaitLeaderAmong(majority)));
            checkedWorkload.awaitProgress();
            assertThat(leader.isLeader()).isFalse();
            network.heal();
            raftCluster.awaitHealthy();
            raftCluster.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void theMajorityElectsALeaderWhenTheLeadersDataCenterIsLost() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(raftCluster, "data-center-lost")) {
            ClusterNode leader = raftCluster.leader();
            ClusterNode sameDataCenterNode = raftCluster.anyFollower();
            leader.kill();
            sameDataCenterNode.kill();
            raftCluster.awaitLeaderAmong(raftCluster.others(leader, sameDataCenterNode));
            checkedWorkload.awaitProgress();
            leader.start();
            sameDataCenterNode.start();
            raftCluster.awaitHealthy();
            checkedWorkload.verify();
        }
    }
}
