package io.quorate.health.findings;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RejoinMode;
import io.quorate.model.Acknowledgers;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurabilityFindingsTest {

    private static final String LOSSLESS_PRIMARY = "semi-sync-active semi-sync-timeout=50d";

    /** In the topologies, {@code LOSSLESS} stands for the settings of a lossless primary, and {@code ACK} of its replica. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            unmanaged         | 0 | db1; + db2                                                    |
            async             | 0 | db1; + db2                                                    |
            lossless          | 1 | db1 LOSSLESS clients=1; + db2 ACK                             |
            lossless          | 0 | db1; + db2                                                    | durability_degraded
            lossless          | 0 | db1 group=g; + db2 group=g                                    |
            unmanaged         | 0 | db1 LOSSLESS clients=1; + db2 ACK                             |
            unmanaged         | 0 | db1 semi-sync-active semi-sync-timeout=10s clients=0; + db2   |
            lossless          | 0 | db1 writable                                                  | durability_degraded
            lossless          | 0 | db1 LOSSLESS clients=1; + db2 ACK                             | durability_degraded
            lossless          | 1 | db1 LOSSLESS clients=0; + db2 ACK refused                     | durability_degraded
            lossless          | 1 | db1 LOSSLESS clients=1 after-commit; + db2 ACK                | durability_degraded
            lossless          | 1 | db1 LOSSLESS clients=1 semi-sync-timeout=10s; + db2 ACK       | durability_degraded
            lossless          | 1 | db1 LOSSLESS clients=1 no-wait-without-replicas; + db2 ACK    | durability_degraded
            lossless          | 1 | db1 LOSSLESS clients=1; + db2 ACK filtered                    | durability_degraded
            lossless-cross-dc | 1 | db1 LOSSLESS clients=1 dc=a; + db2 ACK dc=a                   | durability_degraded
            lossless-cross-dc | 1 | db1 LOSSLESS clients=1 dc=a; + db2 ACK dc=b                   |
            lossless          | 1 | db1 LOSSLESS clients=1; + db2                                 | durability_degraded
            lossless          | 1 | db1 LOSSLESS clients=2; + db2 ACK                             | durability_at_risk
            lossless          | 1 | db1 LOSSLESS clients=1; + db2 ACK set=relay_log_recovery:ON   | durability_at_risk
            lossless          | 1 | db1 LOSSLESS clients=1; + db2 ACK set=replica_skip_errors:all | durability_at_risk
            """)
    void reportsAGuaranteeThatDoesNotHoldOrCouldFail(
            String mode, int recordedCount, String servers, @Nullable String code) {
        TestFleet fleet = new TestFleet();
        fleet.setDurability(new DurabilityPolicy(DurabilityPolicy.Mode.of(mode), 1, true));
        fleet.apply(new MetadataChange.PutTag(
                key("db1"), Acknowledgers.TAG, TagText.format(Acknowledgers.of(List.of(key("db2")), recordedCount))));
        fleet.observe(servers.replace("; ", "\n")
                .replace("LOSSLESS", LOSSLESS_PRIMARY)
                .replace("ACK", "semi-sync-replica"));

        assertThat(fleet.ports.findings().report().clusters().get(0).findings())
                .map(Finding::code)
                .filteredOn(found -> found.startsWith("durability"))
                .isEqualTo(code == null ? List.of() : List.of(code));
    }

    @ParameterizedTest
    @CsvSource({"lossless, 0, false", "unmanaged, 0, false", "async, 0, false", "lossless, 1, true"})
    void aDowntimeSilencesAMissingGuaranteeButNotBlockedCommits(String mode, int clients, boolean isSilenced) {
        TestFleet fleet = new TestFleet();
        fleet.setDurability(new DurabilityPolicy(DurabilityPolicy.Mode.of(mode), 1, true));
        fleet.observe(
                "db1 " + LOSSLESS_PRIMARY + " clients=" + clients + "\n+ db2" + " semi-sync-replica".repeat(clients));
        fleet.apply(new ClusterChange.SetDowntime(
                fleet.log
                        .state()
                        .clusters()
                        .findByMember(key("db1"))
                        .orElseThrow()
                        .id(),
                Optional.of(new ClusterDowntime(
                        "alice", "patch", fleet.now(), fleet.now().plusSeconds(600)))));

        assertThat(fleet.ports.findings().report().clusters().get(0).findings())
                .filteredOn(finding -> finding.is(FindingCode.DURABILITY_DEGRADED))
                .map(Finding::isSilenced)
                .containsExactly(isSilenced);
    }

    @ParameterizedTest
    @CsvSource({"0, WARNING", "1, CRITICAL"})
    void onlyAGuaranteeThatHasNeverHeldBeginsAsAWarning(int recordedCount, FindingSeverity atFirst) {
        TestFleet fleet = new TestFleet();
        fleet.setDurability(new DurabilityPolicy(DurabilityPolicy.Mode.LOSSLESS, 1, true));
        fleet.apply(new MetadataChange.PutTag(
                key("db1"), Acknowledgers.TAG, TagText.format(Acknowledgers.of(List.of(key("db2")), recordedCount))));
        fleet.observe("db1\n+ db2");
        assertThat(degradedSeverities(fleet)).containsExactly(atFirst);

        fleet.advance(DraftFinding.SET_UP_TIME);
        fleet.observe("db1\n+ db2");

        assertThat(degradedSeverities(fleet)).containsExactly(FindingSeverity.CRITICAL);
    }

    private static List<FindingSeverity> degradedSeverities(TestFleet fleet) {
        return fleet.ports.findings().report().clusters().get(0).findings().stream()
                .filter(finding -> finding.code().equals("durability_degraded"))
                .map(Finding::severity)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "lossless, REWIND, read-only, false",
        "lossless, REWIND, format=MIXED, true",
        "lossless, REWIND, row-image=MINIMAL, true",
        "lossless, REWIND, no-log-updates, true",
        "lossless, REWIND, version=5.7.44, true",
        "lossless, ATTACH, format=MIXED, false",
        "async, REWIND, format=MIXED, false"
    })
    void reportsAServerThatThePolicyCouldNotRewind(
            String mode, RejoinMode onReturn, String replica, boolean isReported) {
        TestFleet fleet = new TestFleet();
        fleet.setDurability(new DurabilityPolicy(DurabilityPolicy.Mode.of(mode), 1, true));
        fleet.setRejoinMode(onReturn);

        fleet.observe("db1\n+ db2\n+ db3 " + replica);

        assertThat(fleet.ports.findings().report().clusters().get(0).findings().stream()
                        .anyMatch(finding -> finding.is(FindingCode.REWIND_NOT_READY)))
                .isEqualTo(isReported);
    }
}
