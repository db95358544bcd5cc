package io.quorate.api.v2;

import io.quorate.analysis.StallPolicy;
import io.quorate.model.nodes.ServiceHealth;
import io.quorate.operations.plan.Preview;
import io.quorate.recovery.plan.gate.Check;
import io.quorate.recovery.plan.gate.Gate;
import io.quorate.recovery.plan.outlook.Defect;
import io.quorate.recovery.plan.outlook.IdleEntry;
import io.quorate.recovery.plan.outlook.MaxLoss;
import io.quorate.recovery.plan.outlook.Outlook;
import io.quorate.recovery.plan.outlook.Readiness;
import io.quorate.recovery.plan.outlook.Warning;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Whether a cluster would survive the death of its primary. */
@Says("Whether a cluster would recover from a failure of its primary or an intermediate source.")
public record ReadinessDocument(
        ReadinessSummary summary,

        @Says("The prediction for the primary; null if none is known.")
        Optional<OutlookDocument> primary,

        @Says("The predictions for intermediate sources.") List<OutlookDocument> intermediates,
        @Says("Null on a node that monitors no servers.") Optional<ReadinessNodes> nodes) {

    /** The same in a few words. */
    @Says("A summary of a cluster's failover readiness.")
    public record ReadinessSummary(
            String cluster,
            String alias,

            @Says("left_alone is a cluster with a downtime, or a lone server with one, such as a replaced primary.")
            Readiness.State state,

            @Says("The expected successor, or why there is none.")
            String sentence,

            @Says("The first failed precondition, if any.") Optional<Gate> obstacle,

            @Says("What to do about it; null when there is nothing to be done.")
            Optional<String> remedy,

            @Says("Null when no primary is known.") Optional<String> primary,

            @Says("The primary is unreachable now.") boolean hasFailed,

            @Says("Null if there is no candidate.") Optional<String> successor,

            @Says("The expected data loss if the primary failed.")
            String risk,

            @Says("The worst-case loss of acknowledged commits; null if no primary is known.")
            Optional<MaxLoss> maxLoss,

            @Says("Replicas that may be promoted instead, if the successor lacks the last transactions.")
            List<String> alternativeSuccessors,

            @Says("Null when no primary is known.") Optional<ReadinessStall> stall,

            @Says("Warnings that do not block a recovery.") List<ReadinessWarning> warnings) {

        public static ReadinessSummary of(Readiness readiness) {
            Optional<Check> obstacle = readiness.head().flatMap(Outlook::obstacle);
            return new ReadinessSummary(
                    readiness.topology().name(),
                    readiness.alias(),
                    readiness.state(),
                    readiness.sentence(),
                    obstacle.map(Check::gate),
                    obstacle.flatMap(check -> OutlookDocument.text(check.remedy()))
                            .or(() -> readiness.defect().map(Defect::remedy)),
                    readiness.head().map(head -> head.server().toString()),
                    readiness.head().filter(head -> !head.isSupposed()).isPresent(),
                    readiness
                            .head()
                            .flatMap(head -> head.succession().successor())
                            .map(Object::toString),
                    readiness.risk(),
                    readiness.maxLoss(),
                    readiness.head().stream()
                            .flatMap(head -> head.succession().inFlight().alternatives().stream())
                            .map(Object::toString)
                            .toList(),
                    readiness.stall().map(ReadinessStall::of),
                    readiness.warnings().stream()
                            .map(warning -> new ReadinessWarning(warning.kind(), warning.sentence()))
                            .toList());
        }
    }

    /** How a silent primary is treated. */
    @Says("How long a failover waits for a primary that hangs without refusing connections.")
    public record ReadinessStall(
            StallPolicy.Case kind,

            @Says("The old primary cannot acknowledge a commit, so PrimaryStallSeconds does not apply.")
            boolean isFast,

            @Says("The minimum wait before a failover.") long waitMilliseconds,

            String reason) {

        static ReadinessStall of(StallPolicy stall) {
            return new ReadinessStall(
                    stall.kind(), stall.isFast(), stall.delay().toMillis(), stall.reason());
        }
    }

    /** Something that will be regretted. */
    @Says("A risk that does not block a recovery.")
    public record ReadinessWarning(Warning.Kind kind, String sentence) {}

    /** All clusters. */
    @Says("The failover readiness of every cluster.")
    public record FleetReadiness(
            Instant now,

            @Says("No cluster would be left without a primary; false if no cluster is known.")
            boolean isReady,

            @Says("Worst first.") List<ReadinessSummary> clusters,

            @Says("Filter entries that match nothing, and may be mistyped or outdated.")
            List<IdleEntryDocument> idleEntries,

            @Says("Null on a node that monitors no servers.")
            Optional<ReadinessNodes> nodes) {

        public FleetReadiness withNodes(ServiceHealth health) {
            return new FleetReadiness(now, isReady, clusters, idleEntries, Optional.of(ReadinessNodes.of(health)));
        }

        public static FleetReadiness of(Instant now, List<Readiness> clusters, List<IdleEntry> idle) {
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
                    idle.stream()
                            .map(entry -> new IdleEntryDocument(entry.key(), entry.entry(), entry.sentence()))
                            .toList(),
                    Optional.empty());
        }
    }

    /** An entry that finds nothing. */
    @Says("A filter entry that matches nothing.")
    public record IdleEntryDocument(
            @Says("The configuration key.") String key, String entry, String sentence) {}

    /** @param steps of an outlook, as the servers would be sent them */
    public static ReadinessDocument of(Readiness readiness, Function<Outlook, List<Preview.Line>> steps) {
        return new ReadinessDocument(
                ReadinessSummary.of(readiness),
                readiness.head().map(head -> OutlookDocument.of(head, steps.apply(head))),
                readiness.sources().stream()
                        .map(source -> OutlookDocument.of(source, steps.apply(source)))
                        .toList(),
                Optional.empty());
    }

    public ReadinessDocument withNodes(ServiceHealth health) {
        return new ReadinessDocument(summary, primary, intermediates, Optional.of(ReadinessNodes.of(health)));
    }
}
