package io.quorate.api.v2;

import io.quorate.analysis.AnalysisChangelog;
import io.quorate.analysis.DiagnosisCode;
import io.quorate.readmodel.ProbeSample;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Answers to single questions. */
public final class AnswerDocuments {

    private AnswerDocuments() {}

    /** Whether one server can replicate from another. */
    @Says("Whether one server can replicate from another.")
    public record Compatible(
            String instance,
            String source,
            boolean canReplicate,

            @Says("The refusal code; null if compatible.") Optional<String> code,

            @Says("The reason; null if compatible.") Optional<String> reason) {}

    /** What a server told. */
    @Says("The result of a query about a server.")
    public record Told(String instance, List<String> lines) {}

    /** One event of a server's log. */
    @Says("One event of a server's binary or relay log.")
    public record LoggedEventDocument(
            String instance,
            String file,
            long position,
            String text,

            @Says("file:position of the next event; null if not requested or there is none.")
            Optional<String> next) {}

    /** How long one probe took. */
    @Says("How long one probe of this node took.")
    public record ProbeDocument(
            Instant at,
            String instance,
            long totalMicros,
            @Says("The part spent talking to the server.") long serverMicros,
            @Says("Null if the probe succeeded.") Optional<String> failure) {

        public static ProbeDocument of(ProbeSample sample) {
            return new ProbeDocument(
                    sample.at(),
                    sample.key().toString(),
                    sample.total().toNanos() / 1_000,
                    sample.server().toNanos() / 1_000,
                    sample.error());
        }
    }

    /** A server's diagnosis changed. */
    @Says("A change in a server's diagnosis.")
    public record DiagnosisChange(String instance, Instant at, DiagnosisCode code) {

        public static DiagnosisChange of(AnalysisChangelog.Entry entry) {
            return new DiagnosisChange(entry.key().toString(), entry.at(), entry.code());
        }
    }

    /** What is recovered without being asked. */
    @Says("This node's automatic recovery filters.")
    public record RecoveryFilters(
            @Says("Clusters whose primary is replaced.") List<String> primary,

            @Says("Clusters whose intermediate sources are replaced.")
            List<String> intermediate,

            @Says("Hosts that recoveries ignore.") List<String> ignoredHosts) {}
}
