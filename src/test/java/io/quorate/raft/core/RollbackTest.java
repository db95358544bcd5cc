package io.quorate.raft.core;

import static io.quorate.raft.core.TinyGroup.id;
import static io.quorate.raft.core.TinyGroup.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.log.DurableState;
import io.quorate.raft.core.log.LogPosition;
import io.quorate.raft.core.message.AppendResponse;
import io.quorate.raft.core.message.LogReport;
import io.quorate.raft.core.message.VoteRequest;
import io.quorate.raft.core.message.VoteResponse;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** A node starts from an older copy of its store. */
class RollbackTest {

    private final TinyGroup group = TinyGroup.bootstrapped("a", "b", "c");

    /** Leader a and follower b commit entries that c lacks; then b gets its earlier disk back. Returns the last index. */
    private long rollBackBWhileCLags() {
        group.elect("a");
        group.run(Duration.ofSeconds(1));
        DurableState copy = group.node("b").disk;
        group.node("c").crash();
        long last = 0;
        for (int i = 0; i < 20; i++) {
            last = group.propose("a", "key" + i);
        }
        group.run(Duration.ofMillis(300));
        assertThat(group.state("a").commitIndex()).isEqualTo(last);
        group.node("b").crash();
        group.node("b").disk = copy;
        return last;
    }

    private void restart(String name) {
        group.node(name).restart();
        group.step(name, new Input.Rejoining());
    }

    private void report(String from, String to) {
        group.step(to, new Input.Reported(id(from), group.state(from).report()));
    }

    @Test
    void theLeaderStopsCountingAFollowerThatLostAcknowledgedEntries() {
        long last = rollBackBWhileCLags();
        restart("b");
        group.run(Duration.ofMillis(300));

        assertThat(group.peer("a", "b").isAdmitted()).isFalse();
        assertThat(group.state("b").isRolledBack(group.state("a").report())).isTrue();
        assertThat(group.state("b").whyNotReady()).isPresent();
        group.propose("a", "more");
        group.run(Duration.ofMillis(300));
        assertThat(group.state("a").commitIndex()).isEqualTo(last);
    }

    @Test
    void aLateRejectionIsNoRollback() {
        group.elect("a");
        long round = group.state("a").round();
        long last = group.propose("a", "key");
        group.settle();

        group.deliver("a", "b", new AppendResponse(group.state("a").term(), false, last - 1, 1, round));

        assertThat(group.peer("a", "b").match()).isEqualTo(last);
        assertThat(group.state("a").report().rolledBack()).isEmpty();
    }

    @Test
    void noLeaderIsElectedWithoutEntriesThatWereReportedAsCommitted() {
        long last = rollBackBWhileCLags();
        group.isolate("a");
        restart("b");
        restart("c");
        report("a", "b");
        group.run(Duration.ofSeconds(30));

        assertThat(group.leader()).isEmpty();
        assertThat(group.state("b").whyNotReady()).isPresent();

        group.heal();
        assertThat(group.elect().id).isEqualTo(id("a"));
        group.run(Duration.ofSeconds(1));
        assertThat(group.state("b").commitIndex()).isGreaterThan(last);
        assertThat(group.state("b").whyNotReady()).isEmpty();
    }

    /** After a restart, node a knows that it has the entries, but not that they are committed. */
    @Test
    void theNodeWithTheLongestLogWinsEvenIfItRestartsLast() {
        rollBackBWhileCLags();
        group.node("a").crash();
        restart("b");
        restart("c");
        report("b", "c");
        report("c", "b");
        group.run(Duration.ofMillis(2_800));
        assertThat(group.leader()).isEmpty();

        restart("a");
        for (String other : List.of("b", "c")) {
            report("a", other);
            report(other, "a");
        }

        assertThat(group.elect().id).isEqualTo(id("a"));
    }

    @Test
    void aRestartedMajorityElectsALeaderWithoutTheVoterThatIsDown() {
        group.elect("a");
        group.run(Duration.ofSeconds(1));
        group.node("a").crash();
        restart("b");
        restart("c");
        report("b", "c");
        report("c", "b");

        assertThat(group.elect().id).isNotEqualTo(id("a"));
    }

    @Test
    void aStartedNodeGrantsNoVoteInATermThatHadBegunBefore() {
        group.start("b", TinyGroup.disk(TinyGroup.configuration("a", "b", "c"), 1, 1));
        group.step("b", new Input.Rejoining());
        LogPosition end = new LogPosition(1, 2);
        group.step("b", new Input.Reported(id("a"), new LogReport(5, end, end, List.of())));
        group.step("b", new Input.Reported(id("c"), new LogReport(4, end, end, List.of())));

        group.deliver("b", "c", new VoteRequest(5, false, 2, 1, OptionalLong.empty()));
        group.deliver("b", "c", new VoteRequest(6, false, 2, 1, OptionalLong.empty()));

        assertThat(group.sentTo("c", VoteResponse.class))
                .containsExactly(new VoteResponse(5, false, false), new VoteResponse(6, false, true));
    }

    @Test
    void aNodeThatLeadsKeepsItsIncarnation() {
        group.elect("a");
        LogReport stale = new LogReport(0, LogPosition.START, LogPosition.START, List.of(incarnation("a")));

        assertThat(group.state("a").isRolledBack(stale)).isFalse();
    }
}
