package io.quorate.log.shared;

import io.quorate.journal.shared.Lease;
import io.quorate.journal.shared.LeaseTable;
import io.quorate.journal.shared.RequestTable;
import io.quorate.journal.shared.SharedJournal;
import io.quorate.journal.shared.SharedStore;
import io.quorate.journal.store.EventRow;
import io.quorate.journal.store.JournalException;
import io.quorate.log.ChangeBatch;
import io.quorate.log.shared.ProposalQueue.Proposal;
import io.quorate.raft.core.log.Bytes;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Runs the backend transactions that acquire, renew and release the lease, and that append entries. For the log's
 * thread only.
 */
final class LeaderWriter {

    private final SharedStore store;
    private final SharedJournal journal;
    private final Election election;
    private final AppliedLog applied;
    private final ProposalQueue queue;
    private final InstantSource clock;
    private final Compactor compactor;

    LeaderWriter(SharedStore store, Election election, AppliedLog applied, ProposalQueue queue, InstantSource clock) {
        this.store = store;
        this.journal = new SharedJournal(store);
        this.election = election;
        this.applied = applied;
        this.queue = queue;
        this.clock = clock;
        this.compactor = new Compactor(journal, applied);
    }

    void acquire() {
        Lease next = election.nextLease(clock.millis());
        long sentAt = System.nanoTime();
        boolean won = store.write(session -> {
            if (!LeaseTable.acquire(session, election.lease(), next)) {
                return false;
            }
            // With statement-based replication, start the epoch with a snapshot, which overwrites any diverged history
            // on the backend's co-primary.
            compactor.beginEpoch(journal.beginEpoch(session, next), store.logsStatements());
            return true;
        });
        if (won) {
            election.committed(next, sentAt, System.nanoTime());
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
    void serve() {
        long epoch = election.lease().epoch();
        List<RequestTable.Request> requests = store.run(session -> RequestTable.unanswered(session, epoch));
        Optional<String> successor = requests.stream()
                .flatMap(request -> Forwarder.successorIn(request).stream())
                .findFirst();
        if (successor.isPresent()) {
            release(successor.get());
            return;
        }
        List<Proposal> ownProposals = queue.take(epoch);
        if (ownProposals.isEmpty()
                && requests.isEmpty()
                && !compactor.hasWork()
                && !election.isRenewalDue(System.nanoTime())) {
            return;
        }
        try {
            if (!commit(epoch, ownProposals, requests)) {
                queue.putBack(ownProposals);
            }
        } catch (JournalException e) {
            compactor.cancel();
            if (store.mayHaveCommitted()) {
                ProposalQueue.abandon(ownProposals, e);
            } else {
                queue.putBack(ownProposals);
            }
            throw e;
        }
    }

    /** Returns false, having written nothing, if the lease has changed. */
    private boolean commit(long epoch, List<Proposal> ownProposals, List<RequestTable.Request> requests) {
        long nowMillis = clock.millis();
        ChangeBatch batch = new ChangeBatch(applied.kept(), nowMillis);
        List<Bytes> results = ownProposals.stream()
                .map(proposal -> batch.add(proposal.valid().change(), proposal.request()))
                .toList();
        List<byte[]> replies = requests.stream()
                .map(request -> Forwarder.apply(request, batch))
                .toList();
        List<EventRow> rows = applied.rowsFor(batch.events(), epoch, nowMillis);
        Lease next = election.lease().renewed(applied.position().after(rows));
        long sentAt = System.nanoTime();
        boolean isWritten = store.write(session -> {
            if (!LeaseTable.advance(session, next)) {
                return false;
            }
            journal.append(session, epoch, rows);
            compactor.step(session, epoch, nowMillis);
            for (int i = 0; i < requests.size(); i++) {
                RequestTable.answer(session, requests.get(i), replies.get(i));
            }
            return true;
        });
        if (isWritten) {
            election.committed(next, sentAt, System.nanoTime());
            compactor.committed(rows);
            applied.advance(batch.state(), next.end());
            for (int i = 0; i < ownProposals.size(); i++) {
                ownProposals.get(i).result().complete(results.get(i));
            }
        }
        return isWritten;
    }

    long snapshotIndex() {
        return compactor.snapshotIndex();
    }
}
