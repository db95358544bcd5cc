package io.quorate.health.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.Topologies;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutageSummaryTest {

    private final TestFleet fleet = new TestFleet();

    private Optional<Finding> summary() {
        return fleet.ports.findings().report().service().stream()
                .filter(finding -> finding.is(FindingCode.LARGE_OUTAGE))
                .findFirst();
    }

    /** All failures, those of each data center, and then the replaced, the running, any that are being checked, and those that need a person. */
    private List<Integer> counts() {
        return Pattern.compile("\\b\\d+(?= )")
                .matcher(summary().orElseThrow().message())
                .results()
                .map(MatchResult::group)
                .map(Integer::valueOf)
                .toList();
    }

    private void replace(int number) {
        new PastRecoveries(fleet.log).addCompleted("p" + number, "r" + number);
        fleet.observe("p" + number + " refused failing=25s dc=east");
        fleet.observe("r" + number + " primary writable\n+ s" + number + " read-only");
    }

    @Test
    void countsByDataCenterAndProgressAndNamesTheClustersThatNeedAPerson() {
        IntStream.range(0, 3).forEach(number -> fleet.losePrimary(number, "east"));
        fleet.observe("lost primary timeout failing=25s dc=west\n+ alsolost timeout failing=25s");
        assertThat(summary()).isEmpty();

        fleet.losePrimary(3, "east");
        assertThat(counts()).containsExactly(5, 4, 1, 0, 4, 1);
        assertThat(summary().orElseThrow().message()).containsSubsequence("east", "west", "lost:3306");

        replace(0);
        assertThat(counts()).containsExactly(5, 4, 1, 1, 3, 1);
        assertThat(summary().orElseThrow().severity()).isEqualTo(FindingSeverity.CRITICAL);
        assertThat(fleet.ports.findings().ofService()).contains(summary().orElseThrow());
    }

    @Test
    void isAWarningOnceAllAreReplacedAndEndsWithTheAcknowledgement() {
        IntStream.range(0, 5).forEach(this::replace);
        assertThat(summary().orElseThrow().severity()).isEqualTo(FindingSeverity.WARNING);

        fleet.advance(Duration.ofSeconds(3));
        fleet.observe("r2 primary read-only\n+ s2 read-only");
        assertThat(counts()).containsExactly(5, 5, 4, 0, 1);

        fleet.observe("r2 primary writable\n+ s2 read-only");
        fleet.acknowledgeAll();
        assertThat(summary()).isEmpty();
    }

    @Test
    void aFailoverThatEndsDuringTheReportIsNotBlocked() {
        IntStream.range(0, 5).forEach(number -> fleet.losePrimary(number, "east"));
        fleet.onNodesReport = () -> {
            fleet.onNodesReport = () -> {};
            replace(0);
        };

        assertThat(counts()).containsExactly(5, 5, 0, 5, 0);
        assertThat(counts()).containsExactly(5, 5, 1, 4, 0);
    }

    @Test
    void anUnconfirmedFailureNeedsAPersonOnlyIfItLasts() {
        IntStream.range(0, 4).forEach(this::replace);
        fleet.observe("p4 primary refused failing=1s dc=east\n+ r4 read-only");
        assertThat(counts()).containsExactly(5, 5, 4, 0, 1, 0);
        assertThat(summary().orElseThrow().severity()).isEqualTo(FindingSeverity.CRITICAL);

        fleet.advance(Duration.ofSeconds(15));
        assertThat(counts()).containsExactly(5, 5, 4, 0, 1);
    }

    @Test
    void aProbeFromBeforeThePromotionNeedsAPersonOnlyIfNoOtherFollows() {
        IntStream.range(0, 5).forEach(this::replace);
        fleet.observe(Topologies.parse(
                "r2 primary read-only\n+ s2 read-only", fleet.now().minusSeconds(1)));
        assertThat(counts()).containsExactly(5, 5, 4, 0, 1, 0);

        fleet.advance(Duration.ofSeconds(15));
        assertThat(counts()).containsExactly(5, 5, 4, 0, 1);
    }

    @Test
    void repeatedFailoversOfOneClusterAreNoOutage() {
        for (int number = 0; number < 6; number++) {
            new PastRecoveries(fleet.log).addCompleted("p" + number, "p" + (number + 1));
            fleet.observe("p" + number + " refused failing=25s");
        }
        fleet.observe("p6 primary writable\n+ s6 read-only");
        assertThat(summary()).isEmpty();
    }

    @Test
    void failuresThatAreFarApartOrInADowntimeAreNoOutage() {
        IntStream.range(0, 4).forEach(number -> fleet.losePrimary(number, "east"));
        fleet.beginDowntime("p4");
        fleet.losePrimary(4, "east");
        assertThat(summary()).isEmpty();

        fleet.advance(Duration.ofMinutes(2));
        fleet.losePrimary(5, "east");
        assertThat(summary()).isEmpty();
    }

    @Test
    void aRequestGetsACurrentSummaryWhileBackgroundReportsWait() {
        LiveFindings findings = (LiveFindings) fleet.ports.findings();
        findings.refreshIfDue();
        fleet.advance(Duration.ofSeconds(3));
        IntStream.range(0, 11).forEach(this::replace);

        assertThat(findings.ofService()).anyMatch(finding -> finding.is(FindingCode.LARGE_OUTAGE));
    }

    @Test
    void aRequestAboutOneClusterComputesNoReport() {
        IntStream.range(0, 5).forEach(number -> fleet.losePrimary(number, "east"));
        assertThat(summary()).isPresent();
        fleet.advance(Duration.ofSeconds(3));
        // A report would plan the failover of this new cluster.
        fleet.observe("other primary writable\n+ otherreplica read-only");
        fleet.nodesReportCount.set(0);

        assertThat(fleet.ports.findings().ofServiceWithoutSummary())
                .noneMatch(finding -> finding.is(FindingCode.LARGE_OUTAGE));
        assertThat(fleet.nodesReportCount).hasValue(1);
    }
}
