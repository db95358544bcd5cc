package io.quorate.control.diagnose.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallPolicyTest {

    private static final InstanceKey PRIMARY = Topologies.key("db1");

    private static Topology cluster(String primaryAttributes, String replicaAttributes) {
        return Topologies.parse("db1 semi-sync-source semi-sync-timeout=1h clients=2 " + primaryAttributes
                + "\n+ db2 semi-sync-replica\n+ db3 semi-sync-replica " + replicaAttributes);
    }

    @ParameterizedTest
    @CsvSource({
        "semi-sync-active, replica, CANNOT_ACKNOWLEDGE, 0",
        "primary, replica, ASYNCHRONOUS, 8",
        "semi-sync-active after-commit, replica, NOT_LOSSLESS, 8",
        "semi-sync-active semi-sync-timeout=59m, replica, MAY_FALL_BACK, 8",
        "semi-sync-active no-wait-without-replicas, replica, MAY_FALL_BACK, 8",
        "semi-sync-active, unreachable, UNCONTROLLED_REPLICAS, 8",
        "semi-sync-active wait=2, unreachable, CANNOT_ACKNOWLEDGE, 0",
        "semi-sync-active clients=3, replica, UNCONTROLLED_REPLICAS, 8",
        "semi-sync-active, server-id=2, UNCONTROLLED_REPLICAS, 8",
        "semi-sync-active, stopped, UNCONTROLLED_REPLICAS, 8",
        "semi-sync-active clients=1, stopped, CANNOT_ACKNOWLEDGE, 0"
    })
    void derivesTheStallPolicyFromTheSemiSyncSetup(
            String primaryAttributes, String replicaAttributes, StallPolicy.Kind expected, int expectedWaitSeconds) {
        assertThat(StallPolicy.of(cluster(primaryAttributes, replicaAttributes), PRIMARY, AnalysisSettings.DEFAULT))
                .isEqualTo(new StallPolicy(expected, Duration.ofSeconds(expectedWaitSeconds)));
    }

    @Test
    void delaysPromotionAfterAProbeTimeoutUnlessAllReplicasWereStopped() {
        assertThat(earliestPromotionTime("timeout", "db2")).contains(Topologies.NOW.plusSeconds(6));
        assertThat(earliestPromotionTime("timeout", "db2", "db3")).isEmpty();
        assertThat(earliestPromotionTime("refused", "db2")).isEmpty();
    }

    private static Optional<Instant> earliestPromotionTime(String failure, String... stoppedReplicas) {
        return StallPolicy.earliestPromotionTime(
                cluster("semi-sync-active failing=2s " + failure, "replica"),
                PRIMARY,
                Stream.of(stoppedReplicas).map(Topologies::key).collect(Collectors.toSet()),
                AnalysisSettings.DEFAULT);
    }
}
