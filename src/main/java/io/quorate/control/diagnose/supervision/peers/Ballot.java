package io.quorate.control.diagnose.supervision.peers;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.nodes.PeerNode;
import io.quorate.model.nodes.Tally;
import io.quorate.model.nodes.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The votes on one uninterrupted failure of one server, within one leader's term. Guarded by {@link Voting}'s lock. */
final class Ballot {

    /** For this long after the ballot opens, votes are requested at the fast interval instead of the normal one. */
    private static final Duration FAST_POLLING_PERIOD = Duration.ofSeconds(3);

    private static final Duration FAST_INTERVAL = Duration.ofMillis(100);
    private static final Duration NORMAL_INTERVAL = Duration.ofMillis(800);

    /** A voter's reply. */
    record Answer(Vote.State state, String detail) {
        static final Answer NO_REPLY = new Answer(Vote.State.UNKNOWN, "the node did not answer in time");

        /**
         * Converts a node's probe to its vote. A server that replies with an error counts as reached. A failed name
         * lookup says nothing about the server.
         */
        static Answer of(Observation attempt) {
            if (attempt.lastChecked().isEmpty() || attempt.observer().isPresent()) {
                return new Answer(Vote.State.UNKNOWN, "the node does not probe this server");
            }
            return attempt.failure()
                    .map(failure -> new Answer(stateOf(failure), failure.message()))
                    .orElse(new Answer(Vote.State.REACHED, ""));
        }

        private static Vote.State stateOf(ProbeFailure failure) {
            if (failure.isUnreachable()) {
                return Vote.State.FAILED;
            }
            return failure.kind() == ProbeFailure.Kind.UNKNOWN_HOST ? Vote.State.UNKNOWN : Vote.State.REACHED;
        }
    }

    private record ReceivedAnswer(Answer answer, Instant requestedAt) {}

    private final InstanceKey server;
    private final Instant failingSince;
    private final long epoch;
    private final Instant openedAt;
    private final Runnable onChange;
    private final Map<String, ReceivedAnswer> answersByNode = new HashMap<>();
    private final Set<String> nodesAwaitingReply = new HashSet<>();
    private final Set<Tally.Verdict> reportedVerdicts = new HashSet<>();
    /**
     * The start of the vote timeout: when the ballot opened, or the last time that a count of the votes gave a verdict.
     */
    private Instant timeoutStartedAt;

    Ballot(Observation failedObservation, long epoch, Instant now, Runnable onChange) {
        this.server = failedObservation.key();
        this.failingSince = failedObservation.failingSince().orElseThrow();
        this.epoch = epoch;
        this.openedAt = now;
        this.timeoutStartedAt = now;
        this.onChange = onChange;
    }

    InstanceKey server() {
        return server;
    }

    long epoch() {
        return epoch;
    }

    boolean isForSameFailure(Observation failedObservation) {
        return failedObservation.failingSince().equals(Optional.of(failingSince));
    }

    /**
     * Returns whether to request the node's vote now. If so, the caller must then call {@link #recordAnswer}.
     *
     * @param isLargeOutage the fast interval then applies only to active nodes that have not confirmed the failure
     */
    boolean beginRequest(PeerNode node, Instant now, boolean isLargeOutage) {
        ReceivedAnswer lastAnswer = answersByNode.get(node.id());
        boolean hasConfirmed = lastAnswer != null && lastAnswer.answer().state() == Vote.State.FAILED;
        boolean isUrgent = isInFastPollingPeriod(now) && (!isLargeOutage || (node.isActive() && !hasConfirmed));
        Duration requestInterval = isUrgent ? FAST_INTERVAL : NORMAL_INTERVAL;
        return (lastAnswer == null || !isWithin(lastAnswer.requestedAt(), requestInterval, now))
                && nodesAwaitingReply.add(node.id());
    }

    void recordAnswer(String node, Answer answer, Instant requestedAt) {
        nodesAwaitingReply.remove(node);
        ReceivedAnswer previousAnswer = answersByNode.put(node, new ReceivedAnswer(answer, requestedAt));
        if (previousAnswer == null || previousAnswer.answer().state() != answer.state()) {
            onChange.run();
        }
    }

    /** Reports no change, because the leader counts the votes right afterwards. */
    void recordOwnAnswer(String leader, Answer answer, Instant now) {
        answersByNode.put(leader, new ReceivedAnswer(answer, now));
    }

    Tally countVotes(List<PeerNode> nodes, Set<String> impairedNodes, PeerSettings settings, Instant now) {
        List<Vote> votes = nodes.stream()
                .map(node -> voteOf(node, impairedNodes.contains(node.id()), settings.voteLifetime(), now))
                .toList();
        if (new Tally(server, failingSince, votes, false).verdict() != Tally.Verdict.OPEN) {
            timeoutStartedAt = now;
        }
        return new Tally(server, failingSince, votes, now.isAfter(timeoutStartedAt.plus(settings.voteTimeout())));
    }

    private Vote voteOf(PeerNode node, boolean isImpaired, Duration lifetime, Instant now) {
        ReceivedAnswer lastAnswer = answersByNode.get(node.id());
        if (lastAnswer == null) {
            return node.isActive()
                    ? Vote.of(node, Vote.State.PENDING, "")
                    : Vote.of(node, Vote.State.UNKNOWN, "the node is down or partitioned");
        }
        Answer answer = isWithin(lastAnswer.requestedAt(), lifetime, now) ? lastAnswer.answer() : Answer.NO_REPLY;
        return isImpaired && answer.state() == Vote.State.FAILED
                ? Vote.of(node, Vote.State.UNKNOWN, "the node cannot reach most servers")
                : Vote.of(node, answer.state(), answer.detail());
    }

    /**
     * Whether to log the tally. Returns true at most once for each verdict, in two cases: the vote has timed out, or
     * other nodes still reach the server after the fast polling period. By then, a few lost pings cannot explain the
     * failure.
     */
    boolean shouldReport(Tally tally, Instant now) {
        return (tally.isOverdue() || (tally.verdict() == Tally.Verdict.REFUTED && !isInFastPollingPeriod(now)))
                && reportedVerdicts.add(tally.verdict());
    }

    private boolean isInFastPollingPeriod(Instant now) {
        return isWithin(openedAt, FAST_POLLING_PERIOD, now);
    }

    /**
     * Whether {@code now} lies in the span that begins at {@code from}. False if the clock was set back to before
     * {@code from}.
     */
    private static boolean isWithin(Instant from, Duration span, Instant now) {
        return !now.isBefore(from) && now.isBefore(from.plus(span));
    }
}
