package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.shared.Lease;
import io.quorate.consensus.journal.shared.LeaseTable;
import io.quorate.consensus.journal.shared.RequestTable;
import io.quorate.consensus.journal.shared.SharedJournal;
import io.quorate.consensus.journal.shared.SharedStore;
import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.log.ChangeBatch;
import io.quorate.consensus.log.shared.ProposalQueue.Proposal;
import io.quorate.consensus.raft.core.log.Bytes;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Runs the backend transactions that acquire, renew and release the lease, and that append entries. Only the log's own
 * thread may call this class.
 */
final class LeaderWriter {

    private final SharedStore store;
    private final SharedJournal journal;
    private final Election election;
    private final AppliedLog appliedLog;
    private final ProposalQueue queue;
    private final InstantSource clock;
    private final Compactor compactor;

    LeaderWriter(
            SharedStore store, Election election, AppliedLog appliedLog, ProposalQueue queue, InstantSource clock) {
        this.store = store;
        this.journal = new SharedJournal(store);
        this.election = election;
        this.appliedLog = appliedLog;
        this.queue = queue;
        this.clock = clock;
        this.compactor = new Compactor(journal, appliedLog);
    }

    void acquire() {
        Lease nextLease = election.nextLease(clock.millis());
        long sentAt = System.nanoTime();
        boolean isAcquired = store.write(session -> {
            if (!LeaseTable.acquire(session, election.lease(), nextLease)) {
                return false;
            }
            // With statement-based replication, start the epoch with a snapshot, which overwrites any diverged history
            // on the backend's co-primary.
            compactor.beginEpoch(journal.beginEpoch(session, nextLease), store.usesStatementBasedBinlog());
            return true;
        });
        if (isAcquired) {
            election.onLeaseCommitted(nextLease, sentAt, System.nanoTime());
        }
    }

    /**
     * Gives up the lease.
     *
     * @param successor the token of the process that may take the lease at once; empty for any node
     */
    void release(String successor) {
        resign();
        store.write(session -> LeaseTable.advance(session, election.lease().releasedTo(successor)));
    }

    void resign() {
        election.resign();
        compactor.cancel();
    }

    /** Commits the waiting changes of all nodes, and renews the lease. */
    void commitAndRenew() {
        long epoch = election.lease().epoch();
        List<RequestTable.Request> requests = store.run(session -> RequestTable.unansweredRequests(session, epoch));
        Optional<String> successor = requests.stream()
                .flatMap(request -> Forwarder.requestedSuccessor(request).stream())
                .findFirst();
        if (successor.isPresent()) {
            release(successor.get());
            return;
        }
        List<Proposal> localProposals = queue.take(epoch);
        if (localProposals.isEmpty()
                && requests.isEmpty()
                && !compactor.hasWork()
                && !election.isRenewalDue(System.nanoTime())) {
            return;
        }
        try {
            if (!commit(epoch, localProposals, requests)) {
                queue.putBack(localProposals);
            }
        } catch (JournalException e) {
            compactor.cancel();
            if (store.mayHaveCommitted()) {
                ProposalQueue.abandon(localProposals, e);
            } else {
                queue.putBack(localProposals);
            }
            throw e;
        }
    }

    /** Returns false, having written nothing, if the lease has changed. */
    private boolean commit(long epoch, List<Proposal> localProposals, List<RequestTable.Request> requests) {
        long nowMillis = clock.millis();
        ChangeBatch batch = new ChangeBatch(appliedLog.journalState(), nowMillis);
        List<Bytes> results = localProposals.stream()
                .map(proposal -> batch.add(proposal.validatedChange().change(), proposal.requestId()))
                .toList();
        List<byte[]> replies = requests.stream()
                .map(request -> Forwarder.apply(request, batch))
                .toList();
        List<EventRow> rows = appliedLog.rowsFor(batch.events(), epoch, nowMillis);
        Lease nextLease = election.lease().renewed(appliedLog.position().after(rows));
        long sentAt = System.nanoTime();
        boolean isWritten = store.write(session -> {
            if (!LeaseTable.advance(session, nextLease)) {
                return false;
            }
            journal.append(session, epoch, rows);
            compactor.step(session, epoch, nowMillis);
            for (int i = 0; i < requests.size(); i++) {
                RequestTable.writeReply(session, requests.get(i), replies.get(i));
            }
            return true;
        });
        if (isWritten) {
            election.onLeaseCommitted(nextLease, sentAt, System.nanoTime());
            compactor.onCommitted(rows);
            appliedLog.advance(batch.state(), nextLease.logEnd());
            for (int i = 0; i < localProposals.size(); i++) {
                localProposals.get(i).result().complete(results.get(i));
            }
        }
        return isWritten;
    }

    long snapshotIndex() {
        return compactor.snapshotIndex();
    }
}
