package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.IntentChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.RequiredGtids;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Reports a new primary that has lost its {@link RequiredGtids} in a restart, and drops them once they have served. */
final class RequiredGtidsRule {

    private RequiredGtidsRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        InstanceKey key = facts.key();
        RequiredGtids required = facts.state()
                .clusterIntents()
                .ofPrimary(key)
                .flatMap(ClusterIntent::required)
                .orElse(null);
        if (required == null || Claims.recoveryOn(facts.state(), key).isPresent()) {
            return Optional.empty();
        }
        RecoveryRecord recovery =
                facts.state().recoveries().recovery(required.recoveryUid()).orElse(null);
        Instance primary = Optional.ofNullable(recovery)
                .flatMap(RecoveryRecord::ended)
                .flatMap(end -> facts.probedSince(key, end))
                .orElse(null);
        if (recovery == null || primary == null || primary.executedGtids().isEmpty()) {
            return Optional.empty();
        }
        Optional<ServerRepair> drop =
                Optional.of(new ServerRepair.Commit(new IntentChange.DropRequiredGtids(key, required)));
        if (recovery.failure().key().equals(key)) {
            // The old primary has kept its role, and the analysis compares it with its replicas.
            return primary.isReadOnly() && !lacksOnlyErrantTransactions(facts, required, primary)
                    ? Optional.empty()
                    : drop;
        }
        boolean hasRestarted =
                Restarts.mayHaveStartedAfter(facts.latestValidObservation().orElseThrow(), recovery.startedAt());
        Optional<GtidSet> missing = required.missingOn(primary);
        if (missing.isEmpty()) {
            // What has survived a restart is on disk.
            return hasRestarted && !primary.isReadOnly() ? drop : Optional.empty();
        }
        // A resumed recovery reports a restart from before its own start.
        boolean isReported =
                facts.record().entries().contains(new LostCommits(LostCommits.Certainty.KNOWN, recovery.uid()));
        if (!hasRestarted && !isReported) {
            // Only an operator can remove GTIDs from a running server.
            return drop;
        }
        if (!isReported) {
            return Optional.of(new ServerRepair.Commit(new IntentChange.ReportLostGtids(
                    key,
                    required,
                    key + " has restarted without transactions that it had at its promotion: "
                            + missing.get().toLine())));
        }
        return costCorrection(facts, recovery, missing.get()).or(() -> primary.isReadOnly() ? Optional.empty() : drop);
    }

    private static Optional<ServerRepair> costCorrection(ServerFacts facts, RecoveryRecord recovery, GtidSet missing) {
        return recovery.result().flatMap(RecoveryRecord.Result::cost).flatMap(cost -> {
            RecoveryCost corrected = cost.corrected(
                    cost.verdict() == RecoveryCost.Verdict.LOST
                            ? cost.reason()
                            : RecoveryCost.Reason.SUCCESSOR_RESTARTED,
                    Optional.of(cost.including(missing, facts.now())));
            return corrected.equals(cost)
                    ? Optional.empty()
                    : Optional.of(new ServerRepair.Commit(new RecoveryChange.CorrectCost(
                            recovery.uid(), /* expected= */ cost, /* cost= */ corrected, facts.now())));
        });
    }

    /**
     * A leader that has never probed the failed primary cannot recognize a replica's errant transactions, and requires them too.
     * A MariaDB position proves nothing here, because its last GTID hides the earlier ones.
     */
    private static boolean lacksOnlyErrantTransactions(ServerFacts facts, RequiredGtids required, Instance primary) {
        if (!(required.missingOn(primary).orElse(null) instanceof OracleGtidSet missing)) {
            return false;
        }
        Set<UUID> replicaUuids = facts.topology().stream()
                .flatMap(cluster -> cluster.members().stream())
                .filter(member -> member.isReplica() && !hasBeenReplaced(facts, member.key()))
                .flatMap(member ->
                        member.instance().flatMap(replica -> GtidSource.parseUuid(replica.serverUuid())).stream())
                .collect(Collectors.toSet());
        return missing.without(replicaUuids).isEmpty();
    }

    private static boolean hasBeenReplaced(ServerFacts facts, InstanceKey server) {
        return facts.state().recoveries().involving(server).stream()
                .anyMatch(recovery -> recovery.kind().replacesPrimary()
                        && recovery.failure().key().equals(server));
    }
}
