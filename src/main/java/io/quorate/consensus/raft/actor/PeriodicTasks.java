package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.message.LogReport;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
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
 * Runs the periodic work of a Raft node. It sends hello messages, in which nodes introduce themselves to each other,
 * bootstraps the Raft cluster, and admits nodes. It also adapts the membership to the configured node list, one change
 * at a time. For the {@link RaftActor}'s thread only.
 */
final class PeriodicTasks {

    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTasks.class);

    /** The interval between the hello messages of a node that has not been admitted to the Raft cluster yet. */
    private static final long JOINING_HELLO_INTERVAL_NANOS =
            Duration.ofMillis(250).toNanos();

    /** Members keep sending hellos to show that they are reachable and to compare their node lists. */
    private static final long MEMBER_HELLO_INTERVAL_NANOS =
            Duration.ofSeconds(5).toNanos();

    private static final long MEMBERSHIP_CHECK_INTERVAL_NANOS =
            Duration.ofMillis(200).toNanos();
    /** How long a removed node refrains from elections. The leader repeats the removal notice within this time. */
    private static final Duration ELECTION_ABSTENTION_PERIOD = Duration.ofSeconds(15);

    /**
     * The leader reports its view of the members once per this many heartbeats. The report is only informational, so it
     * need not be more frequent.
     */
    private static final int HEARTBEATS_PER_MEMBERSHIP_VIEW = 10;

    private static final long HOUSEKEEPING_INTERVAL_NANOS =
            Duration.ofSeconds(5).toNanos();

    private final CoreDriver driver;
    private final Forwarding forwarding;
    private final AkkaClusterFormation akkaClusterFormation;
    private final Deadlines deadlines;
    private final ReachabilityTracker reachabilityTracker = new ReachabilityTracker();
    private final RemovalTracker removalTracker = new RemovalTracker();
    private final RaftClusterId newClusterId = new RaftClusterId(UUID.randomUUID());
    private long nextHelloAt;
    private long nextMembershipCheckAt;
    private long nextHousekeepingAt;
    private long nextMembershipViewAt;
    private boolean isChangePending;
    private CompletableFuture<Bytes> metadataProposal = CompletableFuture.completedFuture(Bytes.EMPTY);
    private String lastBootstrapDelayReason = "";

    PeriodicTasks(
            CoreDriver driver, Forwarding forwarding, AkkaClusterFormation akkaClusterFormation, Deadlines deadlines) {
        this.driver = driver;
        this.deadlines = deadlines;
        this.akkaClusterFormation = akkaClusterFormation;
        this.forwarding = forwarding;
        long now = System.nanoTime();
        nextHelloAt = now;
        nextMembershipCheckAt = now;
        nextHousekeepingAt = now;
        nextMembershipViewAt = now;
    }

    void onTick() {
        long now = System.nanoTime();
        forwarding.onTick();
        if (now - nextHelloAt >= 0) {
            nextHelloAt = now
                    + (isAdmitted() || removalTracker.isRemoved()
                            ? MEMBER_HELLO_INTERVAL_NANOS
                            : JOINING_HELLO_INTERVAL_NANOS);
            sendHellos(now);
        }
        if (removalTracker.clearIfReadded(
                driver.state().configurationIndex(),
                isInConfiguration(driver.settings().node()))) {
            LOG.info("This node is a member of the Raft cluster again");
            driver.publishedState().publishRemovalMessage(Optional.empty());
        }
        if (now - nextMembershipCheckAt >= 0) {
            nextMembershipCheckAt = now + MEMBERSHIP_CHECK_INTERVAL_NANOS;
            driver.publishedState().publishRefusedPeers(driver.router().refusedPeers(now));
            if (isLogEmpty()) {
                bootstrap(now);
            } else {
                if (driver.isLeader()) {
                    reconcileMembership(now);
                }
                akkaClusterFormation
                        .onTick(driver.publishedState().view().metadata(), driver.state(), driver.isLeader())
                        .ifPresent(this::proposeIfIdle);
            }
        }
        if (driver.isLeader() && now - nextMembershipViewAt >= 0) {
            nextMembershipViewAt = now
                    + HEARTBEATS_PER_MEMBERSHIP_VIEW
                            * driver.settings().raft().heartbeat().toNanos();
            sendMembershipView(now);
        }
        if (now - nextHousekeepingAt >= 0) {
            nextHousekeepingAt = now + HOUSEKEEPING_INTERVAL_NANOS;
            reachabilityTracker
                    .check(otherMembers(), driver.router()::lastMessageAtNanos, now)
                    .forEach(this::logReachability);
            driver.applier().tell(Applier.DropFinishedWaiters.INSTANCE);
            driver.requests().removeAbandonedCallbacks();
        }
    }

    private Set<NodeId> otherMembers() {
        Set<NodeId> others = new TreeSet<>();
        driver.state().configuration().ifPresent(c -> c.members().forEach(member -> others.add(member.id())));
        others.remove(driver.settings().node());
        return others;
    }

    private void logReachability(ReachabilityTracker.ReachabilityChange change) {
        String address = driver.router().addressOf(change.node()).orElse("an unknown address");
        if (change.isUnreachable()) {
            LOG.warn(
                    "Node {} at {} has been unreachable for {} s",
                    change.node(),
                    address,
                    change.timeWithoutMessages().toSeconds());
        } else {
            LOG.info(
                    "Node {} at {} is reachable again after {} s",
                    change.node(),
                    address,
                    change.timeWithoutMessages().toSeconds());
        }
    }

    private boolean isLogEmpty() {
        RaftState state = driver.state();
        return state.configurationIndex() == 0 && state.log().lastIndex() == 0;
    }

    /** Whether this node has caught up and the current configuration contains its incarnation. */
    private boolean isAdmitted() {
        RaftState state = driver.state();
        return state.configurationIndex() > 0
                && state.leader().isPresent()
                && !state.isRejoining()
                && state.configuration()
                        .flatMap(c -> c.member(driver.settings().node()))
                        .filter(member -> driver.planner().isSelf(member))
                        .isPresent();
    }

    /**
     * Sends the leader's view of the members to the reachable peers. Unreachable peers are skipped, because flow
     * control allows them only one message per heartbeat interval, and the Raft protocol needs that message.
     */
    private void sendMembershipView(long now) {
        Payload view = MembershipView.toReport(
                driver.state(),
                driver.settings().node(),
                driver.settings().raft().electionTimeout(),
                now);
        for (NodeId peer : driver.state().peers().keySet()) {
            if (driver.router().isReachable(peer, now)) {
                driver.router().send(peer, view, now);
            }
        }
    }

    private void sendHellos(long now) {
        Payload hello = hello(/* wantsAnswer= */ true);
        driver.router().addresses().forEach(address -> driver.router().sendToAddress(address, hello, now));
    }

    private Payload hello(boolean wantsAnswer) {
        return driver.planner().hello(wantsAnswer, !isLogEmpty(), driver.state().logReport());
    }

    /**
     * Passes the log report in a hello to the core, and takes a new incarnation (storage identity) if the report shows
     * that this node has lost entries. A report from another Raft cluster is ignored, because its log positions do not
     * apply here.
     */
    private void onLogReport(WireMessage.Header header, Payload.Hello hello, long now) {
        boolean isSameCluster = header.clusterId().isPresent()
                && header.clusterId().equals(driver.router().clusterId());
        LogReport report = hello.log().filter(log -> isSameCluster).orElse(LogReport.NONE);
        if (driver.state().isRolledBack(report)) {
            driver.renewIncarnation();
            nextHelloAt = now;
            LOG.warn(
                    "Leader {} reports that this node has lost entries that it acknowledged: its store was restored from an"
                            + " older copy, or its disk lost writes. The node takes a new storage identity. Its votes count"
                            + " again once the Raft cluster has admitted it",
                    header.from());
        }
        driver.step(new Input.LogReportReceived(header.from(), report));
    }

    void onHello(WireMessage.Header header, Payload.Hello hello) {
        long now = System.nanoTime();
        driver.planner().onHello(header, hello, now);
        onLogReport(header, hello, now);
        if (hello.wantsAnswer()) {
            driver.router().sendToAddress(header.address(), hello(/* wantsAnswer= */ false), now);
        }
        RaftState state = driver.state();
        boolean isCommitted = state.configurationIndex() > 0 && state.configurationIndex() <= state.commitIndex();
        boolean wasMember = hello.member()
                && header.clusterId().isPresent()
                && header.clusterId().equals(driver.router().clusterId());
        if (driver.isLeader() && isCommitted && wasMember && !isInConfiguration(header.from())) {
            driver.router().sendToAddress(header.address(), new Payload.RemovalNotice(state.configurationIndex()), now);
        }
    }

    private boolean isInConfiguration(NodeId node) {
        return driver.state().configuration().flatMap(c -> c.member(node)).isPresent();
    }

    /**
     * Handles the leader's notice that this node was removed from the Raft cluster. The node stops starting elections,
     * because it cannot win them.
     */
    void onRemovalNotice(WireMessage.Header header, Payload.RemovalNotice notice) {
        if (!header.clusterId().equals(driver.router().clusterId())) {
            return;
        }
        boolean isFirstNotice = removalTracker.accept(
                new RemovalTracker.Notice(header.from(), notice.index()),
                driver.state().configurationIndex(),
                isInConfiguration(driver.settings().node()));
        if (removalTracker.isRemoved()) {
            driver.step(new Input.Abstain(ELECTION_ABSTENTION_PERIOD.toNanos()));
            driver.publishedState().publishRemovalMessage(removalTracker.message(driver.settings()));
        }
        if (isFirstNotice) {
            LOG.warn("{}", removalTracker.message(driver.settings()).orElseThrow());
        }
    }

    /**
     * Whether to drop an election message that could bootstrap a second Raft cluster. A node that has an empty log and
     * knows of an existing cluster neither grants nor counts votes for a bootstrap, even if it is a candidate
     * itself. Otherwise two clusters would manage the same servers, one of them with an empty state.
     */
    boolean isCompetingBootstrap(Message message) {
        boolean isElection =
                message instanceof VoteResponse || (message instanceof VoteRequest request && request.lastIndex() == 0);
        return isElection && isLogEmpty() && driver.planner().knowsExistingCluster();
    }

    private void bootstrap(long now) {
        Optional<String> delayReason = driver.planner().reasonCannotBootstrap(now);
        if (delayReason.isEmpty()) {
            driver.step(new Input.Bootstrap(driver.planner().initialConfiguration(newClusterId, now)));
        } else if (!delayReason.get().equals(lastBootstrapDelayReason)) {
            lastBootstrapDelayReason = delayReason.get();
            LOG.info("No Raft cluster yet: {}", lastBootstrapDelayReason);
        }
    }

    private void reconcileMembership(long now) {
        RaftState state = driver.state();
        boolean isConfigurationApplied = driver.publishedState().view().index() >= state.configurationIndex();
        if (isChangePending || state.configurationIndex() > state.commitIndex() || !isConfigurationApplied) {
            return;
        }
        Configuration configuration = state.configuration().orElseThrow();
        if (isInitialNodeListUnrecorded()) {
            // Record the initial node list before any membership change, so that a list that is edited soon afterwards
            // is recognized as new.
            proposeIfIdle(new LogCommand.NodeListApplied(driver.planner().nodeListText()));
        }
        Optional<String> appliedNodeList =
                driver.publishedState().view().metadata().appliedNodeList();
        Optional<MembershipChange> change = driver.planner().nextChange(state, appliedNodeList, now);
        if (change.isPresent()) {
            startChange(change.get());
        } else if (driver.planner().canRecordNodeList(configuration, appliedNodeList, now)) {
            proposeIfIdle(new LogCommand.NodeListApplied(driver.planner().nodeListText()));
        }
    }

    /**
     * Records the configured node list as applied, if no list has been recorded yet. Call before an operator's
     * membership change. Otherwise a node that the operator removes would be added again, because it is still in the
     * configured list.
     */
    void recordInitialNodeList() {
        if (driver.isLeader() && isInitialNodeListUnrecorded()) {
            var _ = propose(new LogCommand.NodeListApplied(driver.planner().nodeListText()));
        }
    }

    private boolean isInitialNodeListUnrecorded() {
        return driver.publishedState().view().metadata().appliedNodeList().isEmpty()
                && driver.state()
                        .configuration()
                        .filter(driver.planner()::matchesNodeList)
                        .isPresent();
    }

    /**
     * Proposes a {@link RaftMetadata} command unless one is already pending. The result appears in the applied state.
     */
    private void proposeIfIdle(LogCommand command) {
        if (metadataProposal.isDone()) {
            metadataProposal = propose(command);
        }
    }

    private CompletableFuture<Bytes> propose(LogCommand command) {
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        deadlines.add(answer, System.nanoTime());
        forwarding
                .route(new RaftActor.Propose(Optional.empty(), command.encode(), answer))
                .ifPresent(proposal -> driver.step(new Input.Propose(List.of(proposal), System.currentTimeMillis())));
        return answer;
    }

    private void startChange(MembershipChange change) {
        isChangePending = true;
        LOG.info("Raft membership change: {}", MembershipChangeText.of(change));
        CompletableFuture<Void> answer = new CompletableFuture<>();
        forwarding.changeMembership(change, answer);
        var _ = answer.whenComplete((ignored, e) -> {
            // The future is completed on the RaftActor's thread, so this write is safe.
            isChangePending = false;
            if (e != null) {
                LOG.info("Raft membership change failed ({}): {}", change.node(), e.getMessage());
            }
        });
    }
}
