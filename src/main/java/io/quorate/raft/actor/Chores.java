package io.quorate.raft.actor;

import io.quorate.raft.actor.transport.Payload;
import io.quorate.raft.actor.transport.WireMessage;
import io.quorate.raft.core.Input;
import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.log.Bytes;
import io.quorate.raft.core.membership.Configuration;
import io.quorate.raft.core.membership.GroupId;
import io.quorate.raft.core.membership.MembershipChange;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.message.LogReport;
import io.quorate.raft.core.message.Message;
import io.quorate.raft.core.message.VoteRequest;
import io.quorate.raft.core.message.VoteResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What has to be done now and then: saying hello, founding the group, letting nodes in and bringing the configuration to
 * the configured list, one change at a time. For the replica's thread only.
 */
final class Chores {

    private static final Logger LOG = LoggerFactory.getLogger(Chores.class);

    /** A node that is not admitted yet. */
    private static final long EAGER_HELLO_NANOS = Duration.ofMillis(250).toNanos();

    /** A member: to be missed by nobody, and to compare the lists. */
    private static final long CALM_HELLO_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long ADMIT_EVERY_NANOS = Duration.ofMillis(200).toNanos();
    /** A removed node does not stand for election until it must have been told again. */
    private static final Duration ABSTENTION = Duration.ofSeconds(15);

    /** In heartbeats: often enough for people. */
    private static final int CENSUS_EVERY = 10;

    private static final long SWEEP_EVERY_NANOS = Duration.ofSeconds(5).toNanos();

    private final Outputs outputs;
    private final Forwarding forwarding;
    private final ClusterFormation formation;
    private final Deadlines deadlines;
    private final Contacts contacts = new Contacts();
    private final Removal removal = new Removal();
    private final GroupId newGroup = new GroupId(UUID.randomUUID());
    private long helloAt;
    private long admitAt;
    private long sweepAt;
    private long censusAt;
    private boolean changing;
    private CompletableFuture<Bytes> noted = CompletableFuture.completedFuture(Bytes.EMPTY);
    private String lastObstacle = "";

    Chores(Outputs outputs, Forwarding forwarding, ClusterFormation formation, Deadlines deadlines) {
        this.outputs = outputs;
        this.deadlines = deadlines;
        this.formation = formation;
        this.forwarding = forwarding;
        long now = System.nanoTime();
        helloAt = now;
        admitAt = now;
        sweepAt = now;
        censusAt = now;
    }

    void onTick() {
        long now = System.nanoTime();
        forwarding.onTick();
        if (now - helloAt >= 0) {
            helloAt = now + (isAdmitted() || removal.holds() ? CALM_HELLO_NANOS : EAGER_HELLO_NANOS);
            sayHello(now);
        }
        if (removal.hasEnded(
                outputs.state().configurationIndex(), isNamed(outputs.settings().node()))) {
            LOG.info("This node is a member of the Raft cluster again");
            outputs.board().publishRemoved(Optional.empty());
        }
        if (now - admitAt >= 0) {
            admitAt = now + ADMIT_EVERY_NANOS;
            if (isEmpty()) {
                found(now);
            } else {
                if (outputs.leads()) {
                    admit(now);
                }
                formation
                        .onTick(outputs.board().view().shell(), outputs.state(), outputs.leads())
                        .ifPresent(this::note);
            }
        }
        if (outputs.leads() && now - censusAt >= 0) {
            censusAt =
                    now + CENSUS_EVERY * outputs.settings().raft().heartbeat().toNanos();
            tellCensus(now);
        }
        if (now - sweepAt >= 0) {
            sweepAt = now + SWEEP_EVERY_NANOS;
            contacts.look(others(), outputs.mailroom()::heardAtNanos, now).forEach(this::tell);
            outputs.applier().tell(Applier.Sweep.INSTANCE);
            outputs.requests().sweep();
        }
    }

