package io.quorate.api.v2;

import io.quorate.api.v2.RecoveryDocument.StepDocument;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.nodes.Tally;
import io.quorate.recovery.plan.readiness.Readiness;
import io.quorate.recovery.plan.readiness.ReadinessForecast;
import io.quorate.statemachine.RecoveryHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

@ApiDoc("Why a cluster is, or is not, being recovered.")
public record WhyDocument(
        String cluster,
        String alias,

        @ApiDoc("Key facts, such as a recent failover, a read-only primary or an unreachable server.")
        List<String> remarks,

        @ApiDoc("Current failures with their recovery preconditions.")
        List<OutlookDocument> failures,

        @ApiDoc("The prediction for a primary failure; null if the primary is unknown or has already failed.")
        Optional<OutlookDocument> primary,

        @ApiDoc("Null if none is recorded.") Optional<RecoveryDocument> lastRecovery,

        @ApiDoc("The recovery's steps, oldest first.") List<StepDocument> steps,

        @ApiDoc("The nodes' votes on the cluster's unreachable sources.")
        List<VotesDocument.TallyDocument> votes) {

    public WhyDocument withVotes(List<Tally> tallies) {
        return new WhyDocument(
                cluster,
                alias,
                remarks,
                failures,
                primary,
                lastRecovery,
                steps,
                tallies.stream().map(VotesDocument.TallyDocument::of).toList());
    }

    public static WhyDocument of(
            Readiness readiness,
            List<String> remarks,
            List<ReadinessForecast> currentFailures,
            RecoveryHistory history) {
        String name = readiness.topology().name();
        var last = history.recoveries().stream()
                .filter(r -> belongsToCluster(r, name, readiness.alias()))
                .max(Comparator.comparingLong(r -> r.id()));
        return new WhyDocument(
                name,
                readiness.alias(),
                remarks,
                currentFailures.stream()
                        .map(readinessForecast -> OutlookDocument.of(readinessForecast, List.of()))
                        .toList(),
                readiness
                        .primaryForecast()
                        .filter(ReadinessForecast::isSimulated)
                        .map(forecast -> OutlookDocument.of(forecast, List.of())),
                last.map(RecoveryDocument::of),
                last.map(r -> history.stepsOf(r.uid()).stream()
                                .map(step -> StepDocument.of(r.startedAt(), step))
                                .toList())
                        .orElse(List.of()),
                List.of());
    }

    /**
     * Whether the recovery belongs to the cluster with this name or alias. A failover renames the cluster after its new
     * primary, so a recovery also matches if the cluster is named after a replica of the failed server.
     */
    private static boolean belongsToCluster(RecoveryRecord recovery, String name, String alias) {
        return recovery.failure().clusterName().equals(name)
                || recovery.failure().clusterAlias().equals(alias)
                || recovery.failure().replicas().stream()
                        .anyMatch(replica -> replica.toString().equals(name));
    }
}
