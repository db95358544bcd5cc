package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.Instance;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.AwaitedEvidence;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.SemiSyncVerdict;
import java.util.List;
import java.util.Optional;

/** Makes a failover successful whose only fault was that its successor could not be shown to commit in time. */
final class CommitConfirmationRule {

    private CommitConfirmationRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        List<RecoveryRecord> recoveries = facts.state().recoveries().involving(facts.key());
        for (int i = recoveries.size() - 1; i >= 0; i--) {
            if (recoveries.get(i).kind().replacesPrimary()) {
                return confirmation(facts, recoveries.get(i));
            }
        }
        return Optional.empty();
    }

    private static Optional<ServerRepair> confirmation(ServerFacts facts, RecoveryRecord recovery) {
        return recovery.result()
                .flatMap(RecoveryRecord.Result::awaitedEvidence)
                .filter(awaited -> recovery.successor().equals(Optional.of(facts.key())))
                .flatMap(awaited -> facts.probedSince(
                                facts.key(), recovery.ended().orElseThrow())
                        .filter(primary -> canCommit(primary)
                                && (awaited != AwaitedEvidence.FIRST_COMMIT || hasCommitted(primary, recovery))))
                .map(primary ->
                        new ServerRepair.Commit(new RecoveryChange.ConfirmCommits(recovery.uid(), facts.now())));
    }

    private static boolean canCommit(Instance primary) {
        return !primary.isReadOnly()
                && SemiSyncVerdict.of(primary.semiSync()).canCommit()
                && primary.impairments().commitStall().isEmpty();
    }

    private static boolean hasCommitted(Instance primary, RecoveryRecord recovery) {
        return recovery.cost()
                .flatMap(RecoveryCost::baseline)
                .flatMap(baseline -> primary.executedGtids()
                        .map(executed -> !baseline.held()
                                .contains(UnreplicatedTransactions.writtenBy(
                                        executed, primary.serverUuid(), primary.serverId()))))
                .orElseGet(() -> recovery.result()
                        .map(RecoveryRecord.Result::successorCoordinates)
                        .filter(start -> !start.isEmpty()
                                && primary.binaryLog().coordinates().isAfter(start))
                        .isPresent());
    }
}
