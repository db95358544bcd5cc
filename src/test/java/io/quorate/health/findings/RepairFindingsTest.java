package io.quorate.health.findings;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.RepairProgress;
import io.quorate.model.RepairProgress.Problem;
import io.quorate.model.RepairProgress.State;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepairFindingsTest {

    private final TestFleet fleet = new TestFleet();

    private void setProgress(String host, Problem problem, State state, String reason) {
        fleet.apply(new MetadataChange.PutTag(
                key(host),
                RepairProgress.TAG,
                TagText.format(new RepairProgress(problem, state, 1, "1f", false, reason))));
    }

    private List<Finding> repairFindings() {
        return fleet.ports.findings().report().all().stream()
                .filter(finding -> finding.code().startsWith("repair_"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "STOPPED, FAILED, sql-error, repair_failed",
        "STOPPED, WAITING, sql-error=1205, repair_waiting",
        "WRITABLE, FAILED, writable, repair_failed",
        "STOPPED, ATTEMPTED, sql-error=1205,",
        "STOPPED, FAILED, read-only,",
        "WRITABLE, FAILED, read-only,",
        "STOPPED, FAILED, sql-error refused,"
    })
    void reportsARepairOnlyWhileTheProblemIsSeen(Problem problem, State state, String keywords, String code) {
        setProgress("db2", problem, state, "a reason");
        fleet.observe("db1 primary writable\n+ db2 " + keywords + "\n+ db3");
        assertThat(repairFindings()).map(Finding::code).isEqualTo(code == null ? List.of() : List.of(code));
    }

    @Test
    void aReplicaOfTheFormerPrimaryIsReportedInItsCluster() {
        String recovery = fleet.failOver();
        setProgress("db4", Problem.FORMER_PRIMARY, State.FAILED, "it lacks 1-" + "9".repeat(5_000));
        fleet.returnFormerPrimary(recovery, "read-only\n+ db4");

        assertThat(repairFindings()).singleElement().satisfies(finding -> {
            assertThat(finding.cluster()).contains("shop");
            assertThat(finding.severity()).isEqualTo(FindingSeverity.WARNING);
            assertThat(finding.message()).contains("it lacks 1-9").hasSizeLessThan(1_000);
        });
    }

    @Test
    void aDowntimeSilencesTheFinding() {
        setProgress("db2", Problem.STOPPED, State.FAILED, "a reason");
        fleet.beginDowntime("db2");
        fleet.observe("db1 primary writable\n+ db2 sql-error\n+ db3");
        assertThat(repairFindings()).singleElement().matches(Finding::isSilenced);
    }

    @Test
    void aTagThatQuorateDidNotWriteIsIgnored() {
        fleet.apply(new MetadataChange.PutTag(key("db2"), RepairProgress.TAG, "state=failed attempts=many"));
        fleet.observe("db1 primary writable\n+ db2 sql-error\n+ db3");
        assertThat(repairFindings()).isEmpty();
    }
}
