package io.quorate.model.nodes;

import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The votes of all nodes on a server that the leader cannot reach.
 *
 * @param since the start of the leader's first failed attempt, on the leader's clock
 * @param isOverdue whether the vote has been undecided for longer than {@code FailureAgreementTimeoutSeconds}
 */
public record Tally(InstanceKey server, Instant since, List<Vote> votes, boolean isOverdue) {

    /** The outcome of the vote. Only a confirmed failure is recovered automatically. */
    public enum Verdict {
        CONFIRMED,
        REFUTED,
        OPEN
    }

    public Tally {
        votes = List.copyOf(votes);
    }

    public int voterCount() {
        return (int) votes.stream().filter(Vote::countsTowardMajority).count();
    }

    /** The number of votes needed to confirm a failure: a majority of all voters, including voters that are down. */
    public int requiredVotes() {
        return voterCount() / 2 + 1;
    }

    public int count(Vote.State state) {
        return (int) votes.stream()
                .filter(vote -> vote.countsTowardMajority() && vote.state() == state)
                .count();
    }

    public Verdict verdict() {
        if (count(Vote.State.FAILED) >= requiredVotes()) {
            return Verdict.CONFIRMED;
        }
        return count(Vote.State.REACHED) > Math.max(0, voterCount() - requiredVotes()) ? Verdict.REFUTED : Verdict.OPEN;
    }

    /**
     * Returns a one-line summary. It contains no timestamps, so it changes only when the votes or the verdict change.
     */
    public String describe() {
        String result = switch (verdict()) {
            case CONFIRMED -> "failure confirmed by vote";
            case REFUTED -> "failure refuted by vote";
            case OPEN -> isOverdue ? "NoAgreement" : "vote in progress";
        };
        return result + ": " + count(Vote.State.FAILED) + " of " + voterCount() + " nodes cannot reach " + server + ", "
                + requiredVotes() + " needed ("
                + votes.stream().map(Vote::describe).collect(Collectors.joining("; ")) + ")";
    }
}