    private Set<NodeId> others() {
        Set<NodeId> others = new TreeSet<>();
        outputs.state().configuration().ifPresent(c -> c.members().forEach(member -> others.add(member.id())));
        others.remove(outputs.settings().node());
        return others;
    }

    private void tell(Contacts.News news) {
        String address = outputs.mailroom().addressOf(news.node()).orElse("an unknown address");
        if (news.isLost()) {
            LOG.warn(
                    "Node {} at {} has been unreachable for {} s",
                    news.node(),
                    address,
                    news.silence().toSeconds());
        } else {
            LOG.info(
                    "Node {} at {} is reachable again after {} s",
                    news.node(),
                    address,
                    news.silence().toSeconds());
        }
    }

    private boolean isEmpty() {
        RaftState state = outputs.state();
        return state.configurationIndex() == 0 && state.log().lastIndex() == 0;
    }

    /** Whether this node has caught up, and the configuration in force names its incarnation. */
    private boolean isAdmitted() {
        RaftState state = outputs.state();
        return state.configurationIndex() > 0
                && state.leader().isPresent()
                && !state.isRejoining()
                && state.configuration()
                        .flatMap(c -> c.member(outputs.settings().node()))
                        .filter(member -> outputs.admission().isSelf(member))
                        .isPresent();
    }

    /** Only to those who answer: to a silent node goes one message per heartbeat, and that is the protocol's. */
    private void tellCensus(long now) {
        Payload census = Census.payload(
                outputs.state(),
                outputs.settings().node(),
                outputs.settings().raft().electionTimeout(),
                now);
        for (NodeId peer : outputs.state().peers().keySet()) {
            if (outputs.mailroom().isActive(peer, now)) {
                outputs.mailroom().send(peer, census, now);
            }
        }
    }

    private void sayHello(long now) {
        Payload hello = hello(true);
        outputs.mailroom().addresses().forEach(address -> outputs.mailroom().sendTo(address, hello, now));
    }

    private Payload hello(boolean wantsAnswer) {
        return outputs.admission()
                .hello(wantsAnswer, !isEmpty(), outputs.state().report());
    }

    /** Positions in the log of another Raft cluster mean nothing here. */
    private void onReport(WireMessage.Header header, Payload.Hello hello, long now) {
        boolean isSameGroup = header.group().isPresent()
                && header.group().equals(outputs.mailroom().group());
        LogReport report = hello.log().filter(log -> isSameGroup).orElse(LogReport.NONE);
        if (outputs.state().isRolledBack(report)) {
            outputs.renewIncarnation();
            helloAt = now;
            LOG.warn(
                    "Leader {} reports that this node has lost entries that it acknowledged: its store was restored from an"
                            + " older copy, or its disk lost writes. The node takes a new storage identity. Its votes count"
                            + " again once the Raft cluster has admitted it",
                    header.from());
        }
        outputs.step(new Input.Reported(header.from(), report));
    }

    void onHello(WireMessage.Header header, Payload.Hello hello) {
        long now = System.nanoTime();
        outputs.admission().onHello(header, hello, now);
        onReport(header, hello, now);
        if (hello.wantsAnswer()) {
            outputs.mailroom().sendTo(header.address(), hello(false), now);
        }
        RaftState state = outputs.state();
        boolean isCommitted = state.configurationIndex() > 0 && state.configurationIndex() <= state.commitIndex();
        boolean wasMember = hello.member()
                && header.group().isPresent()
                && header.group().equals(outputs.mailroom().group());
        if (outputs.leads() && isCommitted && wasMember && !isNamed(header.from())) {
            outputs.mailroom().sendTo(header.address(), new Payload.NotMember(state.configurationIndex()), now);
        }
    }

    private boolean isNamed(NodeId node) {
        return outputs.state().configuration().flatMap(c -> c.member(node)).isPresent();
    }

