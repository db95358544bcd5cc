package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.Role;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks that a committed entry is durable on a majority, identical on all nodes, and in every later leader's log
 * (Raft paper §5.4).
 */
final class CommitRules {

    /** @param committedInTerm the term of the leader that committed the entry */
    private record CommittedEntry(Entry entry, long committedInTerm) {}

    private final World world;
    private final List<CommittedEntry> committedEntries = new ArrayList<>();

    /** Each leader's log at its election, by term. */
    private final NavigableMap<Long, Log> leaderLogsByTerm = new TreeMap<>();

    CommitRules(World world) {
        this.world = world;
    }

    long lastCommittedIndex() {
        return committedEntries.size();
    }

    /** Throws if the index is not committed. */
    Entry entry(long index) {
        return committedEntries.get((int) index - 1).entry();
    }

    void onStep(SimulatedMachine machine, RaftState before, RaftState after) {
        boolean wasJustElected =
                after.role() == Role.LEADER && (before.role() != Role.LEADER || before.term() != after.term());
        if (wasJustElected) {
            leaderLogsByTerm.put(after.term(), after.log());
            checkLeaderCompleteness(machine, after);
        }
        SimulationFailure.check(
                after.commitIndex() >= before.commitIndex()
                        && after.commitIndex() <= after.log().lastIndex(),
                "the commit index grows and stays within the log",
                () -> machine.id() + " has commit index " + after.commitIndex() + ", previously " + before.commitIndex()
                        + ", and " + after.log());
        if (after.commitIndex() > before.commitIndex()) {
            checkCommit(machine, before, after);
        }
    }

    private void checkLeaderCompleteness(SimulatedMachine machine, RaftState leader) {
        int lastIndex = committedEntries.size();
        while (lastIndex > 0 && committedEntries.get(lastIndex - 1).committedInTerm() >= leader.term()) {
            lastIndex--;
        }
        if (lastIndex > 0) {
            checkContains(machine, leader.log(), entry(lastIndex), leader.term());
        }
    }

    private static void checkContains(SimulatedMachine machine, Log log, Entry entry, long term) {
        boolean containsEntry = log.baseIndex() > entry.index() || log.matches(entry.index(), entry.term());
        SimulationFailure.check(
                containsEntry,
                "a leader has every committed entry",
                () -> machine.id() + " leads in term " + term + ", but its " + log + " lacks the committed " + entry);
    }

    private void checkCommit(SimulatedMachine machine, RaftState before, RaftState state) {
        Log log = state.log();
        boolean commitsNewEntries = state.commitIndex() > committedEntries.size();
        for (long index = Math.max(before.commitIndex() + 1, log.firstIndex()); index <= state.commitIndex(); index++) {
            Entry entry = log.entry(index);
            if (index <= committedEntries.size()) {
                Entry committedEntry = entry(index);
                SimulationFailure.check(
                        committedEntry.equals(entry),
                        "one entry per committed index",
                        () -> machine.id() + " commits " + entry
                                + ", but a different entry was committed at that index: " + committedEntry);
            } else {
                committedEntries.add(new CommittedEntry(entry, state.term()));
            }
        }
        if (commitsNewEntries) {
            // A leader that removes itself steps down in the step that commits the removal.
            boolean wasLeader = state.role() == Role.LEADER || before.role() == Role.LEADER;
            checkNewlyCommittedEntry(machine, state, wasLeader);
        }
    }

    private void checkNewlyCommittedEntry(SimulatedMachine machine, RaftState state, boolean wasLeader) {
        SimulationFailure.check(
                wasLeader,
                "only a leader commits new entries",
                () -> machine.id() + " is not a leader, but is the first to commit " + state.commitIndex());
        Entry entry = entry(state.commitIndex());
        Configuration configuration = state.configuration().orElseThrow();
        SimulationFailure.check(
                configuration.isMajority(member -> hasDurableEntry(member, entry)),
                "a committed entry is durable on a majority",
                () -> machine.id() + " commits " + entry + ", which is not on the disks of a majority of "
                        + configuration);
        SimulationFailure.check(
                entry.term() == state.term(),
                "a leader commits only entries of its own term",
                () -> machine.id() + " commits " + entry + " by counting replicas, in term " + state.term());
        for (Map.Entry<Long, Log> laterLeaderLog :
                leaderLogsByTerm.tailMap(state.term(), false).entrySet()) {
            checkContains(machine, laterLeaderLog.getValue(), entry, laterLeaderLog.getKey());
        }
    }

    private boolean hasDurableEntry(Member member, Entry entry) {
        return member.incarnation().stream()
                .flatMap(world.machine(member.id())::durableStates)
                .anyMatch(disk -> hasDurableEntry(disk, entry));
    }

    private static boolean hasDurableEntry(DurableState disk, Entry entry) {
        return disk.snapshotIndex() >= entry.index() || disk.log().matches(entry.index(), entry.term());
    }
}
