package io.quorate.service.api.v2;

import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.Tally;
import io.quorate.model.nodes.Vote;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("The nodes' votes on the sources that the leader cannot reach now.")
public record VotesDocument(
        @ApiDoc("The number of suspected failures that the nodes rejected in a vote while this process was the leader.")
        long refuted,

        @ApiDoc("The number of votes that timed out while this process was the leader.")
        long overdue,

        List<TallyDocument> tallies) {

    @ApiDoc("The votes on one server.")
    public record TallyDocument(
            String instance,
            Tally.Verdict verdict,

            @ApiDoc("Whether the vote has been open for longer than FailureAgreementTimeoutSeconds.")
            boolean overdue,

            @ApiDoc("The number of nodes that must vote 'failed' to confirm the failure.")
            int requiredVotes,

            @ApiDoc("When the leader first failed to reach the server.")
            Instant since,

            String summary,
            List<VoteDocument> votes) {

        static TallyDocument of(Tally tally) {
            return new TallyDocument(
                    tally.server().toString(),
                    tally.verdict(),
                    tally.isOverdue(),
                    tally.requiredVotes(),
                    tally.since(),
                    tally.describe(),
                    tally.votes().stream()
                            .map(vote -> new VoteDocument(
                                    vote.node(),
                                    vote.dataCenter(),
                                    vote.countsTowardMajority(),
                                    vote.state(),
                                    vote.detail()))
                            .toList());
        }
    }

    @ApiDoc("One node's vote.")
    public record VoteDocument(
            String node,
            Optional<String> dataCenter,

            @ApiDoc("Whether the vote counts; false for a Raft learner.")
            boolean isCounted,

            Vote.State state,

            @ApiDoc("The error that the node got from the server, or the reason why the node has not voted.")
            String detail) {}

    public static VotesDocument of(NodesReport report) {
        return new VotesDocument(
                report.refutedVoteCount(),
                report.overdueVoteCount(),
                report.tallies().stream().map(TallyDocument::of).toList());
    }
}
