package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.Role;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Write;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Checks the Log Matching and Leader Append-Only properties (Raft paper §5.3) across all logs of the run. */
final class LogRules {

    private record IndexAndTerm(long index, long term) {}

    /** @param previousTerm the term of the preceding entry; -1 if that entry is compacted */
    private record ObservedEntry(Entry entry, long previousTerm) {}

    private final Map<IndexAndTerm, ObservedEntry> observedEntries = new HashMap<>();

    void onStep(SimulatedMachine machine, RaftState before, RaftState after, Output output) {
        for (Write write : output.writes()) {
            if (write instanceof Write.Splice splice) {
                checkSplice(machine, before, after, splice);
            }
        }
        if (output.writes().isEmpty() && machine.disk().isIdle()) {
            checkMatchesDisk(machine, after);
        }
    }

    private void checkSplice(SimulatedMachine machine, RaftState before, RaftState after, Write.Splice splice) {
        if (before.role() == Role.LEADER && after.role() == Role.LEADER && before.term() == after.term()) {
            SimulationFailure.check(
                    splice.from() > before.log().lastIndex(),
                    "a leader only appends",
                    () -> machine.id() + " is the leader, but replaces its entries from index " + splice.from());
        }
        SimulationFailure.check(
                splice.from() > before.commitIndex(),
                "committed entries are never replaced",
                () -> machine.id() + " replaces entries from index " + splice.from() + ", but its commit index is "
                        + before.commitIndex());
        long previousTerm = after.log().termAt(splice.from() - 1).orElse(-1);
        long previousTimestamp = Long.MIN_VALUE;
        for (Entry entry : splice.entries()) {
            checkLogMatching(machine, entry, previousTerm);
            SimulationFailure.check(
                    entry.stampMillis() >= previousTimestamp,
                    "entry timestamps never decrease",
                    () -> machine.id() + " writes " + entry + " after an entry with a later timestamp");
            previousTerm = entry.term();
            previousTimestamp = entry.stampMillis();
        }
        checkMatchingEntriesKept(machine, before, splice);
    }

    /** A node may truncate its log only at a conflicting entry (§5.3). */
    private static void checkMatchingEntriesKept(SimulatedMachine machine, RaftState before, Write.Splice splice) {
        Entry first = splice.entries().get(0);
        OptionalLong replacedTerm = before.log().termAt(first.index());
        SimulationFailure.check(
                replacedTerm.isEmpty() || replacedTerm.getAsLong() != first.term(),
                "matching entries are never truncated",
                () -> machine.id() + " truncates its log at " + first.index() + ", although its entry there matches");
    }

    private void checkLogMatching(SimulatedMachine machine, Entry entry, long previousTerm) {
        ObservedEntry observed = new ObservedEntry(entry, previousTerm);
        ObservedEntry firstObservation =
                observedEntries.putIfAbsent(new IndexAndTerm(entry.index(), entry.term()), observed);
        if (firstObservation == null) {
            return;
        }
        boolean isSameEntry = firstObservation.entry().equals(entry);
        SimulationFailure.check(
                isSameEntry
                        && (previousTerm < 0
                                || firstObservation.previousTerm() < 0
                                || firstObservation.previousTerm() == previousTerm),
                "logs match",
                () -> machine.id() + " writes " + entry + " after an entry of term " + previousTerm
                        + ", but another log has " + firstObservation);
    }

    private static void checkMatchesDisk(SimulatedMachine machine, RaftState state) {
        DurableState durable = machine.disk().durableState();
        boolean matchesDisk = durable.term() == state.term()
                && durable.votedFor().equals(state.votedFor())
                && durable.log().lastIndex() == state.log().lastIndex()
                && durable.log().lastTerm() == state.log().lastTerm();
        SimulationFailure.check(
                matchesDisk,
                "memory and disk agree",
                () -> machine.id() + " has term " + state.term() + ", vote " + state.votedFor() + ", " + state.log()
                        + "; no write is pending, but its disk has term " + durable.term() + ", vote "
                        + durable.votedFor()
                        + ", " + durable.log());
    }
}
