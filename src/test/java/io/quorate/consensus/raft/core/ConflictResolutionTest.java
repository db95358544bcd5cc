package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.configuration;
import static io.quorate.consensus.raft.core.ManualCluster.diskWithLog;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.message.AppendResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how a follower's log is made to match the leader's, and how many rejections that takes (Raft paper §5.3, figure
 * 7).
 */
class ConflictResolutionTest {

    @ParameterizedTest(name = "leader {0}, follower {1}: at most {2} rejections")
    @CsvSource({
        "1 1 1 4 4 5 5 6 6 6, 1 1 1 4 4 5 5 6 6,               1", // figure 7, a: one entry missing
        "1 1 1 4 4 5 5 6 6 6, 1 1 1 4,                         1", // b: many entries missing
        "1 1 1 4 4 5 5 6 6 6, 1 1 1 4 4 5 5 6 6 6 6,           0", // c: one extra entry
        "1 1 1 4 4 5 5 6 6 6, 1 1 1 4 4 5 5 6 6 6 7 7,         0", // d: two extra entries of another term
        "1 1 1 4 4 5 5 6 6 6, 1 1 1 4 4 4 4,                   2", // e: missing and extra entries
        "1 1 1 4 4 5 5 6 6 6, 1 1 1 2 2 2 3 3 3 3 3,           2", // f: uncommitted entries of other terms
        "1 5 5 5 5 5 5 5 5 5, 1 4 4 4 4 4 4 4 4 4,             2",
        "1 2 3 4 5 6 7 8 9 9, 1 1 1 1 1 1 1 1 1 1,             2",
        "1 7,                 1 2 3 4 5 6,                     2"
    })
    void theFollowersLogConvergesToTheLeadersLog(String leaderTerms, String followerTerms, int maxRejections) {
        ManualCluster cluster = new ManualCluster(ManualCluster.SETTINGS);
        long[] leaderLogTerms = terms(leaderTerms);
        cluster.start("a", diskInTermTen(leaderLogTerms));
        cluster.start("c", diskInTermTen(leaderLogTerms));
        cluster.isolate("b");
        cluster.run(Duration.ofSeconds(20));
        ManualNode leader = cluster.elect();
        long lastIndexAfterElection = leader.state.log().lastIndex();
        cluster.heal();
        cluster.start("b", diskInTermTen(terms(followerTerms)));
        int packetsSentBefore = cluster.sentPackets.size();
        cluster.run(Duration.ofSeconds(4));

        ManualNode currentLeader = cluster.elect();
        assertThat(cluster.logTerms("b")).isEqualTo(cluster.logTerms(currentLeader.id.text()));
        assertThat(cluster.logTerms("b"))
                .startsWith(Arrays.stream(leaderLogTerms).boxed().toArray(Long[]::new));
        assertThat(lastIndexAfterElection).isGreaterThan(leaderLogTerms.length);
        long rejections = cluster.sentPackets.subList(packetsSentBefore, cluster.sentPackets.size()).stream()
                .filter(packet -> packet.message() instanceof AppendResponse response
                        && !response.accepted()
                        && response.term() == currentLeader.state.term())
                .count();
        assertThat(rejections).as("rejected append requests").isLessThanOrEqualTo(maxRejections);
    }

    private static DurableState diskInTermTen(long... terms) {
        return diskWithLog(configuration("a", "b", "c"), terms).with(new Write.HardState(10, Optional.empty()));
    }

    private static long[] terms(String text) {
        return Arrays.stream(text.trim().split(" +")).mapToLong(Long::parseLong).toArray();
    }
}
