package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Handles leader-only requests: runs them locally on the leader, and forwards them otherwise. A forwarded proposal
 * always has a request ID. It is answered when it is applied on this node, and can safely be sent again to the next
 * leader. For the {@link RaftActor}'s thread only.
 */
final class Forwarding {

    private final CoreDriver driver;
    private final String requestIdPrefix = UUID.randomUUID() + "-";
    private long requestCounter;
    private final Map<RequestId, RaftActor.Propose> inFlightProposals = new LinkedHashMap<>();
    private LeaderInfo lastLeaderInfo = LeaderInfo.NONE;

    /** Proposals that were forwarded to the previous leader and are still unanswered. */
    private List<RaftActor.Propose> unansweredProposals = List.of();

    /** Completes when this node has applied everything that the previous leader committed. */
    private CompletableFuture<Void> caughtUp = new CompletableFuture<>();

    Forwarding(CoreDriver driver) {
        this.driver = driver;
    }

    private Optional<NodeId> remoteLeader() {
        return driver.state()
                .leader()
                .filter(leader -> !leader.equals(driver.settings().node()));
    }

    /** Forwards the proposal if another node is the leader. Otherwise returns it, to be passed to the local core. */
    Optional<Input.Proposal> route(RaftActor.Propose propose) {
        Optional<NodeId> leader = remoteLeader();
        if (leader.isEmpty()) {
            return Optional.of(localProposal(propose));
        }
        RequestId request = propose.request().orElseGet(() -> new RequestId(requestIdPrefix + ++requestCounter));
        RaftActor.Propose proposalWithId =
                new RaftActor.Propose(Optional.of(request), propose.data(), propose.answer());
        if (send(leader.get(), proposalWithId)) {
            inFlightProposals.put(request, proposalWithId);
            driver.applier().tell(new Applier.AwaitForwardedProposal(request, propose.answer()));
        } else {
            propose.answer()
                    .completeExceptionally(new NotProposed("the leader, " + leader.get() + ", is not responding"));
        }
        return Optional.empty();
    }

    private boolean send(NodeId leader, RaftActor.Propose propose) {
        RequestId request = propose.request().orElseThrow();
        return driver.router().send(leader, new Payload.ForwardedProposal(request, propose.data()), System.nanoTime());
    }

    private Input.Proposal localProposal(RaftActor.Propose propose) {
        CompletableFuture<Bytes> answer = propose.answer();
        long requestNumber = driver.requests().add(new PendingRequests.ProposalCallback() {
            @Override
            public void appended(long index, long term) {
                driver.applier().tell(new Applier.AwaitProposal(index, term, answer));
            }

            @Override
            public void refused(String reason, Optional<NodeId> leader) {
                answer.completeExceptionally(refusal(reason));
            }
        });
        return new Input.Proposal(requestNumber, propose.request(), propose.data());
    }

    /**
     * Creates the error for a refused request. If this node was removed from the Raft cluster, the error reports the
     * removal instead of the resulting lack of a leader.
     */
    private NotProposed refusal(String reason) {
        return new NotProposed(driver.publishedState().removalMessage().orElse(reason));
    }

    /** Converts a proposal that a follower forwarded into an input for the local core. */
    Input.Proposal toLocalProposal(NodeId from, Payload.ForwardedProposal forwardedProposal) {
        long requestNumber = driver.requests().add(new PendingRequests.ProposalCallback() {
            @Override
            public void appended(long index, long term) {
                // The follower answers its caller when it applies the entry.
            }

            @Override
            public void refused(String reason, Optional<NodeId> leader) {
                driver.router()
                        .send(
                                from,
                                new Payload.ProposalRefused(
                                        forwardedProposal.request().text(), reason),
                                System.nanoTime());
            }
        });
        return new Input.Proposal(
                requestNumber,
                Optional.of(forwardedProposal.request()),
                forwardedProposal.data(),
                /* isForwarded= */ true);
    }

    /**
     * Resends unanswered proposals after a change of leader. The resend waits until this node has applied everything
     * that was committed earlier, so a proposal that is still unanswered by then cannot be in the log. Request IDs
     * alone would not prevent duplicates, because a busy Raft cluster forgets a request ID within seconds.
     */
    void onTick() {
        inFlightProposals.values().removeIf(propose -> propose.answer().isDone());
        LeaderInfo leaderInfo = driver.publishedState().leaderInfo();
        if (!leaderInfo.equals(lastLeaderInfo) && leaderInfo.leader().isPresent()) {
            lastLeaderInfo = leaderInfo;
            unansweredProposals = List.copyOf(inFlightProposals.values());
            caughtUp = awaitCatchUp();
        }
        if (unansweredProposals.isEmpty() || !caughtUp.isDone()) {
            return;
        }
        if (caughtUp.isCompletedExceptionally()) {
            caughtUp = awaitCatchUp();
            return;
        }
        unansweredProposals.stream()
                .filter(propose -> !propose.answer().isDone())
                .forEach(propose -> retry(propose, leaderInfo));
        unansweredProposals = List.of();
    }

