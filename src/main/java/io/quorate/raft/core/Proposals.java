package io.quorate.raft.core;

import io.quorate.raft.core.log.Entry;
import io.quorate.raft.core.log.Write;
import io.quorate.raft.core.membership.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Appends client commands to the log (§5.3), up to the limits on pending proposals. */
final class Proposals {

    private Proposals() {}

    static void onPropose(Step step, Input.Propose propose) {
        MutableState state = step.state;
        long stamp = Math.max(propose.nowMillis(), state.stored.lastStampMillis());
        List<Entry> entries = new ArrayList<>();
        long bytes = pendingBytes(state);
        for (Input.Proposal proposal : propose.proposals()) {
            Optional<String> obstacle = refusalReason(step, entries.size(), bytes);
            if (obstacle.isPresent()) {
                step.out.proposed.add(
                        new Output.Proposed.Refused(proposal.number(), obstacle.get(), otherLeader(step)));
                continue;
            }
            long index = state.log().lastIndex() + 1 + entries.size();
            Entry entry = new Entry(index, state.term(), stamp, new Entry.Command(proposal.request(), proposal.data()));
            entries.add(entry);
            if (proposal.isForwarded()) {
                step.leaderState().awaitedByFollowers = index;
            }
            bytes += entry.sizeBytes();
            step.out.proposed.add(new Output.Proposed.Appended(proposal.number(), index, state.term()));
        }
        if (!entries.isEmpty()) {
            step.write(new Write.Splice(entries.get(0).index(), entries));
        }
    }

    /** The number of entries of this leader's term that it has not yet applied or does not yet have on disk. */
    static int pending(MutableState state) {
        return state.leaderState.isEmpty() ? 0 : (int) (state.log().lastIndex() - firstPending(state) + 1);
    }

    private static Optional<String> refusalReason(Step step, int batched, long bytes) {
        if (!step.isLeader()) {
            return Optional.of(step.notLeaderReason());
        }
        if (step.state.transfer.isPresent()) {
            return Optional.of("leadership is being transferred to "
                    + step.state.transfer.get().target());
        }
        int count = pending(step.state) + batched;
        if (count >= step.settings.maxPendingProposals()) {
            return Optional.of(count + " commands are already waiting");
        }
        if (bytes >= step.settings.maxPendingBytes()) {
            return Optional.of(bytes + " bytes of commands are already waiting");
        }
        return Optional.empty();
    }

    private static Optional<NodeId> otherLeader(Step step) {
        return step.state.leader.filter(leader -> !leader.equals(step.self));
    }

    private static long pendingBytes(MutableState state) {
        return state.leaderState.isEmpty()
                ? 0
                : state.log().bytes(firstPending(state), state.log().lastIndex());
    }

    private static long firstPending(MutableState state) {
        long done = Math.min(state.appliedIndex, state.durability.index());
        return Math.max(done + 1, state.leaderState.orElseThrow().firstIndex);
    }
}
