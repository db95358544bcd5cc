package io.quorate.control.act.gate.erase;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.gate.erase.ErasureFacts.Failure;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversibility;
import java.util.Optional;

/** The further checks of the {@link ErasureGate} for a copy that no operator has requested. */
record AutomaticErasureRules(Erasure erasure, ErasureFacts facts) {

    Optional<Refusal> checkIsFailedServer() {
        if (!erasure.needsProofOfFailure()) {
            return Optional.empty();
        }
        Failure failure = facts.failure().orElse(null);
        if (failure == null || failure.failedServer().isEmpty()) {
            return refuse("there is no record of the server that a recovery left behind at " + erasure.server());
        }
        // The proof that a rewind needs also covers a replica that has fetched the same transactions.
        if (!failure.recovery().failure().key().equals(erasure.server()) && !erasure.isOrReplacesRewind()) {
            return refuse(
                    erasure.server() + " is not the server that failed, and only that one is erased automatically");
        }
        if (!failure.failedServer().get().isSameServer(facts.server())) {
            return refuse("the server at " + erasure.server() + " is not the one that failed");
        }
        return failure.sharesHistory()
                ? Optional.empty()
                : refuse("no transaction proves that " + erasure.server() + " belongs to the cluster");
    }

    /** After an unsuccessful recovery, the servers that it left behind may hold acknowledged commits. */
    Optional<Refusal> checkRecoverySucceeded() {
        RecoveryRecord recovery = facts.failure().map(Failure::recovery).orElse(null);
        if (recovery == null) {
            return Optional.empty();
        }
        if (recovery.result().filter(RecoveryRecord.Result::isSuccessful).isEmpty()) {
            return refuse("recovery " + recovery.id() + " was unsuccessful, so " + erasure.server()
                    + " may hold commits that the cluster needs");
        }
        return recovery.hasPendingHooks()
                ? Optional.of(Refusal.of(
                        RefusalCode.RECOVERY_RUNNING, "the hooks of recovery " + recovery.id() + " may still fail it"))
                : Optional.empty();
    }

    /**
     * A copy in place of a rewind needs the rewind's proof. So does each further attempt, because a new source can lack more
     * transactions, until the server has none of its own. The facts must be those of the first reading.
     */
    Optional<Refusal> checkMayReplaceRewind() {
        if (erasure.earlierAttempt().isPresent()
                && UniqueTransactions.of(facts)
                        .filter(UniqueTransactions::isEmpty)
                        .isPresent()) {
            return Optional.empty();
        }
        Reversibility reversibility =
                facts.rewind().map(ErasureFacts.RewindFacts::reversibility).orElse(null);
        if (reversibility == null) {
            return refuse("the errant transactions of " + erasure.server() + " are not known by GTID");
        }
        if (reversibility instanceof Irreversible obstacle && !obstacle.code().allowsCopy()) {
            return refuse("the binary log of " + erasure.server() + " may not show all that a copy would erase");
        }
        return new RewindRules(erasure, facts).doubts().stream().findFirst().flatMap(this::refuse);
    }

    private Optional<Refusal> refuse(String reason) {
        return Optional.of(new Refusal(
                RefusalCode.WRONG_STATE,
                reason,
                "check the server; if its data may go, run rebuild " + ShellWord.of(erasure.server()) + " --erase"));
    }
}
