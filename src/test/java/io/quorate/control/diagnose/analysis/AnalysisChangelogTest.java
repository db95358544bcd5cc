package io.quorate.control.diagnose.analysis;

import static io.quorate.control.diagnose.analysis.DiagnosisCode.DEAD_PRIMARY;
import static io.quorate.control.diagnose.analysis.DiagnosisCode.NO_PROBLEM;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class AnalysisChangelogTest {

    private static final Instant NOW = Topologies.NOW;
    private static final String HEALTHY_TOPOLOGY = "db1\n+ db2";
    private static final String DEAD_PRIMARY_TOPOLOGY = "db1 refused\n+ db2 io-error";

    private static AnalysisChangelog afterAnalyzing(AnalysisChangelog changelog, String topologyText, int second) {
        Topology topology = Topologies.parse(topologyText, NOW.plusSeconds(second));
        return changelog.updatedWith(
                topology,
                AnalyzerFixtures.analyze(topology, AnalysisSettings.DEFAULT, NOW.plusSeconds(second)),
                NOW.plusSeconds(second));
    }

    @Test
    void theFirstDiagnosisIsNotRecordedAsAChange() {
        AnalysisChangelog changelog = afterAnalyzing(AnalysisChangelog.EMPTY, DEAD_PRIMARY_TOPOLOGY, 0);

        assertThat(changelog.entries()).isEmpty();
        assertThat(changelog.latest(key("db1"))).contains(DEAD_PRIMARY);
    }

    @Test
    void recordsChangesAndTheReturnToHealth() {
        AnalysisChangelog changelog = afterAnalyzing(
                afterAnalyzing(afterAnalyzing(AnalysisChangelog.EMPTY, HEALTHY_TOPOLOGY, 0), DEAD_PRIMARY_TOPOLOGY, 1),
                HEALTHY_TOPOLOGY,
                2);

        assertThat(changelog.entries())
                .containsExactly(
                        new AnalysisChangelog.Entry(key("db1"), NOW.plusSeconds(1), DEAD_PRIMARY),
                        new AnalysisChangelog.Entry(key("db1"), NOW.plusSeconds(2), NO_PROBLEM));
    }

    @Test
    void anUnchangedDiagnosisReturnsTheSameChangelogObject() {
        AnalysisChangelog changelog = afterAnalyzing(AnalysisChangelog.EMPTY, DEAD_PRIMARY_TOPOLOGY, 0);

        assertThat(afterAnalyzing(changelog, DEAD_PRIMARY_TOPOLOGY, 1)).isSameAs(changelog);
    }

    @Test
    void serversWithoutReplicasAreNotTracked() {
        assertThat(afterAnalyzing(AnalysisChangelog.EMPTY, DEAD_PRIMARY_TOPOLOGY, 0)
                        .latest(key("db2")))
                .isEmpty();
    }

    @Test
    void aServerInMaintenanceKeepsItsLastDiagnosisCode() {
        AnalysisChangelog changelog = afterAnalyzing(AnalysisChangelog.EMPTY, HEALTHY_TOPOLOGY, 0);

        assertThat(afterAnalyzing(changelog, "db1 maintenance refused\n+ db2 io-error", 1))
                .isSameAs(changelog);
    }

    @Test
    void dropsTheOldestEntriesBeyondTheLimit() {
        AnalysisChangelog changelog = afterAnalyzing(AnalysisChangelog.EMPTY, HEALTHY_TOPOLOGY, 0);
        for (int second = 1; second <= AnalysisChangelog.MAX_ENTRIES + 5; second++) {
            changelog = afterAnalyzing(changelog, second % 2 == 1 ? DEAD_PRIMARY_TOPOLOGY : HEALTHY_TOPOLOGY, second);
        }
        assertThat(changelog.entries()).hasSize(AnalysisChangelog.MAX_ENTRIES);
        assertThat(changelog.entries().get(0).at()).isEqualTo(NOW.plusSeconds(6));
    }

    @Test
    void entriesExpireAfterTheRetentionPeriod() {
        AnalysisChangelog changelog =
                afterAnalyzing(afterAnalyzing(AnalysisChangelog.EMPTY, HEALTHY_TOPOLOGY, 0), DEAD_PRIMARY_TOPOLOGY, 1);
        Topology topology = Topologies.parse("db9\n+ db2", NOW);

        AnalysisChangelog changelogAfterExpiry = changelog.expire(topology, Duration.ofHours(1), NOW.plusSeconds(3602));
        assertThat(changelogAfterExpiry.entries()).isEmpty();
        assertThat(changelogAfterExpiry.latest(key("db1"))).isEmpty();
        assertThat(changelog
                        .expire(topology, Duration.ofHours(1), NOW.plusSeconds(60))
                        .entries())
                .hasSize(1);
    }
}
