package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.readiness.CatchUpEstimate;
import io.quorate.control.act.recovery.plan.readiness.Defect;
import io.quorate.control.act.recovery.plan.readiness.MaxLoss;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.control.act.recovery.plan.readiness.Survival;
import io.quorate.control.act.recovery.plan.readiness.UnmatchedFilterEntry;
import io.quorate.control.act.recovery.plan.readiness.Warning;
import io.quorate.control.diagnose.analysis.StallPolicy;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.nodes.ServiceHealth;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

@ApiDoc("Whether a cluster would recover from a failure of its primary or an intermediate source.")
public record ReadinessDocument(
        ReadinessSummary summary,

        @ApiDoc("The prediction for the primary; null if no primary is known.")
        Optional<RecoveryForecastDocument> primary,

        @ApiDoc("The predictions for intermediate sources.") List<RecoveryForecastDocument> intermediates,
        @ApiDoc("Null on a node that monitors no servers.") Optional<ReadinessNodes> nodes,

        @ApiDoc(
                "The outcome of each combined failure; empty while the primary is unreachable, and for co-primaries and replication groups.")
        List<SurvivalDocument> survival,

        @ApiDoc(
                "An estimate of how long the successor would apply its backlog; null if there is no successor, or its lag is unknown.")
        Optional<Long> catchUpSeconds) {

    @ApiDoc("A summary of a cluster's failover readiness.")
    public record ReadinessSummary(
            String cluster,
            String alias,

            @ApiDoc(
                    "The readiness state. The value left_alone means that the cluster is downtimed, or consists of one downtimed server such as a replaced primary.")
            Readiness.State state,

            @JsonProperty("sentence") @ApiDoc("The expected successor, or why there is none.")
            String description,

            @ApiDoc("The first failed precondition, if any.")
            Optional<Gate> obstacle,

            @ApiDoc("How to make the cluster ready; null if no action applies.")
            Optional<String> remedy,

            @ApiDoc("Null when no primary is known.") Optional<String> primary,

            @ApiDoc("Whether the primary is unreachable now.")
            boolean hasFailed,

            @ApiDoc("Null if there is no candidate.") Optional<String> successor,

            @ApiDoc("The expected data loss if the primary failed.")
            String risk,

            @ApiDoc("The worst-case loss of acknowledged commits; null if no primary is known.")
            Optional<MaxLoss> maxLoss,

            @ApiDoc("Replicas that may be promoted instead, if the successor lacks the last transactions.")
            List<String> alternativeSuccessors,

            @ApiDoc("Null when no primary is known.") Optional<ReadinessStall> stall,

            @ApiDoc("Warnings that do not block a recovery.")
            List<ReadinessWarning> warnings,

            @ApiDoc("The most recent drill that has ended or stopped; null if no stored job has one.")
            Optional<DrillReportDocument> lastDrill) {

        public static ReadinessSummary of(Readiness readiness) {
            Optional<Check> obstacle = readiness.primaryForecast().flatMap(ReadinessForecast::blockingCheck);
            return new ReadinessSummary(
                    readiness.topology().name(),
                    readiness.alias(),
                    readiness.state(),
                    readiness.sentence(),
                    obstacle.map(Check::gate),
                    obstacle.flatMap(check -> RecoveryForecastDocument.nonEmpty(check.remedy()))
                            .or(() -> readiness.defect().map(Defect::remedy)),
                    readiness
                            .primaryForecast()
                            .map(primaryForecast -> primaryForecast.server().toString()),
                    readiness
                            .primaryForecast()
                            .filter(primaryForecast -> !primaryForecast.isSimulated())
                            .isPresent(),
                    readiness
                            .primaryForecast()
                            .flatMap(primaryForecast ->
                                    primaryForecast.successorForecast().successor())
                            .map(Object::toString),
                    readiness.risk(),
                    readiness.maxLoss(),
                    readiness.primaryForecast().stream()
                            .flatMap(primaryForecast ->
                                    primaryForecast.successorForecast().inFlightRisk().alternativeSuccessors().stream())
                            .map(Object::toString)
                            .toList(),
                    readiness.stallPolicy().map(ReadinessStall::of),
                    readiness.warnings().stream()
                            .map(warning -> new ReadinessWarning(warning.kind(), warning.sentence()))
                            .toList(),
                    Optional.empty());
        }

        ReadinessSummary withLastDrill(Optional<DrillReportDocument> drill) {
            return with(remedy, drill);
        }

        /** In an emergency, every command gives the remedy of the worst finding. */
        ReadinessSummary withRemedyOf(List<Finding> findings) {
            return findings.stream()
                    .min(Finding.WORST_FIRST)
                    .filter(finding -> finding.effectiveSeverity() == FindingSeverity.CRITICAL)
                    .map(Finding::action)
                    .filter(action -> !action.onlyExplains() || remedy.isEmpty())
                    .map(action -> with(
                            Optional.of(action.description()
                                    + action.command()
                                            .map(command -> " Run: " + command)
                                            .orElse("")),
                            lastDrill))
                    .orElse(this);
        }

        private ReadinessSummary with(Optional<String> newRemedy, Optional<DrillReportDocument> drill) {
            return new ReadinessSummary(
                    cluster,
                    alias,
                    state,
                    description,
                    obstacle,
                    newRemedy,
                    primary,
                    hasFailed,
                    successor,
                    risk,
                    maxLoss,
                    alternativeSuccessors,
                    stall,
                    warnings,
                    drill);
        }
    }

    @ApiDoc("How long a failover waits for a primary that hangs without refusing connections.")
    public record ReadinessStall(
            StallPolicy.Kind kind,

            @JsonProperty("isFast")
            @ApiDoc(
                    "True if the old primary could not acknowledge a commit, so that PrimaryStallSeconds does not apply.")
            boolean skipsStallWait,

            @ApiDoc("The minimum wait before a failover.") long waitMilliseconds,

            String reason) {

        static ReadinessStall of(StallPolicy stall) {
            return new ReadinessStall(
                    stall.kind(), stall.skipsStallWait(), stall.delay().toMillis(), stall.reason());
        }
    }

    @ApiDoc("A risk that does not block a recovery.")
    public record ReadinessWarning(
            Warning.Kind kind, @JsonProperty("sentence") String description) {}

    @ApiDoc("The failover readiness of every cluster.")
    public record FleetReadiness(
            Instant now,

            @ApiDoc("Whether every cluster is either ready for a failover or downtimed; false if no cluster is known.")
            boolean isReady,

            @ApiDoc("Worst first.") List<ReadinessSummary> clusters,

            @JsonProperty("idleEntries") @ApiDoc("Filter entries that match nothing, and may be mistyped or outdated.")
            List<UnmatchedFilterDocument> unmatchedFilterEntries,

            @ApiDoc("Null on a node that monitors no servers.")
            Optional<ReadinessNodes> nodes) {

        public FleetReadiness withNodes(ServiceHealth health) {
            return new FleetReadiness(
                    now, isReady, clusters, unmatchedFilterEntries, Optional.of(ReadinessNodes.of(health)));
        }

        /** @param drills finds the last drill by a cluster's name */
        public FleetReadiness withLastDrills(Function<String, Optional<DrillReportDocument>> drills) {
            List<ReadinessSummary> summaries = clusters.stream()
                    .map(summary -> summary.withLastDrill(drills.apply(summary.cluster())))
                    .toList();
            return new FleetReadiness(now, isReady, summaries, unmatchedFilterEntries, nodes);
        }

        /** @param findings gives the findings of a cluster by its name */
        public FleetReadiness withRemediesOf(Function<String, List<Finding>> findings) {
            List<ReadinessSummary> summaries = clusters.stream()
                    .map(summary -> summary.state() == Readiness.State.READY
                            ? summary
                            : summary.withRemedyOf(findings.apply(summary.cluster())))
                    .toList();
            return new FleetReadiness(now, isReady, summaries, unmatchedFilterEntries, nodes);
        }

        public static FleetReadiness of(
                Instant now, List<Readiness> clusters, List<UnmatchedFilterEntry> unmatchedEntries) {
            return new FleetReadiness(
                    now,
                    !clusters.isEmpty()
                            && clusters.stream()
                                    .allMatch(c -> c.state() == Readiness.State.READY
                                            || c.state() == Readiness.State.LEFT_ALONE),
                    clusters.stream()
                            .sorted(Comparator.comparing(Readiness::state)
                                    .thenComparing(c -> c.warnings().size(), Comparator.reverseOrder())
                                    .thenComparing(Readiness::alias))
                            .map(ReadinessSummary::of)
                            .toList(),
                    unmatchedEntries.stream()
                            .map(entry -> new UnmatchedFilterDocument(entry.key(), entry.entry(), entry.describe()))
                            .toList(),
                    Optional.empty());
        }
    }

    @ApiDoc("A filter entry that matches nothing.")
    public record UnmatchedFilterDocument(
            @ApiDoc("The configuration key.") String key,
            String entry,
            @JsonProperty("sentence") String description) {}

    /** @param stepRenderer renders the planned steps of a predicted recovery with their SQL statements */
    public static ReadinessDocument of(
            Readiness readiness, Function<ReadinessForecast, List<Preview.Line>> stepRenderer) {
        return new ReadinessDocument(
                ReadinessSummary.of(readiness),
                readiness
                        .primaryForecast()
                        .map(primaryForecast ->
                                RecoveryForecastDocument.of(primaryForecast, stepRenderer.apply(primaryForecast))),
                readiness.sourceForecasts().stream()
                        .map(source -> RecoveryForecastDocument.of(source, stepRenderer.apply(source)))
                        .toList(),
                Optional.empty(),
                List.of(),
                readiness
                        .primaryForecast()
                        .flatMap(forecast -> CatchUpEstimate.of(forecast, readiness.topology()))
                        .map(Duration::toSeconds));
    }

    public ReadinessDocument withSurvival(List<Survival> outcomes) {
        return new ReadinessDocument(
                summary,
                primary,
                intermediates,
                nodes,
                outcomes.stream().map(SurvivalDocument::of).toList(),
                catchUpSeconds);
    }

    public ReadinessDocument withLastDrill(Optional<DrillReportDocument> drill) {
        return new ReadinessDocument(
                summary.withLastDrill(drill), primary, intermediates, nodes, survival, catchUpSeconds);
    }

    /** @param findings the findings of the cluster */
    public ReadinessDocument withRemedyOf(List<Finding> findings) {
        return new ReadinessDocument(
                summary.withRemedyOf(findings), primary, intermediates, nodes, survival, catchUpSeconds);
    }

    public ReadinessDocument withNodes(ServiceHealth health) {
        return new ReadinessDocument(
                summary, primary, intermediates, Optional.of(ReadinessNodes.of(health)), survival, catchUpSeconds);
    }
}
