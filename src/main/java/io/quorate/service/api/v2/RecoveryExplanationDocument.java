package io.quorate.service.api.v2;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.nodes.Tally;
import io.quorate.service.api.v2.RecoveryDocument.StepDocument;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

@ApiDoc("Why a cluster is, or is not, being recovered.")
public record RecoveryExplanationDocument(
        String cluster,
        String alias,

        @ApiDoc("Key facts, such as a recent failover, a read-only primary or an unreachable server.")
        List<String> remarks,

        @ApiDoc("Current failures with their recovery preconditions.")
        List<RecoveryForecastDocument> failures,

        @ApiDoc("The prediction for a primary failure; null if the primary is unknown or has already failed.")
        Optional<RecoveryForecastDocument> primary,

        @ApiDoc("Null if none is recorded.") Optional<RecoveryDocument> lastRecovery,

        @ApiDoc("The recovery's steps, oldest first.") List<StepDocument> steps,

        @ApiDoc("The nodes' votes on the cluster's unreachable sources.")
        List<VotesDocument.TallyDocument> votes,

        @ApiDoc("The worst severity of the findings.") FindingSeverity severity,

        @ApiDoc("The findings of the cluster and of the service, worst first.")
        List<FindingDocument> findings) {

    /** The problems of single servers become remarks too, for clients that do not read {@code findings}. */
    public RecoveryExplanationDocument withFindings(List<Finding> newFindings) {
        Stream<String> serverProblems = newFindings.stream()
                .filter(finding -> finding.server().isPresent()
                        && finding.effectiveSeverity().compareTo(FindingSeverity.WARNING) >= 0)
                .map(finding -> finding.message() + " " + finding.action().description()
                        + finding.action()
                                .command()
                                .map(command -> " Run: " + command)
                                .orElse(""));
        return new RecoveryExplanationDocument(
                cluster,
                alias,
                Stream.concat(serverProblems, remarks.stream()).toList(),
                failures,
                primary,
                lastRecovery,
                steps,
                votes,
                FindingSeverity.worstOf(newFindings),
                FindingDocument.listOf(newFindings));
    }

    public RecoveryExplanationDocument withVotes(List<Tally> tallies) {
        return new RecoveryExplanationDocument(
                cluster,
                alias,
                remarks,
                failures,
                primary,
                lastRecovery,
                steps,
                tallies.stream().map(VotesDocument.TallyDocument::of).toList(),
                severity,
                findings);
    }

    public static RecoveryExplanationDocument of(
            Readiness readiness,
            List<String> remarks,
            List<ReadinessForecast> currentFailures,
            RecoveryHistory history) {
        String name = readiness.topology().name();
        var latestRecovery = history.recoveries().stream()
                .filter(r -> belongsToCluster(r, name, readiness.alias()))
                .max(Comparator.comparingLong(r -> r.id()));
        return new RecoveryExplanationDocument(
                name,
                readiness.alias(),
                remarks,
                currentFailures.stream()
                        .map(readinessForecast -> RecoveryForecastDocument.of(readinessForecast, List.of()))
                        .toList(),
                readiness
                        .primaryForecast()
                        .filter(ReadinessForecast::isSimulated)
                        .map(forecast -> RecoveryForecastDocument.of(forecast, List.of())),
                latestRecovery.map(r -> RecoveryDocument.of(r, history.stepsOf(r.uid()))),
                latestRecovery
                        .map(r -> history.stepsOf(r.uid()).stream()
                                .map(step -> StepDocument.of(r.startedAt(), step))
                                .toList())
                        .orElse(List.of()),
                List.of(),
                FindingSeverity.OK,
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
