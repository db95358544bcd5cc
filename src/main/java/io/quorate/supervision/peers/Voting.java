package io.quorate.supervision.peers;

import io.quorate.audit.Audit;
import io.quorate.log.Leadership;
import io.quorate.log.peer.PeerChannel;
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

    private final PeerChannel channel;
    private final Supplier<PeerSettings> settings;
    private final Supplier<Leadership> leadership;
    private final Supplier<Set<String>> impaired;
    private final Audit audit;
    private final InstantSource clock;
    private final Map<InstanceKey, Ballot> ballots = new TreeMap<>();
    private long refuted;
    private long overdue;

    Voting(
            PeerChannel channel,
            Supplier<PeerSettings> settings,
            Supplier<Leadership> leadership,
            Supplier<Set<String>> impaired,
            Audit audit,
            InstantSource clock) {
        this.channel = channel;
        this.settings = settings;
        this.leadership = leadership;
        this.impaired = impaired;
        this.audit = audit;
        this.clock = clock;
    }

    @Override
    public Set<String> votedCodes() {
        return settings.get().votedCodes();
    }

    @Override
    public synchronized Optional<Tally> poll(Observation failing, Runnable onChange) {
        Leadership current = leadership.get();
        if (!settings.get().votes() || !current.isLeader()) {
            return Optional.empty();
        }
        List<PeerNode> nodes = channel.nodes();
        Ballot ballot = ballots.get(failing.key());
        if (ballot == null || ballot.epoch() != current.epoch() || !ballot.isAbout(failing)) {
            ballot = new Ballot(failing, current.epoch(), clock.instant(), onChange);
            ballots.put(failing.key(), ballot);
            request(ballot, nodes);
        }
        ballot.answered(channel.self(), Ballot.Answer.of(failing), clock.instant());
        return Optional.of(count(ballot, nodes));
    }

    @Override
    public synchronized void close(InstanceKey server) {
        ballots.remove(server);
    }

    synchronized void tick() {
        long epoch = leadership.get().epoch();
        ballots.values()
                .removeIf(ballot -> ballot.epoch() != epoch || !settings.get().votes());
        List<PeerNode> nodes = ballots.isEmpty() ? List.of() : channel.nodes();
        for (Ballot ballot : ballots.values()) {
            request(ballot, nodes);
            Tally tally = count(ballot, nodes);
            if (ballot.shouldReport(tally, clock.instant())) {
                report(tally);
            }
        }
    }

    private void request(Ballot ballot, List<PeerNode> nodes) {
        Instant now = clock.instant();
        for (PeerNode node : nodes) {
            if (!node.id().equals(channel.self()) && !node.isLegacy() && ballot.beginRequest(node.id(), now)) {
                channel.ask(
                                node.id(),
                                TOPIC,
                                PeerCodec.encode(ballot.server()),
                                settings.get().voteLifetime())
                        .thenApply(reply -> PeerCodec.decode(reply, Ballot.Answer.class))
                        .exceptionally(failure -> Ballot.Answer.SILENT)
                        .thenAccept(answer -> answered(ballot, node.id(), answer, now));
            }
        }
    }

    private synchronized void answered(Ballot ballot, String node, Ballot.Answer answer, Instant askedAt) {
        ballot.answered(node, answer, askedAt);
    }

    private Tally count(Ballot ballot, List<PeerNode> nodes) {
        return ballot.count(nodes, impaired.get(), settings.get(), clock.instant());
    }

    private void report(Tally tally) {
        if (tally.isOverdue()) {
            overdue++;
        } else {
            refuted++;
        }
        LOG.warn("{}", tally.describe());
        audit.record(
                tally.isOverdue() ? "no-agreement" : "failure-refuted",
                Optional.of(tally.server()),
                "",
                tally.describe());
    }

    synchronized Optional<Tally> tally(InstanceKey server) {
        return Optional.ofNullable(ballots.get(server)).map(ballot -> count(ballot, channel.nodes()));
    }

    synchronized List<Tally> tallies(List<PeerNode> nodes) {
        return ballots.values().stream().map(ballot -> count(ballot, nodes)).toList();
    }

    synchronized long refuted() {
        return refuted;
    }

    synchronized long overdue() {
        return overdue;
    }
}
