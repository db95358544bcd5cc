package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Settings that prevent an automatic failover: downtimes, the global recovery switch and recovery filters. */
class SwitchesIT {

    private static final int PROBE_ROUNDS = 1;

    private static FailoverFixture start(Map<String, ?> settings) {
        return FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2), settings);
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.SwitchesTest
    void aDowntimedPrimaryIsNotRecovered() {
        try (FailoverFixture fixture = start(Map.of())) {
            fixture.operator().beginDowntime(fixture.primary().key(), "upgrade");

            fixture.primary().kill();

            fixture.awaitDiagnosis(fixture.primary(), "DeadMaster", "replicas confirm the failure");
            assertThat(fixture.diagnoses())
                    .filteredOn(diagnosis ->
                            diagnosis.key().equals(fixture.primary().key()))
                    .allSatisfy(diagnosis -> assertThat(diagnosis.isDowntimed()).isTrue());
            fixture.awaitProbeRounds(PROBE_ROUNDS);
            fixture.assertNothingWasDone();
            assertThat(fixture.detections()).isEmpty();
        }
    }

    @Test
    void aDowntimedClusterIsRecoveredOnlyOnRequest() {
        try (FailoverFixture fixture = start(Map.of())) {
            InstanceKey primary = fixture.primary().key();
            fixture.awaitView("the cluster has an ID", view -> view.id().isPresent());
            fixture.operator().command("begin-cluster-downtime/" + primary + "/tester/upgrade/1h");

            fixture.primary().kill();

            fixture.awaitDiagnosis(fixture.primary(), "DeadMaster", "replicas confirm the failure");
            fixture.awaitProbeRounds(PROBE_ROUNDS);
            fixture.assertNothingWasDone();
            assertThat(fixture.detections()).isEmpty();
            JsonNode failure = fixture.operator()
                    .read("v2/clusters/" + primary + "/why")
                    .path("failures")
                    .path(0);
            assertThat(failure.path("obstacle").asText()).isEqualTo("downtime");

            fixture.operator().command("recover/" + primary.host() + "/" + primary.port());
            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
            FailoverFixture.awaitThat("the downtime applies to the new primary's cluster")
                    .until(() -> fixture.operator()
                            .read("v2/clusters/" + recovery.successor().orElseThrow() + "/downtime")
                            .path("reason")
                            .asText()
                            .equals("upgrade"));
        }
    }

    @Test
    void aFailureIsRecoveredOnlyAfterRecoveriesAreEnabledAgain() {
        try (FailoverFixture fixture = start(Map.of())) {
            fixture.operator().disableRecoveries();

            fixture.primary().kill();

            fixture.awaitDiagnosis(fixture.primary(), "DeadMaster", "replicas confirm the failure");
            fixture.awaitLogged(
                    "DeadMaster of " + fixture.primary().key() + " is not recovered", "recoveries are disabled");
            fixture.awaitProbeRounds(PROBE_ROUNDS);
            fixture.assertNothingWasDone();
            assertThat(fixture.detections()).isNotEmpty();
            assertThat(fixture.operator().diagnoses())
                    .anySatisfy(diagnosis -> assertThat(diagnosis.description())
                            .endsWith("; not repaired: recoveries are disabled; enable-global-recoveries allows them"
                                    + " again"));
            assertThat(fixture.operator().read("blocked-recoveries"))
                    .singleElement()
                    .satisfies(blockedRecovery -> {
                        assertThat(blockedRecovery.path("BlockingRecoveryId").asLong())
                                .isZero();
                        assertThat(blockedRecovery.path("Reason").asText()).startsWith("recoveries are disabled");
                    });

            JsonNode failure = fixture.operator()
                    .read("v2/clusters/" + fixture.primary().key() + "/why")
                    .path("failures")
                    .path(0);
            assertThat(failure.path("instance").asText())
                    .isEqualTo(fixture.primary().key().toString());
            assertThat(failure.path("obstacle").asText()).isEqualTo("global_switch");
            assertThat(failure.path("successor").asText()).isNotEmpty();

            fixture.operator().enableRecoveries();
            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
            assertThat(fixture.operator().read("blocked-recoveries")).isEmpty();
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.SwitchesTest
    void aFailureIsReportedButNotRecoveredWhenNoFilterMatchesTheCluster() {
        try (FailoverFixture fixture = start(Map.of("RecoverMasterClusterFilters", List.of("alias=another")))) {
            fixture.primary().kill();

            fixture.awaitDiagnosis(fixture.primary(), "DeadMaster", "replicas confirm the failure");
            fixture.awaitLogged(
                    "DeadMaster of " + fixture.primary().key() + " is not recovered", "RecoverMasterClusterFilters");
            fixture.awaitProbeRounds(PROBE_ROUNDS);
            fixture.assertNothingWasDone();
            assertThat(fixture.detections()).isNotEmpty();
            assertThat(fixture.operator().diagnoses())
                    .anySatisfy(diagnosis -> assertThat(diagnosis.description())
                            .contains("; not repaired: no filter for automatic recovery covers the cluster"));
        }
    }
}
