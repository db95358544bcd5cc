package io.quorate.control.diagnose.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.WriteCheckResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A primary whose writes wait or fail, with {@code ReplacePrimaryThatCannotWrite}. */
class CommitStallTest {

    @Test
    void commitsWithoutReplicasAreLockedEvenIfThePositionGrows() {
        String primary = "db1 primary semi-sync-active semi-sync-timeout=50d clients=0 waiting=1";
        List<Scenario.Snapshot> snapshots = List.of(
                new Scenario.Snapshot(Duration.ofSeconds(11), primary + "\n+ db2"),
                new Scenario.Snapshot(Duration.ZERO, primary + " gtid=1-9999 binlog=binlog.000009:4\n+ db2"));

        assertThat(new Scenario("", "", "", "", List.of(), snapshots, List.of()).diagnose())
                .map(Diagnosis::code)
                .contains(DiagnosisCode.LOCKED_SEMI_SYNC_PRIMARY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stall-STORAGE      | stall-STORAGE                 |  4 | no diagnosis
            stall-STORAGE      | stall-BINARY_LOG              | 60 | DETECTION_ONLY
            stall-STORAGE      | stall-STORAGE gtid=1-9999     | 16 | no diagnosis
            stall-DISK_FULL    | stall-DISK_FULL               | 60 | DETECTION_ONLY
            stall-LOCK         | stall-LOCK                    |  4 | no diagnosis
            stall-LOCK         | stall-LOCK                    | 60 | DETECTION_ONLY
            stall-LOCK         | stall-LOCK gtid=1-9999        | 10 | DETECTION_ONLY
            stall-LOCK         | stall-STORAGE                 | 60 | no diagnosis
            stall-TABLES_FULL  | stall-TABLES_FULL             |  1 | no diagnosis
            stall-TABLES_FULL  | stall-TABLES_FULL gtid=1-9999 | 60 | DETECTION_ONLY
            stall-INSERTS_FAIL | stall-INSERTS_FAIL            | 60 | no diagnosis
            stall-INSERTS_FAIL | stall-LOCK                    | 60 | no diagnosis
            writable           | stall-BINARY_LOG              | 60 | no diagnosis
            stall-STORAGE      | stall-STORAGE read-only       | 60 | no diagnosis
            """)
    void aSuspicionIsAtMostReported(String earlier, String later, int seconds, String expected) {
        String laterPosition = later.contains("gtid=") ? " binlog=binlog.000009:4" : "";
        Scenario scenario = new Scenario(
                "",
                "",
                "",
                "",
                List.of("replace-unable-to-write"),
                List.of(
                        new Scenario.Snapshot(Duration.ofSeconds(seconds), "db1 primary " + earlier + "\n+ db2"),
                        new Scenario.Snapshot(Duration.ZERO, "db1 primary " + later + laterPosition + "\n+ db2")),
                List.of());

        assertThat(verdict(scenario.diagnose())).isEqualTo(expected);
    }

    /** The write probes are four seconds apart, and a probe follows each. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CANNOT_WRITE CANNOT_WRITE CANNOT_WRITE          | still   | ACTIONABLE
            CANNOT_WRITE CANNOT_WRITE                       | still   | NONE
            CANNOT_WRITE CANNOT_WRITE CANNOT_WRITE          | grows   | DETECTION_ONLY
            CANNOT_WRITE CANNOT_WRITE CANNOT_WRITE          | unknown | DETECTION_ONLY
            BINARY_LOG_FULL BINARY_LOG_FULL BINARY_LOG_FULL | unknown | ACTIONABLE
            BINARY_LOG_FULL BINARY_LOG_FULL BINARY_LOG_FULL | grows   | DETECTION_ONLY
            CANNOT_WRITE CANNOT_WRITE WRITTEN CANNOT_WRITE  | still   | no diagnosis
            CANNOT_WRITE CANNOT_WRITE CANNOT_WRITE FAILED   | still   | DETECTION_ONLY
            FAILED FAILED FAILED CANNOT_WRITE               | still   | NONE
            FAILED FAILED FAILED FAILED FAILED FAILED       | unknown | DETECTION_ONLY
            FAILED FAILED FAILED FAILED FAILED FAILED       | grows   | no diagnosis
            UNAVAILABLE UNAVAILABLE UNAVAILABLE FAILED      | still   | no diagnosis
            """)
    void isReplacedOnlyOnProofAndWhileItsBinaryLogStandsStill(String results, String log, String expected) {
        AnalysisMemory memory = AnalysisMemory.startingAt(Instant.EPOCH);
        Instant now = Topologies.NOW;
        Topology topology = Topologies.parse("db1 primary\n+ db2");
        int position = 4;
        for (String result : results.split(" ")) {
            now = now.plusSeconds(4);
            position += log.equals("grows") ? 100 : 0;
            String state = log.equals("unknown") ? "no-binlog" : "binlog=binlog.000009:" + position;
            topology = Topologies.parse("db1 primary " + state + "\n+ db2", now);
            memory = memory.updatedWith(new WriteCheckResult(
                            Topologies.key("db1"), now, WriteCheckResult.Result.valueOf(result), ""))
                    .updatedWith(topology);
        }
        AnalysisSettings settings =
                AnalysisSettingsFixtures.withReplacePrimaryThatCannotWrite(AnalysisSettings.DEFAULT, true);

        assertThat(verdict(Analyzer.analyze(topology, settings, memory, now))).isEqualTo(expected);
    }

    /** Twelve write probes, four seconds apart. The sixth has its own result. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        STALLED | still | LOSSLESS  | 1 | ACTIONABLE
        FAILED  | still | LOSSLESS  | 1 | DETECTION_ONLY
        STALLED | grows | LOSSLESS  | 1 | no diagnosis
        STALLED | still | LOSSLESS  | 0 | DETECTION_ONLY
        STALLED | still | UNMANAGED | 1 | DETECTION_ONLY
        """)
    void aStalledDiskEndsOnlyALosslessPrimary(
            WriteCheckResult.Result sixthResult, String log, DurabilityPolicy.Mode mode, int count, String expected) {
        AnalysisMemory memory = AnalysisMemory.startingAt(Instant.EPOCH);
        Instant now = Topologies.NOW;
        Topology topology = Topologies.parse("db1 primary\n+ db2");
        for (int probe = 1; probe <= 12; probe++) {
            now = now.plusSeconds(4);
            topology = Topologies.parse(
                    "db1 primary semi-sync-active semi-sync-timeout=50d clients=1 binlog=binlog.000009:"
                            + (log.equals("grows") ? 100 * probe : 4) + " tag=acknowledgers=count:" + count
                            + ";required:1;servers:db2:3306\n+ db2 semi-sync-replica",
                    now);
            WriteCheckResult.Result result = probe == 6 ? sixthResult : WriteCheckResult.Result.STALLED;
            memory = memory.updatedWith(new WriteCheckResult(Topologies.key("db1"), now, result, ""))
                    .updatedWith(topology);
        }
        DurabilityPolicy policy = new DurabilityPolicy(mode, 1, true);
        AnalysisSettings settings = AnalysisSettingsFixtures.withConfirmation(
                AnalysisSettingsFixtures.withReplacePrimaryThatCannotWrite(AnalysisSettings.DEFAULT, true),
                new Confirmation(1, Duration.ZERO, 1, Duration.ofSeconds(8), false, policy));

        assertThat(verdict(Analyzer.analyze(topology, settings, memory, now))).isEqualTo(expected);
    }

    private static String verdict(List<Diagnosis> diagnoses) {
        return diagnoses.stream()
                .filter(diagnosis -> diagnosis.code() == DiagnosisCode.PRIMARY_CANNOT_WRITE)
                .map(diagnosis -> diagnosis.actionability().kind().name())
                .findFirst()
                .orElse("no diagnosis");
    }
}
