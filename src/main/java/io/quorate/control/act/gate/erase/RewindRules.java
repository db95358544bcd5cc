package io.quorate.control.act.gate.erase;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.RejoinChecks;
import io.quorate.model.Evidence;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.RewindRequirements;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The further checks of the {@link ErasureGate} for a rewind. They judge the first reading only, because the permit shows that the
 * server has not changed since.
 */
public record RewindRules(Erasure erasure, ErasureFacts planned) {

    Optional<Refusal> checkReversible() {
        if (!erasure.isRewind()) {
            return Optional.empty();
        }
        if (planned.rewind().map(ErasureFacts.RewindFacts::reversibility).orElse(null)
                instanceof Irreversible obstacle) {
            return Optional.of(refusal(obstacle));
        }
        Reversal reversal = planned.reversal().orElse(null);
        if (reversal == null) {
            return refuse("its errant transactions are not known by GTID");
        }
        if (!planned.server().binaryLog().canBeIntermediateSource()) {
            return refuse("it does not log replicated transactions, which may follow the errant ones");
        }
        if (mayRepeatUndo(reversal)) {
            return refuse("an earlier rewind may have changed a table without a key");
        }
        return reversal.isUndone() && !wasUndoSent(reversal)
                ? refuse("its rows do not match its binary log")
                : Optional.empty();
    }

    /** The obstacles that show without reading the binary logs. */
    Optional<Refusal> forecast() {
        if (!erasure.isRewind()) {
            return Optional.empty();
        }
        if (!RewindRequirements.isSupported(planned.server().version())) {
            return refuse("its version does not allow that");
        }
        return UniqueTransactions.of(planned)
                        .filter(unique -> !unique.hasDiverged())
                        .isEmpty()
                ? refuse("its errant transactions are not known by GTID")
                : Optional.empty();
    }

    /** A new request replaces the record that tells whether one of several equal rows has been undone. */
    private boolean mayRepeatUndo(Reversal reversal) {
        return erasure.earlierAttempt().isEmpty()
                && !reversal.isUndone()
                && planned.member()
                        .record()
                        .get(PendingCopy.class)
                        .flatMap(record -> record.request().rewind())
                        .filter(earlier ->
                                earlier.keylessBalance() != reversal.target().keylessBalance())
                        .isPresent();
    }

    /** Only an earlier attempt explains rows that have their earlier values. That attempt has found them with the later ones. */
    private boolean wasUndoSent(Reversal reversal) {
        return planned.member()
                .record()
                .get(PendingCopy.class)
                .filter(record -> undoesTheSame(record, reversal))
                .isPresent();
    }

    private boolean undoesTheSame(PendingCopy record, Reversal reversal) {
        return record.request()
                        .rewind()
                        .filter(target ->
                                target.gtids().equals(reversal.target().gtids()))
                        .isPresent()
                && record.request()
                        .permit()
                        .filter(permit -> permit.hasGtidsOf(planned.server()))
                        .isPresent();
    }

    Optional<Refusal> checkProvedOrConfirmed() {
        if (erasure.replacesRewind()) {
            return new AutomaticErasureRules(erasure, planned).checkMayReplaceRewind();
        }
        Reversal reversal = planned.reversal().orElse(null);
        if (reversal == null) {
            return Optional.empty();
        }
        if (erasure.earlierAttempt().isPresent()) {
            // The rows were undone before this phase. After the reset, new transactions can have the same GTIDs.
            if (erasure.earlierAttempt().get().phase() == PendingCopy.Phase.RESETTING && reversal.hasRowsToUndo()) {
                return refuse("it has taken new transactions under the GTIDs of those that were undone");
            }
            // A new source can lack more transactions than those of the proof or the confirmation.
            return undoesTheSame(erasure.earlierAttempt().get(), reversal)
                    ? Optional.empty()
                    : refuse("it now has other errant transactions than at the request");
        }
        if (erasure.isReviewed() && !erasure.needsProofOfFailure()) {
            return Optional.empty();
        }
        return doubts().stream()
                .findFirst()
                .map(doubt -> new Refusal(
                        RefusalCode.ERRANT_TRANSACTIONS,
                        erasure.server() + " is not rewound without a confirmation: " + doubt,
                        "review the rows with rejoin --rewind --dry-run, and run that plan with --plan"));
    }

    /** What an operator must accept. Empty if the rewind is provably safe. */
    List<String> doubts() {
        List<String> doubts = new ArrayList<>();
        if (!wereNeverAcknowledged()) {
            doubts.add("clients may have seen its errant transactions succeed");
        }
        List<InstanceKey> replicas = planned.rewind().orElseThrow().replicasLeftBehind().stream()
                .filter(replica -> !planned.context().leavingServers().contains(replica))
                .toList();
        if (!replicas.isEmpty()) {
            doubts.add(replicas + " may have its errant transactions too, which no GTID would show once it has been the"
                    + " primary again");
        }
        return doubts;
    }

    /** The server's own record as a failed primary. */
    public Optional<LosslessEnd> ownProof() {
        return LosslessEnd.of(planned.member());
    }

    private boolean wereNeverAcknowledged() {
        return UniqueTransactions.of(planned)
                .filter(unique -> LosslessEnd.wereUnacknowledged(
                                planned.failedPrimary(),
                                unique.gtids(),
                                planned.source().orElseThrow())
                        == Evidence.PROVEN)
                .isPresent();
    }

    public Refusal refusal(Irreversible obstacle) {
        Refusal refusal = refuse(obstacle.reason()).orElseThrow();
        return obstacle.code() == Irreversible.Code.PRIVILEGE
                ? new Refusal(
                        refusal.code(), refusal.reason(), "run quorate prepare --with rewind, or " + refusal.remedy())
                : refusal;
    }

    private Optional<Refusal> refuse(String reason) {
        Instance server = planned.server();
        return Optional.of(new Refusal(
                RefusalCode.ERRANT_TRANSACTIONS,
                server.key() + " cannot be rewound: " + reason,
                RejoinChecks.rebuildAdvice(server, planned.source().orElseThrow())));
    }
}
