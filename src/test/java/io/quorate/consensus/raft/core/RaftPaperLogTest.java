package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.configuration;
import static io.quorate.consensus.raft.core.ManualCluster.diskWithLog;
import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.AppendResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the Raft paper's claims about log replication and commitment (§5.3, §5.4). */
class RaftPaperLogTest {

    private static Entry entry(long index, long term) {
        return new Entry(index, term, 0, new Entry.Command(Optional.empty(), Bytes.EMPTY));
    }

    private static AppendRequest append(long term, long prevIndex, long prevTerm, long commitIndex, Entry... entries) {
        return new AppendRequest(term, prevIndex, prevTerm, List.of(entries), commitIndex, 1);
    }

    private final ManualCluster cluster = new ManualCluster(ManualCluster.SETTINGS);

    private ManualNode startFollower(long... terms) {
        cluster.start("b");
        return cluster.start("a", diskWithLog(configuration("a", "b", "c"), terms));
    }

    private AppendResponse responseTo(AppendRequest request) {
        cluster.deliver("a", "b", request);
        List<AppendResponse> responses = cluster.sentTo("b", AppendResponse.class);
        return responses.get(responses.size() - 1);
    }

    @Test
    void aStaleAppendDoesNotTruncateNewerEntries() {
        ManualNode follower = startFollower(1, 1);
        responseTo(append(2, 2, 1, 0, entry(3, 2), entry(4, 2), entry(5, 2)));
        AppendResponse staleResponse = responseTo(append(2, 2, 1, 0, entry(3, 2)));
        assertThat(staleResponse.accepted()).isTrue();
        assertThat(staleResponse.index()).isEqualTo(3);
        assertThat(follower.state.log().lastIndex()).isEqualTo(5);
    }

    @Test
    void aConflictingEntryAndAllLaterEntriesAreTruncated() {
        ManualNode follower = startFollower(1, 1, 2, 2, 2);
        responseTo(append(3, 2, 1, 0, entry(3, 3)));
        assertThat(cluster.logTerms("a")).containsExactly(1L, 1L, 3L);
        assertThat(follower.disk.log().lastIndex()).isEqualTo(3);
    }

    @Test
    void aFollowerCommitsOnlyEntriesThatTheRequestVerified() {
        ManualNode follower = startFollower(1, 1, 2, 2, 2);
        responseTo(append(3, 2, 1, 5));
        assertThat(follower.state.commitIndex()).isEqualTo(2);
        responseTo(append(3, 2, 1, 9, entry(3, 2)));
        assertThat(follower.state.commitIndex()).isEqualTo(3);
    }

    @Test
    void aMismatchedAppendIsRejectedWithTheLastIndexThatMayMatch() {
        startFollower(1, 1, 2, 2);
        assertThat(responseTo(append(5, 9, 5, 0)))
                .extracting(AppendResponse::accepted, AppendResponse::index)
                .containsExactly(false, 4L);
        assertThat(responseTo(append(5, 4, 5, 0)))
                .extracting(AppendResponse::index, AppendResponse::conflictTerm)
                .containsExactly(3L, 2L);
        assertThat(responseTo(append(5, 3, 1, 0)))
                .extracting(AppendResponse::index, AppendResponse::conflictTerm)
                .containsExactly(2L, 1L);
    }

