package io.quorate.api.v2;

import io.quorate.analysis.StallPolicy;
import io.quorate.operations.plan.Preview;
import io.quorate.recovery.plan.gate.Check;
import io.quorate.recovery.plan.gate.Gate;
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
@Says("Whether a cluster would survive the death of its primary, and of each source in between.")
public record ReadinessDocument(
        ReadinessSummary summary,

        @Says("What would become of its primary; null when none is known.")
        Optional<OutlookDocument> primary,

        @Says("What would become of the other servers that have replicas.")
        List<OutlookDocument> intermediates) {

    /** The same in a few words. */
    @Says("Whether a cluster would survive the death of its primary, in a few words.")
    public record ReadinessSummary(
            String cluster,
            String alias,

            @Says("left_alone is a cluster with a downtime, or a lone server with one, such as a replaced primary.")
            Readiness.State state,

            @Says("Who would take over, or what keeps everybody from it.")
            String sentence,

            @Says("The first gate that does not let a recovery through; null when all do.")
            Optional<Gate> obstacle,

            @Says("What to do about it; null when there is nothing to be done.")
            Optional<String> remedy,

            @Says("Null when no primary is known.") Optional<String> primary,

            @Says("Its primary does not answer: this is no supposition.")
            boolean hasFailed,

            @Says("Null when nobody would take over.") Optional<String> successor,

            @Says("What of the newest transactions would be lost with the primary.")
            String risk,

            @Says("The most that is lost of the commits that clients saw succeed; null when no primary is known.")
            Optional<MaxLoss> maxLoss,

            @Says("Replicas that may be promoted instead, if the successor lacks the last transactions.")
            List<String> alternativeSuccessors,

            @Says("Null when no primary is known.") Optional<ReadinessStall> stall,

            @Says("What to see to by daylight.") List<ReadinessWarning> warnings) {

        public static ReadinessSummary of(Readiness readiness) {
            Optional<Check> obstacle = readiness.head().flatMap(Outlook::obstacle);
            return new ReadinessSummary(
                    readiness.topology().name(),
                    readiness.alias(),
                    readiness.state(),
                    readiness.sentence(),
                    obstacle.map(Check::gate),
                    obstacle.flatMap(check -> OutlookDocument.text(check.remedy())),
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
    @Says("How long a primary that is silent, but does not refuse connections, is waited for.")
    public record ReadinessStall(
            StallPolicy.Case kind,

            @Says("The old primary cannot acknowledge a commit, so PrimaryStallSeconds does not apply.")
            boolean isFast,

            @Says("The least silence before a failover.") long waitMilliseconds,

            String reason) {

        static ReadinessStall of(StallPolicy stall) {
            return new ReadinessStall(
                    stall.kind(), stall.isFast(), stall.delay().toMillis(), stall.reason());
        }
    }

    /** Something that will be regretted. */
    @Says("Something that does not keep a cluster from being recovered, but will be regretted.")
    public record ReadinessWarning(Warning.Kind kind, String sentence) {}

    /** All clusters. */
    @Says("Whether each cluster would survive the death of its primary.")
    public record FleetReadiness(
            Instant now,

            @Says("None would be left without a primary; false while none is known.")
            boolean isReady,

            @Says("Worst first.") List<ReadinessSummary> clusters,

            @Says("Entries of filters that find nothing that is known: mistyped, or out of date.")
            List<IdleEntryDocument> idleEntries) {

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
                            .toList());
        }
    }

    /** An entry that finds nothing. */
    @Says("An entry of a filter that finds nothing.")
    public record IdleEntryDocument(
            @Says("Of the configuration.") String key, String entry, String sentence) {}

    /** @param steps of an outlook, as the servers would be sent them */
    public static ReadinessDocument of(Readiness readiness, Function<Outlook, List<Preview.Line>> steps) {
        return new ReadinessDocument(
                ReadinessSummary.of(readiness),
                readiness.head().map(head -> OutlookDocument.of(head, steps.apply(head))),
                readiness.sources().stream()
                        .map(source -> OutlookDocument.of(source, steps.apply(source)))
                        .toList());
    }
}
