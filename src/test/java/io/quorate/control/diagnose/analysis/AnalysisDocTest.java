package io.quorate.control.diagnose.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RecoveryKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Checks the tables in {@code docs/reference/analysis-codes.md} against the code. To regenerate them, run with
 * {@code -Dquorate.write-docs=true}.
 */
class AnalysisDocTest {

    private static final Path DOC = Path.of("docs/reference/analysis-codes.md");

    @Test
    void listsAllCodes() throws IOException {
        assertSectionMatches("codes", codesTable());
    }

    @Test
    void listsAllWarnings() throws IOException {
        assertSectionMatches("warnings", warningsTable());
    }

    @Test
    void listsAllKindsOfReplicaEvidence() throws IOException {
        assertSectionMatches("replica-evidence", evidenceTable());
    }

    private static void assertSectionMatches(String section, String table) throws IOException {
        String startMarker = "<!-- " + section + " -->\n";
        String endMarker = "<!-- end of " + section + " -->";
        String doc = Files.readString(DOC);
        int from = doc.indexOf(startMarker) + startMarker.length();
        int to = doc.indexOf(endMarker);
        if (Boolean.getBoolean("quorate.write-docs")) {
            Files.writeString(DOC, doc.substring(0, from) + table + doc.substring(to));
            return;
        }
        assertThat(doc.substring(from, to)).isEqualTo(table);
    }

    private static String codesTable() {
        return "| Code | Server | Severity | Condition | Action |\n|---|---|---|---|---|\n"
                + Arrays.stream(DiagnosisCode.values())
                        .map(code -> "| `" + code.apiName() + "`<br>`"
                                + code.name().toLowerCase(Locale.ROOT) + "` | "
                                + code.serverRole().label() + " | "
                                + code.severity().name().toLowerCase(Locale.ROOT) + " | "
                                + code.meaning() + " | "
                                + code.handling().description()
                                + code.recovery()
                                        .map(AnalysisDocTest::recoveryKindSuffix)
                                        .orElse("") + " |\n")
                        .collect(Collectors.joining());
    }

    private static String recoveryKindSuffix(RecoveryKind kind) {
        return switch (kind) {
            case PRIMARY, TAKEOVER -> ": replaces the primary";
            case CO_PRIMARY -> ": replaces the co-primary";
            case INTERMEDIATE_SOURCE, GROUP_MEMBER -> ": repoints the server's replicas";
            case SEMI_SYNC -> ": adjusts the semi-sync replicas";
            case WRITABILITY -> ": restores the primary's settings";
        };
    }

    private static String warningsTable() {
        return "| Warning | Meaning |\n|---|---|\n"
                + Arrays.stream(StructureWarning.values())
                        .map(warning -> "| `" + warning.apiName() + "` | " + warning.meaning() + " |\n")
                        .collect(Collectors.joining());
    }

    private static String evidenceTable() {
        return "| Evidence | Replica states in the diagnosis |\n|---|---|\n"
                + Arrays.stream(ReplicaEvidence.values())
                        .collect(Collectors.groupingBy(
                                AnalysisDocTest::effectOnDiagnosis,
                                LinkedHashMap::new,
                                Collectors.mapping(ReplicaEvidence::description, Collectors.joining("; "))))
                        .entrySet()
                        .stream()
                        .map(row -> "| " + row.getKey() + " | " + row.getValue() + " |\n")
                        .collect(Collectors.joining());
    }

    private static String effectOnDiagnosis(ReplicaEvidence replicaEvidence) {
        if (replicaEvidence.confirmsFailure()) {
            return "confirms the failure";
        }
        if (replicaEvidence.contradictsFailure()) {
            return "contradicts the failure";
        }
        return replicaEvidence.isUndecided() ? "undecided; the recovery waits" : "neither confirms nor contradicts";
    }

    @Test
    void findsACodeByItsApiNameIgnoringCase() {
        assertThat(DiagnosisCode.ofApiName("deadmaster")).contains(DiagnosisCode.DEAD_PRIMARY);
        assertThat(DiagnosisCode.ofApiName("Dead")).isEmpty();
    }
}
