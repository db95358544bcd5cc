package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the Raft paper's claims about elections (§5.1, §5.2, §5.4.1; thesis §9.6). */
class RaftPaperElectionTest {

    @Test
    void aClusterElectsOneLeaderAndAllNodesFollowIt() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        ManualNode leader = cluster.elect();
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.leader()).contains(leader);
        assertThat(cluster.nodes.values()).allSatisfy(node -> {
            assertThat(node.state.leader()).contains(leader.id);
            assertThat(node.state.commitIndex()).isEqualTo(1);
            assertThat(node.state.term()).isEqualTo(1);
        });
        assertThat(leader.id).isEqualTo(id("a"));
    }

    @Test
    void proposalsAreAppliedOnAllNodesInOrder() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.elect();
        for (int i = 0; i < 100; i++) {
            cluster.propose("a", "command " + i);
        }
        cluster.deliverAll();
        cluster.run(Duration.ofMillis(100));
        assertThat(cluster.nodes.values())
                .allSatisfy(node ->
                        assertThat(node.appliedEntries).hasSize(101).isEqualTo(cluster.node("a").appliedEntries));
    }

    @Test
    void anotherNodeIsElectedWhenTheLeaderCrashes() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.elect();
        cluster.propose("a", "kept");
        cluster.deliverAll();
        cluster.node("a").crash();
        ManualNode newLeader = cluster.elect();
        assertThat(newLeader.id).isNotEqualTo(id("a"));
        assertThat(newLeader.state.term()).isEqualTo(2);
        cluster.node("a").restart();
        cluster.run(Duration.ofSeconds(3));
        assertThat(cluster.state("a").leader()).contains(newLeader.id);
        assertThat(cluster.state("a").log().lastIndex()).isEqualTo(3);
        assertThat(cluster.node("b").appliedEntries).isEqualTo(cluster.node("c").appliedEntries);
    }

    @Test
    void aSingleNodeElectsItselfAndCommits() {
        ManualCluster cluster = ManualCluster.bootstrapped("a");
        cluster.elect();
        long index = cluster.propose("a", "alone");
        assertThat(cluster.state("a").commitIndex()).isEqualTo(index);
    }
}
