package io.quorate.control.act.operations.run;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.LosslessEndChange;
import io.quorate.control.act.gate.erase.RewindRules;
import io.quorate.control.act.operations.executor.RewindCalls;
import io.quorate.control.act.operations.executor.StepFailure;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.model.Discard;
import io.quorate.model.LosslessEnd;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Baseline;
import io.quorate.model.copy.PendingCopy.Phase;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.RewindTarget;
import java.util.Optional;

/** Undoes the server's errant transactions, and keeps the rest of its data. */
final class RewindRun extends RejoinRun implements RewindCalls.Journal {

    private final RewindRules rules = new RewindRules(gate.erasure(), gate.planned());

    RewindRun(Parts parts) {
        super(parts, Phase.REWINDING, Discard.Method.REWIND);
    }

    @Override
    Baseline baseline() {
        return Baseline.of(rewindTarget().orElseThrow().gtids());
    }

    @Override
    Optional<RewindTarget> rewindTarget() {
        return gate.planned().reversal().map(Reversal::target);
    }

    @Override
    public RewindCalls.Journal rewind() {
        return this;
    }

    /** A further attempt keeps the recorded number of the first binary log file. */
    @Override
    public Reversal reversal() {
        return gate.planned()
                .reversal()
                .orElseThrow()
                .withTarget(tracker.current()
                        .flatMap(copy -> copy.request().rewind())
                        .orElseThrow());
    }

    @Override
    public String explain(Irreversible obstacle) {
        return rules.refusal(obstacle).message();
    }

    @Override
    public void onRowsMayHaveChanged() {
        tracker.onDataMayHaveChanged();
    }

    @Override
    public void recordUndo() throws StepFailure {
        Commits.require(tracker.recordPhase(Phase.RESETTING), "");
        // The proof names transactions by GTID, so it must not outlive the reset that frees them.
        LosslessEnd proof = rules.ownProof().orElse(null);
        if (proof != null) {
            Change drop = new LosslessEndChange.DropLosslessEnd(operation.server(), proof.recoveryUid());
            Commits.require(tracker.await(services.log().propose(drop)), "");
        }
    }

    /** Only the undo changes data, and the tracker knows whether it has run. */
    @Override
    void recordFailure(PendingCopy copy, StepReport failure) {
        tracker.recordFailure(copy, failure.describe());
    }
}