    private void retry(RaftActor.Propose propose, LeaderInfo leaderInfo) {
        if (leaderInfo.isSelf()) {
            driver.step(new Input.Propose(List.of(localProposal(propose)), System.currentTimeMillis()));
        } else {
            leaderInfo.leader().ifPresent(leader -> send(leader, propose));
        }
    }

    private CompletableFuture<Void> awaitCatchUp() {
        CompletableFuture<Void> readBarrier = new CompletableFuture<>();
        if (!unansweredProposals.isEmpty()) {
            driver.step(new Input.ReadIndex(driver.requests().add(List.of(readBarrier))));
        }
        return readBarrier;
    }

    void changeMembership(MembershipChange change, CompletableFuture<Void> answer) {
        long requestNumber = driver.requests().add(localCallback(answer, done -> answer.complete(null)));
        Optional<NodeId> leader = remoteLeader();
        if (leader.isEmpty()) {
            driver.submitChange(requestNumber, change);
        } else {
            sendRequest(leader.get(), requestNumber, new Payload.ChangeRequest(requestNumber, change));
        }
    }

    void transferLeadership(Optional<NodeId> to, CompletableFuture<NodeId> answer) {
        long requestNumber = driver.requests().add(localCallback(answer, text -> answer.complete(new NodeId(text))));
        Optional<NodeId> leader = remoteLeader();
        if (leader.isEmpty()) {
            driver.step(new Input.Transfer(requestNumber, to));
        } else {
            sendRequest(leader.get(), requestNumber, new Payload.TransferRequest(requestNumber, to));
        }
    }

    private void sendRequest(NodeId leader, long requestNumber, Payload request) {
        if (!driver.router().send(leader, request, System.nanoTime())) {
            driver.requests()
                    .complete(Payload.LeaderResponse.failed(
                            requestNumber, "the leader, " + leader + ", is not responding", false));
        }
    }

    private PendingRequests.Callback localCallback(
            CompletableFuture<?> answer, java.util.function.Consumer<String> onDone) {
        return new PendingRequests.Callback() {
            @Override
            public void done(String text) {
                onDone.accept(text);
            }

            @Override
            public void failed(String reason, boolean isOutcomeUnknown) {
                answer.completeExceptionally(isOutcomeUnknown ? new OutcomeUnclear(reason) : refusal(reason));
            }

            @Override
            public void refused(String reason) {
                answer.completeExceptionally(new RefusedByLeader(reason));
            }

            @Override
            public boolean isAbandoned() {
                return answer.isDone();
            }
        };
    }

    /** Handles membership and transfer requests from followers, and replies from the leader. */
    void onMessage(NodeId from, Payload payload) {
        if (payload instanceof Payload.ProposalRefused refused) {
            onRefused(from, refused);
        } else if (payload instanceof Payload.ChangeRequest request) {
            long requestNumber = driver.requests().add(remoteCallback(from, request.number()));
            driver.submitChange(requestNumber, request.change());
        } else if (payload instanceof Payload.TransferRequest transferRequest) {
            long requestNumber = driver.requests().add(remoteCallback(from, transferRequest.number()));
            driver.step(new Input.Transfer(requestNumber, transferRequest.to()));
        } else if (payload instanceof Payload.LeaderResponse reply) {
            driver.requests().complete(reply);
        }
    }

    /** Ignores a refusal from a former leader, because the new leader may have received the proposal by now. */
    private void onRefused(NodeId from, Payload.ProposalRefused refused) {
        boolean isOutdated =
                driver.state().leader().filter(leader -> !leader.equals(from)).isPresent();
        RaftActor.Propose propose = isOutdated ? null : inFlightProposals.remove(new RequestId(refused.request()));
        if (propose != null) {
            propose.answer().completeExceptionally(new NotProposed(refused.reason()));
        }
    }

    private PendingRequests.Callback remoteCallback(NodeId from, long remoteRequestNumber) {
        return new PendingRequests.Callback() {
            @Override
            public void done(String text) {
                answer(Payload.LeaderResponse.done(remoteRequestNumber, text));
            }

            @Override
            public void failed(String reason, boolean isOutcomeUnknown) {
                answer(Payload.LeaderResponse.failed(remoteRequestNumber, reason, isOutcomeUnknown));
            }

            @Override
            public void refused(String reason) {
                answer(Payload.LeaderResponse.refused(remoteRequestNumber, reason));
            }

            @Override
            public boolean isAbandoned() {
                // The core answers every request, so the callback is always removed.
                return false;
            }

            private void answer(Payload reply) {
                driver.router().send(from, reply, System.nanoTime());
            }
        };
    }

    /** Call when the node stops. */
    void failAll() {
        inFlightProposals
                .values()
                .forEach(propose -> propose.answer()
                        .completeExceptionally(new OutcomeUnclear("the node stopped before the change was applied")));
        inFlightProposals.clear();
    }
}