    /** The group goes on without this node, so nobody needs its votes, and its campaigns would be in vain. */
    void onNotMember(WireMessage.Header header, Payload.NotMember told) {
        if (!header.group().equals(outputs.mailroom().group())) {
            return;
        }
        boolean isNews = removal.accept(
                new Removal.Notice(header.from(), told.index()),
                outputs.state().configurationIndex(),
                isNamed(outputs.settings().node()));
        if (removal.holds()) {
            outputs.step(new Input.Abstain(ABSTENTION.toNanos()));
            outputs.board().publishRemoved(removal.sentence(outputs.settings()));
        }
        if (isNews) {
            LOG.warn("{}", removal.sentence(outputs.settings()).orElseThrow());
        }
    }

    /**
     * An empty node that has heard of a group neither votes for the founding of another one nor counts votes for it, also
     * when it was about to found one itself: two groups would lead the same servers, one of them without a memory.
     */
    boolean isForAnotherFounding(Message message) {
        boolean isElection =
                message instanceof VoteResponse || (message instanceof VoteRequest request && request.lastIndex() == 0);
        return isElection && isEmpty() && outputs.admission().knowsOfGroup();
    }

    private void found(long now) {
        Optional<String> obstacle = outputs.admission().obstacle(now);
        if (obstacle.isEmpty()) {
            outputs.step(new Input.Found(outputs.admission().founding(newGroup, now)));
        } else if (!obstacle.get().equals(lastObstacle)) {
            lastObstacle = obstacle.get();
            LOG.info("No Raft cluster yet: {}", lastObstacle);
        }
    }

    private void admit(long now) {
        RaftState state = outputs.state();
        boolean knowsWhatWasNoted = outputs.board().view().index() >= state.configurationIndex();
        if (changing || state.configurationIndex() > state.commitIndex() || !knowsWhatWasNoted) {
            return;
        }
        Configuration configuration = state.configuration().orElseThrow();
        if (lacksFirstList()) {
            // Before anything else, so that a list that is changed soon is known to be another one.
            note(new ShellCommand.NodesReached(outputs.admission().listText()));
        }
        Optional<String> reached = outputs.board().view().shell().nodes();
        Optional<MembershipChange> change = outputs.admission().nextChange(state, reached, now);
        if (change.isPresent()) {
            make(change.get());
        } else if (outputs.admission().hasReachedList(configuration, reached, now)) {
            note(new ShellCommand.NodesReached(outputs.admission().listText()));
        }
    }

    /**
     * To be called before an operator's change is made. Where no list was noted, a node that is removed by hand would look
     * like one that the list still wants.
     */
    void noteFirstList() {
        if (outputs.leads() && lacksFirstList()) {
            var unused =
                    propose(new ShellCommand.NodesReached(outputs.admission().listText()));
        }
    }

    private boolean lacksFirstList() {
        return outputs.board().view().shell().nodes().isEmpty()
                && outputs.state()
                        .configuration()
                        .filter(outputs.admission()::isWhatListWants)
                        .isPresent();
    }

    /** Has the shell's own entry written, if none is under way; what it leads to shows in the replicated state. */
    private void note(ShellCommand command) {
        if (noted.isDone()) {
            noted = propose(command);
        }
    }

    private CompletableFuture<Bytes> propose(ShellCommand command) {
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        deadlines.add(answer, System.nanoTime());
        forwarding
                .toLeader(new Replica.Propose(Optional.empty(), command.encode(), answer))
                .ifPresent(proposal -> outputs.step(new Input.Propose(List.of(proposal), System.currentTimeMillis())));
        return answer;
    }

    private void make(MembershipChange change) {
        changing = true;
        LOG.info("Raft membership change: {}", ChangeWords.of(change));
        CompletableFuture<Void> answer = new CompletableFuture<>();
        forwarding.change(change, answer);
        var unused = answer.whenComplete((done, e) -> {
            // Completed by the replica's own thread.
            changing = false;
            if (e != null) {
                LOG.info("Raft membership change failed ({}): {}", change.node(), e.getMessage());
            }
        });
    }
}
