package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The transitions between follower, candidate and leader (figure 4). */
final class Roles {

    private Roles() {}

    /**
     * Becomes a follower, and adopts the term if it is higher (§5.1).
     *
     * @param leader empty if only the term is known
     */
    static void becomeFollower(Step step, long term, Optional<NodeId> leader, String reason) {
        MutableState state = step.state;
        boolean wasLeader = step.isLeader();
        boolean isNewTerm = term > state.term();
        if (isNewTerm) {
            step.write(new Write.HardState(term, Optional.empty()));
        }
        if (wasLeader) {
            endLeadership(step);
            step.resetElectionDeadline();
        }
        if (isNewTerm || state.role != Role.FOLLOWER || !state.leader.equals(leader)) {
            step.out.leadershipChangeReason = reason;
        }
        state.role = Role.FOLLOWER;
        state.leader = leader;
        state.votes.clear();
        state.transferRound = OptionalLong.empty();
    }

    /** Becomes a follower in the current term, without a known leader (thesis §6.2). */
    static void stepDown(Step step, String reason) {
        becomeFollower(step, step.state.term(), Optional.empty(), reason);
    }

    /**
     * Becomes the leader and appends the first entry of the term. Committing that entry also commits all earlier ones
     * (§5.4.2, §8).
     */
    static void becomeLeader(Step step, String reason) {
        MutableState state = step.state;
        boolean isBootstrap = state.configurations.latest().isEmpty();
        Entry.Content firstEntryContent =
                isBootstrap ? new Entry.Membership(state.bootstrapConfiguration.orElseThrow()) : new Entry.NoOp();
        LeaderState leaderState = new LeaderState(state.log().lastIndex() + 1, step.now);
        state.role = Role.LEADER;
        state.campaignCount = 0;
        state.rejoin = Optional.empty();
        state.leader = Optional.of(step.self);
        state.leaderState = Optional.of(leaderState);
        state.votes.clear();
        state.transferRound = OptionalLong.empty();
        step.out.leadershipChangeReason = reason;
        leaderState.nextPriorityCheckAt =
                step.now + Transfers.PRIORITY_CHECK_ELECTION_TIMEOUTS * step.raftTimeouts.election();
        Replication.addPeers(step);
        append(step, firstEntryContent);
        Heartbeats.startRound(step);
    }

    /** Appends an entry that the leader itself creates. */
    static Entry append(Step step, Entry.Content content) {
        MutableState state = step.state;
        Entry entry =
                new Entry(state.log().lastIndex() + 1, state.term(), state.durableState.lastStampMillis(), content);
        step.write(new Write.Splice(entry.index(), List.of(entry)));
        return entry;
    }

    private static void endLeadership(Step step) {
        Reads.refusePendingReads(step);
        MembershipChanges.failPendingChange(step);
        step.leaderState().peers.forEach((id, progress) -> {
            if (progress.mode == Progress.Mode.SNAPSHOT) {
                step.out.snapshotTransfersToStop.add(id);
            }
        });
        step.state.leaderState = Optional.empty();
    }
}
