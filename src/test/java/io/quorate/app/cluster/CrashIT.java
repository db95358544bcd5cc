package io.quorate.app.cluster;

import io.quorate.Rotation;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills and restarts the nodes of a three-node cluster under client load. */
@Tag(Rotation.TAG)
class CrashIT {

    private static final Network NETWORK = new LoopbackNetwork(3);

    /**
     * The nodes retain Raft log entries across several snapshots. In production this happens when clients write large
     * values.
     */
    private static final QuorateCluster RAFT_CLUSTER = QuorateCluster.of(
            NETWORK,
            NodeOptions.fromClasspath().with("RaftSnapshotEntries", "50").with("RaftKeepEntries", "220"));

    @BeforeAll
    static void start() {
        RAFT_CLUSTER.start();
    }

    @AfterAll
    static void stop() {
        RAFT_CLUSTER.close();
        NETWORK.close();
    }

    @Test
    void aKilledLeaderIsReplacedAndRejoinsAfterARestart() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(RAFT_CLUSTER, "leader-killed")) {
            ClusterNode oldLeader = RAFT_CLUSTER.leader();
            oldLeader.kill();
            RAFT_CLUSTER.awaitLeaderAmong(RAFT_CLUSTER.others(oldLeader));
            checkedWorkload.awaitProgress();
            oldLeader.start();
            RAFT_CLUSTER.awaitHealthy();
            checkedWorkload.awaitProgress();
            checkedWorkload.verify();
        }
    }

    @Test
    void aKilledFollowerDoesNotDisruptTheClusterAndCatchesUp() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(RAFT_CLUSTER, "follower-killed")) {
            long term = RAFT_CLUSTER.term();
            ClusterNode follower = RAFT_CLUSTER.anyFollower();
            follower.kill();
            checkedWorkload.awaitProgress();
            follower.start();
            RAFT_CLUSTER.awaitHealthy();
            RAFT_CLUSTER.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void killingAllNodesAtOnceLosesNoAcknowledgedWrite() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(RAFT_CLUSTER, "all-killed")) {
            RAFT_CLUSTER.nodes().forEach(node -> node.process().destroyForcibly());
            RAFT_CLUSTER.nodes().forEach(ClusterNode::awaitExit);
            RAFT_CLUSTER.nodes().forEach(ClusterNode::start);
            RAFT_CLUSTER.awaitHealthy();
            checkedWorkload.awaitProgress();
            checkedWorkload.verify();
        }
    }

    @Test
    void clientsAreServedDuringARollingRestart() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(RAFT_CLUSTER, "rolling-restart")) {
            for (ClusterNode node : RAFT_CLUSTER.nodes()) {
                node.terminate();
                checkedWorkload.awaitProgress();
                node.start();
                RAFT_CLUSTER.awaitHealthy();
            }
            checkedWorkload.verify();
        }
    }

    @Test
    void aWipedNodeIsReadmittedAsAVoter() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(RAFT_CLUSTER, "wiped")) {
            ClusterNode wipedNode = RAFT_CLUSTER.anyFollower();
            long configurationIndexBefore = RaftStats.configurationIndex(RAFT_CLUSTER.leader());
            wipedNode.kill();
            wipedNode.wipe();
            wipedNode.start();
            RAFT_CLUSTER.awaitHealthy();
            RAFT_CLUSTER.await(
                    wipedNode + " is readmitted as a voter",
                    () -> RaftStats.configurationIndex(RAFT_CLUSTER.leader()) > configurationIndexBefore
                            && RaftStats.voterCount(RAFT_CLUSTER.leader()) == 3);
            List<ClusterNode> others = RAFT_CLUSTER.others(wipedNode);
            others.get(0).kill();
            checkedWorkload.awaitProgress();
            others.get(0).start();
            RAFT_CLUSTER.awaitHealthy();
            checkedWorkload.verify();
        }
    }
}
