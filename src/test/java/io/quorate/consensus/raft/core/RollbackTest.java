package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.id;
import static io.quorate.consensus.raft.core.ManualCluster.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.LogPosition;
import io.quorate.consensus.raft.core.message.AppendResponse;
import io.quorate.consensus.raft.core.message.LogReport;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests a node that starts from an older copy of its disk. */
class RollbackTest {

    private final ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");

    /** Commits entries on a and b while c is down, then restores an older copy of b's disk. Returns the last index. */
    private long rollBackFollowerWhileAnotherLags() {
        cluster.elect("a");
        cluster.run(Duration.ofSeconds(1));
        DurableState oldDisk = cluster.node("b").disk;
        cluster.node("c").crash();
        long lastIndex = 0;
        for (int i = 0; i < 20; i++) {
            lastIndex = cluster.propose("a", "key" + i);
        }
        cluster.run(Duration.ofMillis(300));
        assertThat(cluster.state("a").commitIndex()).isEqualTo(lastIndex);
        cluster.node("b").crash();
        cluster.node("b").disk = oldDisk;
        return lastIndex;
    }

    private void restart(String name) {
        cluster.node(name).restart();
        cluster.step(name, new Input.Rejoining());
    }

    private void deliverLogReport(String from, String to) {
        cluster.step(
                to, new Input.LogReportReceived(id(from), cluster.state(from).logReport()));
    }

    @Test
    void theLeaderStopsCountingAFollowerThatLostAcknowledgedEntries() {
        long lastIndex = rollBackFollowerWhileAnotherLags();
        restart("b");
        cluster.run(Duration.ofMillis(300));

        assertThat(cluster.peer("a", "b").isAdmitted()).isFalse();
        assertThat(cluster.state("b").isRolledBack(cluster.state("a").logReport()))
                .isTrue();
        assertThat(cluster.state("b").notReadyReason()).isPresent();
        cluster.propose("a", "more");
        cluster.run(Duration.ofMillis(300));
        assertThat(cluster.state("a").commitIndex()).isEqualTo(lastIndex);
    }

    @Test
    void aDelayedRejectionIsNotTreatedAsARollback() {
        cluster.elect("a");
        long round = cluster.state("a").round();
        long lastIndex = cluster.propose("a", "key");
        cluster.deliverAll();

        cluster.deliver(
                "a",
                "b",
                new AppendResponse(cluster.state("a").term(), /* accepted= */ false, lastIndex - 1, 1, round));

        assertThat(cluster.peer("a", "b").matchIndex()).isEqualTo(lastIndex);
        assertThat(cluster.state("a").logReport().rolledBack()).isEmpty();
    }

    @Test
    void aNodeIsNotElectedIfItLacksEntriesThatAnotherNodeReportsAsCommitted() {
        long lastIndex = rollBackFollowerWhileAnotherLags();
        cluster.isolate("a");
        restart("b");
        restart("c");
        deliverLogReport("a", "b");
        cluster.run(Duration.ofSeconds(30));

        assertThat(cluster.leader()).isEmpty();
        assertThat(cluster.state("b").notReadyReason()).isPresent();

        cluster.heal();
        assertThat(cluster.elect().id).isEqualTo(id("a"));
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.state("b").commitIndex()).isGreaterThan(lastIndex);
        assertThat(cluster.state("b").notReadyReason()).isEmpty();
    }

    /** After a restart, node a knows that it has the entries, but not that they are committed. */
    @Test
    void theNodeWithTheLongestLogWinsEvenIfItRestartsLast() {
        rollBackFollowerWhileAnotherLags();
        cluster.node("a").crash();
        restart("b");
        restart("c");
        deliverLogReport("b", "c");
        deliverLogReport("c", "b");
        cluster.run(Duration.ofMillis(2_800));
        assertThat(cluster.leader()).isEmpty();

        restart("a");
        for (String other : List.of("b", "c")) {
            deliverLogReport("a", other);
            deliverLogReport(other, "a");
        }

        assertThat(cluster.elect().id).isEqualTo(id("a"));
    }

    @Test
    void aRestartedMajorityElectsALeaderWithoutTheVoterThatIsDown() {
        cluster.elect("a");
        cluster.run(Duration.ofSeconds(1));
        cluster.node("a").crash();
        restart("b");
        restart("c");
        deliverLogReport("b", "c");
        deliverLogReport("c", "b");

        assertThat(cluster.elect().id).isNotEqualTo(id("a"));
    }

    @Test
    void aRestartedNodeGrantsNoVoteInATermThatBeganBeforeItsRestart() {
        cluster.start("b", ManualCluster.diskWithLog(ManualCluster.configuration("a", "b", "c"), 1, 1));
        cluster.step("b", new Input.Rejoining());
        LogPosition logEnd = new LogPosition(1, 2);
        cluster.step("b", new Input.LogReportReceived(id("a"), new LogReport(5, logEnd, logEnd, List.of())));
        cluster.step("b", new Input.LogReportReceived(id("c"), new LogReport(4, logEnd, logEnd, List.of())));

        cluster.deliver("b", "c", new VoteRequest(5, /* preVote= */ false, 2, 1, OptionalLong.empty()));
        cluster.deliver("b", "c", new VoteRequest(6, /* preVote= */ false, 2, 1, OptionalLong.empty()));

        assertThat(cluster.sentTo("c", VoteResponse.class))
                .containsExactly(
                        new VoteResponse(5, false, /* granted= */ false),
                        new VoteResponse(6, false, /* granted= */ true));
    }

    @Test
    void aLeaderIgnoresAStaleReportThatItsDiskWasRolledBack() {
        cluster.elect("a");
        LogReport staleReport = new LogReport(0, LogPosition.START, LogPosition.START, List.of(incarnation("a")));

        assertThat(cluster.state("a").isRolledBack(staleReport)).isFalse();
    }
}
