package io.quorate.consensus.log;

import akka.actor.typed.Behavior;
import io.quorate.consensus.raft.actor.LeaderInfo;
import io.quorate.consensus.raft.actor.MemberAddress;
import io.quorate.consensus.raft.actor.NotProposed;
import io.quorate.consensus.raft.actor.OutcomeUnclear;
import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.actor.RefusedByLeader;
import io.quorate.consensus.raft.actor.peer.PeerMessenger;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.WallTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The replicated log on Raft. {@link Leadership#epoch} is the Raft term. */
public final class RaftLog implements ReplicatedLog, NodeCluster {

    private final ReplicatedStateMachine machine = new ReplicatedStateMachine();
    private final RaftNode<ReplicatedState> node;
    private final ProposalPipeline pipeline;

    public RaftLog(RaftNodeSettings settings, StoreQuota quota) {
        this.node = new RaftNode<>(settings.withCapabilities(Capabilities.labels(quota)), machine);
        this.pipeline =
                new ProposalPipeline(this, this::commit, () -> capabilities().quota(quota), RaftLog::now);
    }

    @Override
    public void avoidAsTransferTargets(Set<String> ids) {
        node.avoidAsTransferTargets(ids.stream().map(NodeId::new).collect(Collectors.toSet()));
    }

    /**
     * The guardian actor must spawn this behavior once under the name {@link RaftNode#NAME}, because other nodes send
     * their messages to that path.
     */
    public Behavior<Void> behavior() {
        return node.behavior();
    }

    /** Completes with the state when the journal has been replayed, or fails with the reason. */
    public CompletionStage<ReplicatedState> ready() {
        return translateFailures(node.ready().toCompletableFuture());
    }

    /** Completes with the reason if the log stops unexpectedly. */
    public CompletionStage<String> failed() {
        return node.failed();
    }

    @Override
    public CompletionStage<Outcome> propose(Change change) {
        return pipeline.propose(change, Optional.empty());
    }

    @Override
    public CompletionStage<Outcome> propose(Change change, String requestId) {
        return pipeline.propose(change, Optional.of(requestId));
    }

    @Override
    public CompletionStage<Outcome> proposeForClient(Change change, Optional<String> requestId) {
        return pipeline.proposeForClient(change, requestId);
    }

    private CompletionStage<Bytes> commit(ValidatedChange validatedChange, Optional<RequestId> request) {
        int format = validatedChange.change().format();
        if (!supports(format)) {
            return CompletableFuture.failedFuture(new LogUnavailable("this change needs log format " + format
                    + "; upgrade or remove these nodes first: " + capabilities().membersWithoutFormat(format)));
        }
        Set<NodeId> outdatedNodes = refusedPeers();
        if (!outdatedNodes.isEmpty()
                && state().format() < Formats.MINIMUM
                && capabilities().mayReplicateToOutdatedNodes()) {
            return CompletableFuture.failedFuture(
                    new LogUnavailable("node " + outdatedNodes.iterator().next() + " does not support log format "
                            + Formats.MINIMUM + ". " + Formats.UPGRADE_REMEDY));
        }
        CompletableFuture<Bytes> proposal = state().recoveries().isLargeOutage(now())
                ? node.proposeInGroup(validatedChange.encoded(), request)
                : node.propose(validatedChange.encoded(), request);
        machine.keepDecoded(validatedChange, proposal);
        return translateFailures(proposal);
    }

    Set<NodeId> refusedPeers() {
        return node.refusedPeers();
    }

    private static Instant now() {
        return WallTime.toNodeTime(Instant.now());
    }

    @Override
    public boolean supports(int format) {
        return format <= state().format() || format <= capabilities().format();
    }

    private Capabilities capabilities() {
        return new Capabilities(node.raftState()
                .flatMap(RaftState::configuration)
                .map(c -> c.members())
                .orElse(List.of()));
    }

    @Override
    public ReplicatedState state() {
        return node.state();
    }

    @Override
    public Leadership leadership() {
        return leadership(node.leaderInfo());
    }

    private static Leadership leadership(LeaderInfo leaderInfo) {
        return new Leadership(
                leaderInfo.isSelf(), leaderInfo.term(), leaderInfo.leader().map(NodeId::text));
    }

    @Override
    public Subscription onApplied(Consumer<ReplicatedState> listener) {
        return node.onApplied(new GuardedListener<>(listener))::run;
    }

    @Override
    public Subscription onLeadership(Consumer<Leadership> listener) {
        Consumer<Leadership> guardedListener = new GuardedListener<>(listener);
        return node.onLeaderChange(leaderInfo -> guardedListener.accept(leadership(leaderInfo)))::run;
    }

    @Override
    public NodeClusterStatus status() {
        return StatusReport.of(node);
    }

    /** The members that can exchange peer messages. Every such message needs it, and it costs less than {@link #status}. */
    public PeerMessenger.Directory peerDirectory() {
        return StatusReport.peerDirectory(node);
    }

    @Override
    public boolean holdsLeaderLease() {
        return node.holdsLeaderLease();
    }

    @Override
    public CompletionStage<Void> readBarrier() {
        return translateFailures(node.readBarrier());
    }

    @Override
    public CompletionStage<Void> add(String id, String address, Map<String, String> labels) {
        NodeId nodeId = new NodeId(id);
        if (member(nodeId).isPresent()) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException("node " + id + " is already a member of the Raft cluster"));
        }
        if (!MemberAddress.isUsable(address)) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("invalid node address '" + address
                    + "'; expected host:port, where host is an IP address or a host name. A host name may contain"
                    + " letters, digits, dots and hyphens, and its last part must begin with a letter"));
        }
        TreeMap<String, String> allLabels = new TreeMap<>(labels);
        allLabels.put(RaftNodeSettings.ADDRESS, address);
        return changeMembership(
                new MembershipChange.AddLearner(new Member(nodeId, Optional.empty(), Suffrage.LEARNER, 0, allLabels)));
    }

    @Override
    public CompletionStage<Void> promote(String id) {
        NodeId nodeId = new NodeId(id);
        return member(nodeId).filter(Member::isVoter).isPresent()
                ? CompletableFuture.failedFuture(new IllegalArgumentException("node " + id + " is already a voter"))
                : changeExistingMember(id, new MembershipChange.Promote(nodeId));
    }

    @Override
    public CompletionStage<Void> remove(String id) {
        return changeExistingMember(id, new MembershipChange.Remove(new NodeId(id)));
    }

    @Override
    public CompletionStage<Void> setPriority(String id, int priority) {
        if (priority < 0 || priority > 100) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException("invalid priority " + priority + "; expected 0 to 100"));
        }
        return changeExistingMember(id, new MembershipChange.SetPriority(new NodeId(id), priority));
    }

    private CompletionStage<Void> changeExistingMember(String id, MembershipChange change) {
        return member(change.node()).isPresent()
                ? changeMembership(change)
                : CompletableFuture.failedFuture(unknownNodeError(id));
    }

    private CompletionStage<Void> changeMembership(MembershipChange change) {
        return translateFailures(node.changeMembership(change));
    }

    private Optional<Member> member(NodeId id) {
        return node.raftState().flatMap(RaftState::configuration).flatMap(c -> c.member(id));
    }

    private static IllegalArgumentException unknownNodeError(String id) {
        return new IllegalArgumentException("node " + id + " is not a member of the Raft cluster");
    }

    @Override
    public CompletionStage<String> transferLeadership(Optional<String> to) {
        Optional<NodeId> target = to.map(NodeId::new);
        if (target.isPresent() && member(target.get()).isEmpty()) {
            return CompletableFuture.failedFuture(unknownNodeError(to.get()));
        }
        return translateFailures(node.transferLeadership(target).thenApply(NodeId::text));
    }

    @Override
    public CompletionStage<Long> takeSnapshot() {
        return translateFailures(node.takeSnapshot());
    }

    private static <T> CompletionStage<T> translateFailures(CompletableFuture<T> future) {
        return future.exceptionally(e -> {
            Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            if (cause instanceof NotProposed notProposed) {
                throw new LogUnavailable(String.valueOf(notProposed.getMessage()));
            }
            if (cause instanceof OutcomeUnclear outcomeUnclear) {
                throw new OutcomeUnknown(String.valueOf(outcomeUnclear.getMessage()), outcomeUnclear);
            }
            if (cause instanceof RefusedByLeader refusedByLeader) {
                throw new IllegalArgumentException(refusedByLeader.getMessage(), refusedByLeader);
            }
            throw new CompletionException(cause);
        });
    }
}
