package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.configuration;
import static io.quorate.consensus.raft.core.ManualCluster.diskWithLog;
import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.AppendResponse;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which candidates a voter grants its vote to (Raft paper §5.2, §5.4.1), and which it ignores (end of §6; thesis
 * §4.2.3, §9.6).
 */
class RaftPaperVoteTest {

    private final ManualCluster cluster = new ManualCluster(ManualCluster.SETTINGS);

    private ManualNode startVoter(long... logEntryTerms) {
        cluster.start("b");
        cluster.start("c");
        return cluster.start("a", diskWithLog(configuration("a", "b", "c"), logEntryTerms));
    }

    private static VoteRequest request(long term, boolean preVote, long lastIndex, long lastTerm) {
        return new VoteRequest(term, preVote, lastIndex, lastTerm, OptionalLong.empty());
    }

    private VoteResponse responseTo(String from, VoteRequest request) {
        cluster.deliver("a", from, request);
        List<VoteResponse> responses = cluster.sentTo(from, VoteResponse.class);
        return responses.get(responses.size() - 1);
    }

    @ParameterizedTest(name = "candidate with last index {0} and last term {1}: granted {2}")
    @CsvSource({"3, 2, true", "4, 2, true", "2, 2, false", "9, 1, false", "1, 3, true"})
    void aVoteIsGrantedOnlyIfTheCandidatesLogIsAtLeastAsUpToDate(long lastIndex, long lastTerm, boolean granted) {
        startVoter(1, 2, 2);
        assertThat(responseTo("b", request(5, false, lastIndex, lastTerm)).granted())
                .isEqualTo(granted);
        assertThat(cluster.state("a").term()).isEqualTo(5);
    }

    @Test
    void aVoterVotesForOneCandidatePerTermEvenIfAskedAgain() {
        startVoter(1, 2);
        assertThat(responseTo("b", request(5, false, 2, 2)).granted()).isTrue();
        assertThat(responseTo("c", request(5, false, 2, 2)).granted()).isFalse();
        assertThat(responseTo("b", request(5, false, 2, 2)).granted()).isTrue();
        assertThat(responseTo("c", request(6, false, 2, 2)).granted()).isTrue();
    }

    @Test
    void aFollowerWithoutALeaderReportsWhyItsTermChanged() {
        startVoter(1, 2);
        Input receivedVoteRequest = new Input.Received(id("b"), cluster.node("b").incarnation, request(5, false, 2, 2));
        assertThat(cluster.step("a", receivedVoteRequest).leadership())
                .hasValueSatisfying(change -> assertThat(change.reason()).isEqualTo("b campaigns in term 5"));
    }

    @Test
    void aVoteIsSentOnlyAfterItIsDurable() {
        ManualNode voter = startVoter(1, 2);
        voter.isDiskStalled = true;
        cluster.deliver("a", "b", request(5, false, 2, 2));
        assertThat(cluster.sentTo("b", VoteResponse.class)).isEmpty();
        voter.crash();
        voter.restart();
        assertThat(voter.state.votedFor()).isEmpty();
        voter.isDiskStalled = false;
        cluster.run(Duration.ofSeconds(1));
        cluster.deliver("a", "b", request(7, false, 2, 2));
        assertThat(voter.disk.votedFor()).contains(id("b"));
        assertThat(cluster.sentTo("b", VoteResponse.class)).last().isEqualTo(new VoteResponse(7, false, true));
    }

    @Test
    void aPreVoteChangesNeitherTermNorVote() {
        ManualNode voter = startVoter(1, 2);
        assertThat(responseTo("b", request(9, true, 2, 2))).isEqualTo(new VoteResponse(9, true, true));
        assertThat(responseTo("c", request(9, true, 2, 2)).granted()).isTrue();
        assertThat(voter.state.term()).isEqualTo(2);
        assertThat(voter.state.votedFor()).isEmpty();
    }

    /** The stale candidate and the stale leader must learn the higher term, or they would be stuck forever. */
    @Test
    void stalePreVotesAndHeartbeatsAreAnsweredWithTheCurrentTerm() {
        startVoter(1, 7);
        assertThat(responseTo("b", request(3, true, 9, 2))).isEqualTo(new VoteResponse(7, true, false));
        cluster.deliver("a", "c", new AppendRequest(3, 0, 0, List.of(), 0, 4));
        assertThat(cluster.sentTo("c", AppendResponse.class))
                .last()
                .extracting(AppendResponse::term)
                .isEqualTo(7L);
    }

    @Test
    void aVoterWithRecentLeaderContactIgnoresCandidatesAndTheirTerms() {
        ManualNode voter = startVoter(1, 2);
        cluster.deliver("a", "b", new AppendRequest(2, 2, 2, List.of(), 0, 1));
        cluster.now += Duration.ofMillis(999).toNanos();
        assertThat(responseTo("c", request(8, false, 9, 9)).granted()).isFalse();
        assertThat(responseTo("c", request(8, true, 9, 9)).granted()).isFalse();
        assertThat(voter.state.term()).isEqualTo(2);
        assertThat(voter.state.leader()).contains(id("b"));
        cluster.now += Duration.ofMillis(2).toNanos();
        assertThat(responseTo("c", request(8, false, 9, 9)).granted()).isTrue();
    }

    /** The node's last leader contact was kept only in memory, and that leader may still hold a lease. */
    @Test
    void aRestartedNodeGrantsNoVoteForOneElectionTimeout() {
        ManualNode voter = startVoter(1, 2);
        voter.crash();
        voter.restart();
        assertThat(responseTo("b", request(5, false, 2, 2)).granted()).isFalse();
        cluster.now += Duration.ofMillis(1001).toNanos();
        assertThat(responseTo("b", request(5, false, 2, 2)).granted()).isTrue();
    }

    @Test
    void aNodeOutsideItsOwnConfigurationStillGrantsVotes() {
        cluster.start("b");
        cluster.start("a", diskWithLog(configuration("b", "c"), 1, 2));
        assertThat(responseTo("b", request(5, false, 2, 2)).granted()).isTrue();
    }

    @Test
    void aTransferTargetGetsAVoteDespiteRecentLeaderContactUnlessTheTransferWasAborted() {
        startVoter(1, 2);
        cluster.deliver("a", "b", new AppendRequest(2, 2, 2, List.of(), 0, 10));
        VoteRequest staleRequest = new VoteRequest(3, false, 2, 2, OptionalLong.of(9));
        assertThat(responseTo("c", staleRequest).granted()).isFalse();
        VoteRequest validRequest = new VoteRequest(3, false, 2, 2, OptionalLong.of(10));
        assertThat(responseTo("c", validRequest).granted()).isTrue();
    }

    @Test
    void anotherIncarnationOfAVoterIsNotCounted() {
        cluster.start("a", diskWithLog(configuration("a", "b", "c"), 1, 2));
        cluster.start("b", ManualCluster.incarnation("another disk of b"));
        cluster.start("c");
        cluster.run(Duration.ofSeconds(3));
        assertThat(cluster.state("a").role()).isEqualTo(Role.LEADER);
        assertThat(cluster.peer("a", "b").isAdmitted()).isFalse();
        cluster.node("c").crash();
        cluster.run(Duration.ofSeconds(3));
        assertThat(cluster.state("a").role()).isNotEqualTo(Role.LEADER);
        assertThat(cluster.state("b").log().lastIndex())
                .as("b still receives entries")
                .isEqualTo(3);
    }
}
