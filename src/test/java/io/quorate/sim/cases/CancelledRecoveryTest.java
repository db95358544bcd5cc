package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A failover does not wait for a less important recovery of the same cluster. */
class CancelledRecoveryTest {

    @Test
    void aPrimaryFailureCancelsARunningIntermediateRecovery() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "sibling", "middle");
            Stream.of("low1", "low2", "low3").forEach(leaf -> sim.addReplica(leaf, "middle"));
            sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(45), values -> true);
            sim.start();
            cluster.awaitMoreRows(20);
            sim.faults().kill("middle");
            cluster.awaitHook(HookPoint.PRE_FAILOVER);
            // Only the hook that has already started is slow.
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ZERO, values -> true);

            sim.faults().kill("primary");

            RecoveryRecord.Result cancelledResult =
                    cluster.awaitRecovery().result().orElseThrow();
            assertThat(cancelledResult.isSuccessful()).isFalse();
            assertThat(cancelledResult.errors())
                    .anySatisfy(error -> assertThat(error).contains("cancelled", "takes priority"));
            RecoveryRecord failover = cluster.awaitRecovery();
            assertThat(failover.kind()).isEqualTo(RecoveryKind.PRIMARY);
            assertThat(Duration.between(failover.startedAt(), failover.ended().orElseThrow()))
                    .isLessThan(Duration.ofSeconds(40));
            cluster.assertReplicasFollowSuccessor(failover, "sibling", "low1", "low2", "low3");
        });
    }
}