    @Test
    void overwritingACommittedEntryStopsTheNode() {
        startFollower(1, 1, 2);
        responseTo(append(2, 3, 2, 3));
        assertThatThrownBy(() -> cluster.deliver("a", "b", append(3, 2, 1, 3, entry(3, 3))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("FOLLOWER of term 3")
                .hasMessageContaining("entry 3 is committed");
    }

    @Test
    void aNodeStopsWhenItSeesTwoLeadersInOneTerm() {
        cluster.start("c");
        startFollower(1, 1);
        responseTo(append(3, 2, 1, 0));
        assertThatThrownBy(() -> cluster.deliver("a", "c", append(3, 2, 1, 0)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("c claims to be the leader in the same term as b");
    }

    @Test
    void aFollowerWaitsForItsDiskBeforeAcknowledgingEntriesButNotHeartbeats() {
        ManualNode follower = startFollower(1, 1);
        responseTo(append(2, 2, 1, 0));
        follower.isDiskStalled = true;
        int packetsSentBefore = cluster.sentPackets.size();
        cluster.deliver("a", "b", append(2, 2, 1, 0, entry(3, 2)));
        assertThat(cluster.sentPackets).hasSize(packetsSentBefore);
        AppendResponse heartbeatResponse = responseTo(append(2, 3, 2, 0));
        assertThat(heartbeatResponse.accepted()).isTrue();
        assertThat(heartbeatResponse.index()).isEqualTo(2);
        follower.sync();
        assertThat(cluster.sentTo("b", AppendResponse.class))
                .last()
                .extracting(AppendResponse::index)
                .isEqualTo(3L);
    }

    /** Raft paper, figure 8. */
    @Test
    void anEntryOfAnEarlierTermIsNotCommittedByCountingReplicas() {
        cluster.start("a", diskWithLog(configuration("a", "b", "c"), 1, 2));
        cluster.start("b", diskWithLog(configuration("a", "b", "c"), 1));
        cluster.start("c", diskWithLog(configuration("a", "b", "c"), 1));
        cluster.dropFilter = packet -> packet.message() instanceof AppendRequest request
                && request.entries().stream().anyMatch(e -> e.content() instanceof Entry.NoOp);
        while (cluster.leader().isEmpty()) {
            cluster.run(ManualCluster.TICK);
        }
        ManualNode leader = cluster.leader().get();
        assertThat(leader.id).isEqualTo(id("a"));
        cluster.dropFilter = packet -> false;
        cluster.isolate("c");
        // b receives only the entry of term 2, which is then stored on a majority.
        cluster.node("b")
                .step(new Input.Received(
                        id("a"),
                        leader.incarnation,
                        append(leader.state.term(), 1, 1, 0, leader.state.log().entry(2))));
        assertThat(leader.state.commitIndex()).isLessThan(2);
        Output output = leader.step(new Input.Received(
                id("b"), cluster.node("b").incarnation, new AppendResponse(leader.state.term(), true, 2, 0, 1)));
        assertThat(output.applyUpToIndex()).isEmpty();
        assertThat(leader.state.commitIndex()).isLessThan(2);
        cluster.deliverAll();
        cluster.run(Duration.ofMillis(300));
        assertThat(leader.state.commitIndex())
                .as("commit index after an entry of the leader's own term is replicated")
                .isGreaterThanOrEqualTo(3);
    }

    /** Raft thesis §10.2.1. */
    @Test
    void theLeaderReplicatesBeforeItsDiskSyncButCountsItsOwnCopyOnlyAfterwards() {
        ManualCluster threeNodeCluster = ManualCluster.bootstrapped("a", "b", "c");
        ManualNode leader = threeNodeCluster.elect();
        leader.isDiskStalled = true;
        threeNodeCluster.isolate("c");
        long index = threeNodeCluster.propose("a", "x");
        threeNodeCluster.deliverAll();
        assertThat(threeNodeCluster.state("b").log().lastIndex()).isEqualTo(index);
        assertThat(leader.state.commitIndex()).isLessThan(index);
        leader.sync();
        assertThat(leader.state.commitIndex()).isEqualTo(index);
        assertThat(leader.appliedEntries).hasSize((int) index);
    }

    /** Raft thesis §10.2.1. */
    @Test
    void aLeaderWithASlowDiskCommitsOnFollowerAcknowledgementsAlone() {
        ManualCluster threeNodeCluster = ManualCluster.bootstrapped("a", "b", "c");
        ManualNode leader = threeNodeCluster.elect();
        leader.isDiskStalled = true;
        long index = threeNodeCluster.propose("a", "x");
        threeNodeCluster.deliverAll();
        assertThat(leader.state.commitIndex()).isEqualTo(index);
        assertThat(leader.state.durableIndex()).isLessThan(index);
        assertThat(leader.appliedEntries).hasSize((int) index);
    }

    @Test
    void aLateSyncDoesNotMarkOverwrittenEntriesAsDurable() {
        ManualNode follower = startFollower(1, 1);
        follower.isDiskStalled = true;
        Output firstOutput = follower.step(new Input.Received(
                id("b"), ManualCluster.incarnation("b"), append(2, 2, 1, 0, entry(3, 2), entry(4, 2), entry(5, 2))));
        follower.step(new Input.Received(
                id("b"), ManualCluster.incarnation("b"), append(3, 3, 2, 0, entry(4, 3), entry(5, 3))));
        follower.step(new Input.Persisted(firstOutput.token()));
        assertThat(follower.state.durableIndex()).isEqualTo(3);
        follower.sync();
        assertThat(follower.state.durableIndex()).isEqualTo(5);
    }

    @Test
    void entryTimestampsNeverDecrease() {
        ManualCluster singleNodeCluster = ManualCluster.bootstrapped("a");
        singleNodeCluster.elect();
        singleNodeCluster.step(
                "a", new Input.Propose(List.of(new Input.Proposal(1, Optional.empty(), Bytes.EMPTY)), 5000));
        singleNodeCluster.step(
                "a", new Input.Propose(List.of(new Input.Proposal(2, Optional.empty(), Bytes.EMPTY)), 4000));
        assertThat(singleNodeCluster.node("a").appliedEntries)
                .extracting(Entry::stampMillis)
                .containsExactly(0L, 5000L, 5000L);
    }
}
