package io.quorate.control.diagnose.supervision.peers;

import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.nodes.PeerNode;
import io.quorate.model.nodes.Tally;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs on the leader and collects the nodes' votes on failed servers. Each node is asked repeatedly for as long as the
 * leader cannot reach the server. */
final class Voting implements Agreement {

    static final String TOPIC = "vote";

    private static final Logger LOG = LoggerFactory.getLogger(Voting.class);

    private static final int MAX_BALLOTS_COUNTED_EACH_TIME = 20;
    private static final int LARGE_OUTAGE_BALLOTS = 10;

    private final PeerChannel channel;
    private final Supplier<PeerSettings> settings;
    private final Supplier<Leadership> leadership;
    private final Supplier<Set<String>> impairedNodes;
    private final Audit audit;
    private final InstantSource clock;
    private final Map<InstanceKey, Ballot> ballots = new TreeMap<>();
    private List<Tally> tallies = List.of();
    private Instant talliesExpiry = Instant.MIN;
    private long refutedVoteCount;
    private long overdueVoteCount;

    Voting(
            PeerChannel channel,
            Supplier<PeerSettings> settings,
            Supplier<Leadership> leadership,
            Supplier<Set<String>> impairedNodes,
            Audit audit,
            InstantSource clock) {
        this.channel = channel;
        this.settings = settings;
        this.leadership = leadership;
        this.impairedNodes = impairedNodes;
        this.audit = audit;
        this.clock = clock;
    }

    @Override
    public Set<String> codesRequiringVote() {
        return settings.get().codesRequiringVote();
    }

    @Override
    public synchronized Optional<Tally> openVote(Observation failedObservation, Runnable onChange) {
        Leadership currentLeadership = leadership.get();
        if (!settings.get().isVotingEnabled() || !currentLeadership.isLeader()) {
            return Optional.empty();
        }
        List<PeerNode> nodes = channel.nodes();
        Ballot ballot = ballots.get(failedObservation.key());
        if (ballot == null
                || ballot.epoch() != currentLeadership.epoch()
                || !ballot.isForSameFailure(failedObservation)) {
            ballot = new Ballot(failedObservation, currentLeadership.epoch(), clock.instant(), onChange);
            ballots.put(failedObservation.key(), ballot);
            requestVotes(ballot, nodes);
        }
        ballot.recordOwnAnswer(channel.self(), Ballot.Answer.of(failedObservation), clock.instant());
        return Optional.of(countVotes(ballot, nodes));
    }

    @Override
    public synchronized void closeVote(InstanceKey server) {
        ballots.remove(server);
    }

    synchronized void tick() {
        long epoch = leadership.get().epoch();
        ballots.values()
                .removeIf(ballot -> ballot.epoch() != epoch || !settings.get().isVotingEnabled());
        List<PeerNode> nodes = ballots.isEmpty() ? List.of() : channel.nodes();
        for (Ballot ballot : ballots.values()) {
            requestVotes(ballot, nodes);
            Tally tally = countVotes(ballot, nodes);
            if (ballot.shouldReport(tally, clock.instant())) {
                report(tally);
            }
        }
    }

    private void requestVotes(Ballot ballot, List<PeerNode> nodes) {
        Instant now = clock.instant();
        boolean isLargeOutage = ballots.size() > LARGE_OUTAGE_BALLOTS;
        for (PeerNode node : nodes) {
            if (!node.id().equals(channel.self()) && ballot.beginRequest(node, now, isLargeOutage)) {
                channel.ask(
                                node.id(),
                                TOPIC,
                                PeerCodec.encode(ballot.server()),
                                settings.get().voteLifetime())
                        .thenApply(reply -> PeerCodec.decode(reply, Ballot.Answer.class))
                        .exceptionally(failure -> Ballot.Answer.NO_REPLY)
                        .thenAccept(answer -> recordAnswer(ballot, node.id(), answer, now));
            }
        }
    }

    private synchronized void recordAnswer(Ballot ballot, String node, Ballot.Answer answer, Instant requestedAt) {
        ballot.recordAnswer(node, answer, requestedAt);
    }

    private Tally countVotes(Ballot ballot, List<PeerNode> nodes) {
        return ballot.countVotes(nodes, impairedNodes.get(), settings.get(), clock.instant());
    }

    private void report(Tally tally) {
        if (tally.isOverdue()) {
            overdueVoteCount++;
        } else {
            refutedVoteCount++;
        }
        LOG.warn("{}", tally.describe());
        audit.record(
                tally.isOverdue() ? "no-agreement" : "failure-refuted",
                Optional.of(tally.server()),
                "",
                tally.describe());
    }

    synchronized Optional<Tally> tally(InstanceKey server) {
        return Optional.ofNullable(ballots.get(server)).map(ballot -> countVotes(ballot, channel.nodes()));
    }

    /** For reports only. In a large outage, the findings of every cluster ask for this list, so it is reused briefly. */
    synchronized List<Tally> tallies(List<PeerNode> nodes) {
        Instant now = clock.instant();
        if (ballots.size() <= MAX_BALLOTS_COUNTED_EACH_TIME || !now.isBefore(talliesExpiry)) {
            tallies = ballots.values().stream()
                    .map(ballot -> countVotes(ballot, nodes))
                    .toList();
            talliesExpiry = ballots.size() <= MAX_BALLOTS_COUNTED_EACH_TIME ? Instant.MIN : now.plusSeconds(1);
        }
        return tallies;
    }

    synchronized long refutedVoteCount() {
        return refutedVoteCount;
    }

    synchronized long overdueVoteCount() {
        return overdueVoteCount;
    }
}
