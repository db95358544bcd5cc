package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks State Machine Safety (Raft paper §5.4.3), that each request takes effect once, and that acknowledged
 * requests were applied.
 */
final class StateRules {

    private final CommitRules commitRules;

    /** The state's hash after each index, from the first node that applied the index. */
    private final List<Long> hashes = new ArrayList<>();

    private final Map<String, String> answersByRequest = new HashMap<>();

    StateRules(CommitRules commitRules) {
        this.commitRules = commitRules;
    }

    void onApply(
            SimulatedMachine machine,
            long previousIndex,
            Entry entry,
            RegisterStore store,
            String answer,
            boolean isFirstExecution) {
        SimulationFailure.check(
                entry.index() == previousIndex + 1,
                "every entry is applied once, in order",
                () -> machine.id() + " applies " + entry + " after index " + previousIndex);
        SimulationFailure.check(
                entry.index() <= commitRules.lastCommittedIndex()
                        && commitRules.entry(entry.index()).equals(entry),
                "only committed entries are applied",
                () -> machine.id() + " applies " + entry + "; committed up to " + commitRules.lastCommittedIndex());
        if (hashes.size() < entry.index()) {
            hashes.add(store.hash());
            checkExecutedOnce(machine, entry, answer, isFirstExecution);
        }
        checkSameState(machine, entry.index(), store);
    }

    private void checkExecutedOnce(SimulatedMachine machine, Entry entry, String answer, boolean isFirstExecution) {
        Optional<RequestId> request =
                entry.content() instanceof Entry.Command command ? command.request() : Optional.empty();
        if (request.isEmpty()) {
            return;
        }
        String earlierAnswer = answersByRequest.putIfAbsent(request.get().text(), answer);
        SimulationFailure.check(
                earlierAnswer == null || !isFirstExecution,
                "a request takes effect once",
                () -> machine.id() + " executes " + request.get().text() + " again at index " + entry.index());
        SimulationFailure.check(
                earlierAnswer == null || earlierAnswer.equals(answer),
                "the same request has the same answer",
                () -> request.get().text() + " got the answer " + answer + ", but earlier got " + earlierAnswer);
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
                "only committed entries are applied",
                () -> machine.id() + " restores " + meta + ", which no node has applied");
        checkSameState(machine, meta.index(), store);
        SimulationFailure.check(
                commitRules.entry(meta.index()).term() == meta.term(),
                "a snapshot's term matches the committed entry",
                () -> machine.id() + " restores " + meta + "; committed: " + commitRules.entry(meta.index()));
    }

    /** Checks a result that a client received. */
    void checkAcknowledged(String request, String answer) {
        SimulationFailure.check(
                answer.equals(answersByRequest.get(request)),
                "an acknowledged request was applied",
                () -> request + " was acknowledged with " + answer + "; result in the state machine: "
                        + answersByRequest.get(request));
    }
}
