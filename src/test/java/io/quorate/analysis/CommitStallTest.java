package io.quorate.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A primary whose threads show waiting commits in two probes, with {@code ReplacePrimaryThatCannotWrite}. */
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
            stall-STORAGE      | stall-STORAGE                 |  1 | no diagnosis
            stall-STORAGE      | stall-STORAGE                 |  4 | NONE
            stall-STORAGE      | stall-BINARY_LOG              | 16 | ACTIONABLE
            stall-STORAGE      | stall-STORAGE gtid=1-9999     | 16 | no diagnosis
            stall-DISK_FULL    | stall-DISK_FULL               |  1 | NONE
            stall-DISK_FULL    | stall-DISK_FULL               |  6 | ACTIONABLE
            stall-LOCK         | stall-LOCK                    | 60 | DETECTION_ONLY
            stall-LOCK         | stall-STORAGE                 | 60 | no diagnosis
            stall-TABLES_FULL  | stall-TABLES_FULL             |  1 | no diagnosis
            stall-TABLES_FULL  | stall-TABLES_FULL gtid=1-9999 |  4 | NONE
            stall-TABLES_FULL  | stall-TABLES_FULL gtid=1-9999 | 16 | ACTIONABLE
            writable           | stall-INSERTS_FAIL            |  5 | NONE
            stall-INSERTS_FAIL | stall-INSERTS_FAIL            | 60 | DETECTION_ONLY
            stall-INSERTS_FAIL | stall-STORAGE                 | 60 | no diagnosis
            writable           | stall-BINARY_LOG              | 60 | NONE
            stall-STORAGE      | stall-STORAGE read-only       | 60 | no diagnosis
            """)
    void isReplacedOnlyAfterItsDiskHasLetNoCommitCompleteForLongEnough(
            String earlier, String later, int seconds, String expected) {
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

        assertThat(scenario.diagnose().stream()
                        .filter(diagnosis -> diagnosis.code() == DiagnosisCode.PRIMARY_CANNOT_WRITE)
                        .map(diagnosis -> diagnosis.actionability().kind().name())
                        .findFirst()
                        .orElse("no diagnosis"))
                .isEqualTo(expected);
    }
}
