package io.quorate.raft.sim;

import io.quorate.raft.core.log.Entry;
import io.quorate.raft.core.log.RequestId;
import io.quorate.raft.core.log.SnapshotMeta;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks State Machine Safety (§5.4.3), that each request takes effect once, and that acknowledged requests were
 * applied.
 */
final class StateRules {

    private final CommitRules commits;

    /** The state's hash after each index, from the first node that applied the index. */
    private final List<Long> hashes = new ArrayList<>();

    private final Map<String, String> answersByRequest = new HashMap<>();

    StateRules(CommitRules commits) {
        this.commits = commits;
    }

    void onApply(
            SimulatedMachine machine,
            long indexBefore,
            Entry entry,
            RegisterStore store,
            String answer,
            boolean isFirstExecution) {
        SimulationFailure.check(
                entry.index() == indexBefore + 1,
                "every entry is applied once, in order",
                () -> machine.id() + " applies " + entry + " after index " + indexBefore);
        SimulationFailure.check(
                entry.index() <= commits.lastCommittedIndex()
                        && commits.entry(entry.index()).equals(entry),
                "only what is committed is applied",
                () -> machine.id() + " applies " + entry + "; committed up to " + commits.lastCommittedIndex());
        if (hashes.size() < entry.index()) {
            hashes.add(store.hash());
            countEffect(machine, entry, answer, isFirstExecution);
        }
        checkSameState(machine, entry.index(), store);
    }

    private void countEffect(SimulatedMachine machine, Entry entry, String answer, boolean isFirstExecution) {
        Optional<RequestId> request =
                entry.content() instanceof Entry.Command command ? command.request() : Optional.empty();
        if (request.isEmpty()) {
            return;
        }
        String before = answersByRequest.putIfAbsent(request.get().text(), answer);
        SimulationFailure.check(
                before == null || !isFirstExecution,
                "a request takes effect once",
                () -> machine.id() + " executes " + request.get().text() + " again at index " + entry.index());
        SimulationFailure.check(
                before == null || before.equals(answer),
                "the same request has the same answer",
                () -> request.get().text() + " got the answer " + answer + ", but earlier got " + before);
    }

    private void checkSameState(SimulatedMachine machine, long index, RegisterStore store) {
        SimulationFailure.check(
                hashes.get((int) index - 1) == store.hash(),
                "all nodes have the same state at the same index",
                () -> machine.id() + " differs from the other nodes at index " + index);
    }

    void onRestore(SimulatedMachine machine, SnapshotMeta meta, RegisterStore store) {
        SimulationFailure.check(
                meta.index() <= hashes.size(),
                "only what is committed is applied",
                () -> machine.id() + " restores " + meta + ", which no node has applied");
        checkSameState(machine, meta.index(), store);
        SimulationFailure.check(
                commits.entry(meta.index()).term() == meta.term(),
                "a snapshot's term matches the committed entry",
                () -> machine.id() + " restores " + meta + "; committed: " + commits.entry(meta.index()));
    }

    /** Checks a result that a client received. */
    void acknowledged(String request, String answer) {
        SimulationFailure.check(
                answer.equals(answersByRequest.get(request)),
                "an acknowledged request was applied",
                () -> request + " was acknowledged with " + answer + "; result in the state machine: "
                        + answersByRequest.get(request));
    }
}
