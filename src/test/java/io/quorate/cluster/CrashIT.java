package io.quorate.cluster;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Kills and restarts the nodes of a three-node cluster under client load. */
class CrashIT {

    private static final Network NETWORK = new LoopbackNetwork(3);

    /**
     * The nodes retain Raft log entries across several snapshots. In production this happens when clients write large
     * values.
     */
    private static final NodeGroup GROUP = NodeGroup.of(
            NETWORK,
            NodeOptions.fromClasspath().with("RaftSnapshotEntries", "50").with("RaftKeepEntries", "220"));

    @BeforeAll
    static void start() {
        GROUP.start();
    }

    @AfterAll
    static void stop() {
        GROUP.close();
        NETWORK.close();
    }

    @Test
    void aKilledLeaderIsReplacedAndRejoinsAfterARestart() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(GROUP, "leader-killed")) {
            ClusterNode oldLeader = GROUP.leader();
            oldLeader.kill();
            GROUP.leaderAmong(GROUP.others(oldLeader));
            checkedWorkload.awaitProgress();
            oldLeader.start();
            GROUP.awaitHealthy();
            checkedWorkload.awaitProgress();
            checkedWorkload.verify();
        }
    }

    @Test
    void aKilledFollowerDoesNotDisruptTheClusterAndCatchesUp() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(GROUP, "follower-killed")) {
            long term = GROUP.term();
            ClusterNode follower = GROUP.anyFollower();
            follower.kill();
            checkedWorkload.awaitProgress();
            follower.start();
            GROUP.awaitHealthy();
            GROUP.assertAtMostOneElectionSince(term);
            checkedWorkload.verify();
        }
    }

    @Test
    void killingAllNodesAtOnceLosesNoAcknowledgedWrite() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(GROUP, "all-killed")) {
            GROUP.nodes().forEach(node -> node.process().destroyForcibly());
            GROUP.nodes().forEach(ClusterNode::awaitExit);
            GROUP.nodes().forEach(ClusterNode::start);
            GROUP.awaitHealthy();
            checkedWorkload.awaitProgress();
            checkedWorkload.verify();
        }
    }

    @Test
    void clientsAreServedDuringARollingRestart() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(GROUP, "rolling-restart")) {
            for (ClusterNode node : GROUP.nodes()) {
                node.terminate();
                checkedWorkload.awaitProgress();
                node.start();
                GROUP.awaitHealthy();
            }
            checkedWorkload.verify();
        }
    }

    @Test
    void aWipedNodeIsReadmittedAsAVoter() {
        try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(GROUP, "wiped")) {
            ClusterNode wipedNode = GROUP.anyFollower();
            long configurationIndexBefore = RaftStats.configurationIndex(GROUP.leader());
            wipedNode.kill();
            wipedNode.wipe();
            wipedNode.start();
            GROUP.awaitHealthy();
            GROUP.await(
                    wipedNode + " is readmitted as a voter",
                    () -> RaftStats.configurationIndex(GROUP.leader()) > configurationIndexBefore
                            && RaftStats.voterCount(GROUP.leader()) == 3);
            List<ClusterNode> others = GROUP.others(wipedNode);
            others.get(0).kill();
            checkedWorkload.awaitProgress();
            others.get(0).start();
            GROUP.awaitHealthy();
            checkedWorkload.verify();
        }
    }
}
