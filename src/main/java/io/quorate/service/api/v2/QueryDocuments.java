package io.quorate.service.api.v2;

import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ProbeSample;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The responses of read-only queries. */
public final class QueryDocuments {

    private QueryDocuments() {}

    @ApiDoc("Whether one server can replicate from another.")
    public record CompatibilityDocument(
            String instance,
            String source,
            boolean canReplicate,

            @ApiDoc("The refusal code; null if compatible.") Optional<String> code,

            @ApiDoc("The reason; null if compatible.") Optional<String> reason) {}

    @ApiDoc("The result of a query about a server.")
    public record QueryResultDocument(String instance, List<String> lines) {}

    @ApiDoc("One event of a server's binary or relay log.")
    public record LoggedEventDocument(
            String instance,
            String file,
            long position,
            String text,

            @ApiDoc("file:position of the next event; null if not requested or there is none.")
            Optional<String> next) {}

    @ApiDoc("The duration of one probe that this node ran.")
    public record ProbeDocument(
            Instant at,
            String instance,
            long totalMicros,
            @ApiDoc("The part spent talking to the server.") long serverMicros,
            @ApiDoc("Null if the probe succeeded.") Optional<String> failure) {

        public static ProbeDocument of(ProbeSample sample) {
            return new ProbeDocument(
                    sample.endedAt(),
                    sample.key().toString(),
                    sample.totalTime().toNanos() / 1_000,
                    sample.serverTime().toNanos() / 1_000,
                    sample.error());
        }
    }

    @ApiDoc("A change in a server's diagnosis.")
    public record DiagnosisChange(String instance, Instant at, DiagnosisCode code) {

        public static DiagnosisChange of(AnalysisChangelog.Entry entry) {
            return new DiagnosisChange(entry.key().toString(), entry.at(), entry.code());
        }
    }

    @ApiDoc("This node's automatic recovery filters.")
    public record RecoveryFilters(
            @ApiDoc("Filters for the clusters whose failed primary is replaced automatically.")
            List<String> primary,

            @ApiDoc("Filters for the clusters whose failed intermediate sources are replaced automatically.")
            List<String> intermediate,

            @ApiDoc("Hosts that recoveries ignore.") List<String> ignoredHosts) {}
}
