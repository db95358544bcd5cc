package io.quorate.consensus.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.message.AppendRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests elections in which syncing a vote takes about as long as the election timeout. */
class SlowDiskElectionTest {

    @Test
    void aCandidateStartsNoNewElectionBeforeItsOwnVoteIsOnDisk() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.node("a").isDiskStalled = true;
        cluster.run(Duration.ofSeconds(8));
        assertThat(cluster.state("a").term()).isEqualTo(1);
        assertThat(cluster.state("a").role()).isEqualTo(Role.CANDIDATE);
        cluster.node("a").isDiskStalled = false;
        cluster.node("a").sync();
        cluster.deliverAll();
        assertThat(cluster.state("a").role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aNewLeaderWaitsTwoElectionTimeoutsForResponsesBeforeSteppingDown() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.dropFilter = packet -> packet.message() instanceof AppendRequest;
        while (cluster.leader().isEmpty()) {
            cluster.run(ManualCluster.TICK);
        }
        cluster.run(Duration.ofMillis(1500));
        assertThat(cluster.state("a").role()).isEqualTo(Role.LEADER);
        cluster.run(Duration.ofMillis(600));
        assertThat(cluster.state("a").role()).isNotEqualTo(Role.LEADER);
    }

    /** Each disk syncs all pending writes once per interval, and the disks are out of phase. */
    @Test
    void nodesWithSlowDisksElectALeader() {
        List<Long> electionSeconds = new ArrayList<>();
        for (int syncMillis = 500; syncMillis <= 4000; syncMillis += 100) {
            electionSeconds.add(secondsToElect(syncMillis));
        }
        assertThat(electionSeconds).allSatisfy(duration -> assertThat(duration).isLessThan(20));
    }

    private static long secondsToElect(int syncMillis) {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        long startNanos = cluster.now;
        for (String name : List.of("a", "b", "c")) {
            cluster.step(name, new Input.Bootstrap(ManualCluster.configuration("a", "b", "c")));
            cluster.node(name).isDiskStalled = true;
        }
        for (int tick = 1; cluster.leader().isEmpty() && tick < 30_000; tick++) {
            cluster.run(ManualCluster.TICK);
            int phase = 0;
            for (ManualNode node : cluster.nodes.values()) {
                if ((tick + phase) % (syncMillis / 10) == 0) {
                    node.sync();
                }
                phase += syncMillis / 30;
            }
            cluster.deliverAll();
        }
        return Duration.ofNanos(cluster.now - startNanos).toSeconds();
    }
}
