package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Appends client commands to the log (§5.3), up to the limits on pending proposals. */
final class Proposals {

    private Proposals() {}

    static void onPropose(Step step, Input.Propose propose) {
        MutableState state = step.state;
        long stampMillis = Math.max(propose.nowMillis(), state.durableState.lastStampMillis());
        List<Entry> entries = new ArrayList<>();
        long bytes = pendingBytes(state);
        for (Input.Proposal proposal : propose.proposals()) {
            Optional<String> refusalReason = refusalReason(step, entries.size(), bytes);
            if (refusalReason.isPresent()) {
                step.out.proposalResults.add(new Output.ProposalResult.Refused(
                        proposal.requestNumber(), refusalReason.get(), otherLeader(step)));
                continue;
            }
            long index = state.log().lastIndex() + 1 + entries.size();
            Entry entry = new Entry(
                    index, state.term(), stampMillis, new Entry.Command(proposal.requestId(), proposal.data()));
            entries.add(entry);
            if (proposal.isForwarded()) {
                step.leaderState().commitIndexAwaitedByFollowers = index;
            }
            bytes += entry.sizeBytes();
            step.out.proposalResults.add(
                    new Output.ProposalResult.Appended(proposal.requestNumber(), index, state.term()));
        }
        if (!entries.isEmpty()) {
            step.write(new Write.Splice(entries.get(0).index(), entries));
        }
    }

    /** Counts the leader's entries from its current term that are not yet both applied and on disk. */
    static int pendingCount(MutableState state) {
        return state.leaderState.isEmpty() ? 0 : (int) (state.log().lastIndex() - firstPendingIndex(state) + 1);
    }

    private static Optional<String> refusalReason(Step step, int batchedCount, long bytes) {
        if (!step.isLeader()) {
            return Optional.of(step.notLeaderReason());
        }
        if (step.state.transfer.isPresent()) {
            return Optional.of("leadership is being transferred to "
                    + step.state.transfer.get().target());
        }
        int count = pendingCount(step.state) + batchedCount;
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
                : state.log().totalBytes(firstPendingIndex(state), state.log().lastIndex());
    }

    private static long firstPendingIndex(MutableState state) {
        long lastCompletedIndex = Math.min(state.appliedIndex, state.durability.index());
        return Math.max(lastCompletedIndex + 1, state.leaderState.orElseThrow().firstIndexOfTerm);
    }
}
