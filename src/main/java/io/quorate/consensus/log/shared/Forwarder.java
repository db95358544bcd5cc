package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.shared.RequestTable;
import io.quorate.consensus.journal.shared.SharedStore;
import io.quorate.consensus.journal.store.Encoded;
import io.quorate.consensus.log.ChangeBatch;
import io.quorate.consensus.log.shared.ProposalQueue.Proposal;
import io.quorate.consensus.raft.actor.wire.BinaryIn;
import io.quorate.consensus.raft.actor.wire.BinaryOut;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.StateCodec;
import java.util.List;
import java.util.Optional;

/** Sends a follower's requests to the leader through the backend, one at a time. For the log's thread only. */
final class Forwarder {

    private static final String CHANGES = "changes";
    private static final String TRANSFER = "transfer";

    private final SharedStore store;
    private final ProposalQueue queue;
    private final String processToken;
    private List<Proposal> sentProposals = List.of();
    private boolean isAwaitingReply;
    private long requestNumber;
    private long requestEpoch;

    Forwarder(SharedStore store, ProposalQueue queue, String processToken) {
        this.store = store;
        this.queue = queue;
        this.processToken = processToken;
    }

    boolean isAwaitingReply() {
        return isAwaitingReply;
    }

    void sendChanges(long leaderEpoch) {
        sentProposals = queue.take(leaderEpoch);
        if (!sentProposals.isEmpty()) {
            BinaryOut out = new BinaryOut(256).putInt(sentProposals.size());
            sentProposals.forEach(
                    proposal -> out.putBytes(proposal.validatedChange().encoded())
                            .putOptional(proposal.requestId().map(RequestId::text), BinaryOut::putText));
            send(leaderEpoch, CHANGES, out);
        }
    }

    void sendTransfer(long leaderEpoch, String successor) {
        send(leaderEpoch, TRANSFER, new BinaryOut(80).putText(successor));
    }

    private void send(long leaderEpoch, String kind, BinaryOut content) {
        requestEpoch = leaderEpoch;
        isAwaitingReply = true;
        RequestTable.send(
                store,
                new RequestTable.Request(
                        processToken, ++requestNumber, requestEpoch, new Encoded(0, kind, content.toArray())));
    }

    /**
     * Polls the backend for the leader's reply.
     *
     * @param knownEpoch the lease's epoch as read before this call. If it is later than the request's epoch, an
     * unanswered request will never be answered
     */
    Optional<byte[]> poll(long knownEpoch) {
        if (!isAwaitingReply) {
            return Optional.empty();
        }
        Optional<RequestTable.Reply> reply =
                RequestTable.readReply(store, processToken).filter(row -> row.number() == requestNumber);
        if (reply.isEmpty()) {
            abandon(new IllegalStateException("the request is no longer in journal_request"));
        } else if (reply.get().result().isEmpty() && knownEpoch != requestEpoch) {
            queue.putBack(takeSentProposals());
        }
        return reply.flatMap(RequestTable.Reply::result);
    }

    /**
     * Completes the forwarded proposals with the leader's reply. Call after applying the log, so that each proposer
     * sees its change in the state.
     */
    void complete(byte[] reply) {
        BinaryIn in = new BinaryIn(reply);
        takeSentProposals().forEach(proposal -> proposal.result().complete(in.getBytes()));
    }

    void abandon(RuntimeException cause) {
        ProposalQueue.abandon(takeSentProposals(), cause);
    }

    private List<Proposal> takeSentProposals() {
        List<Proposal> batch = sentProposals;
        sentProposals = List.of();
        isAwaitingReply = false;
        return batch;
    }

    /**
     * Called on the leader. Returns the token of the node to which the request asks to transfer the lease; empty for
     * other requests.
     */
    static Optional<String> requestedSuccessor(RequestTable.Request request) {
        return request.content().manifest().equals(TRANSFER)
                ? Optional.of(new BinaryIn(request.content().bytes()).getText())
                : Optional.empty();
    }

    /** On the leader: adds a request's changes to the batch, and returns the reply. */
    static byte[] apply(RequestTable.Request request, ChangeBatch batch) {
        BinaryIn in = new BinaryIn(request.content().bytes());
        BinaryOut reply = new BinaryOut(256);
        for (int remaining = in.getInt(); remaining > 0; remaining--) {
            Change change = StateCodec.decodeChange(in.getBytes().unsafeArray());
            reply.putBytes(batch.add(change, in.getOptional(BinaryIn::getText).map(RequestId::new)));
        }
        return reply.toArray();
    }
}
