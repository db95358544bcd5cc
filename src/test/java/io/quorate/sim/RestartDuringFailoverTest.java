package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.IncompleteData;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.UncomparedGtids;
import io.quorate.sim.server.Flavor;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A primary restarts writable during its forced failover, and db2 reconnects before any probe has seen it disconnected. */
class RestartDuringFailoverTest {

    enum Loss {
        NONE,
        HELD_BY_SUCCESSOR,
        HELD_BY_UNREACHABLE_REPLICA
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, NONE",
        "MARIADB, NONE",
        "MYSQL, HELD_BY_SUCCESSOR",
        "MARIADB, HELD_BY_SUCCESSOR",
        "MYSQL, HELD_BY_UNREACHABLE_REPLICA",
        "MARIADB, HELD_BY_UNREACHABLE_REPLICA"
    })
    void onlyAServerWithOtherTransactionsIsKeptOut(Flavor flavor, Loss loss) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.checkedCluster(sim.server("db1")).markTampered(sim.server("db1"));
            sim.server("db1").setDurable(false);
            sim.server("db2").setConnectRetry(Duration.ofMillis(1));
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(8), values -> true);

            script.start();
            script.commit("db1");
            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.sleep(Duration.ofSeconds(3));
            if (loss == Loss.HELD_BY_UNREACHABLE_REPLICA) {
                sim.faults().delayReceiver("db2", Duration.ofMillis(500));
            }
            script.commit("db1");
            sim.sleep(Duration.ofMillis(50));
            sim.faults().beginOutage("db3", Faults.Outage.ISOLATE);

            script.restart("db1", /* isWritable= */ true, loss == Loss.NONE ? 0 : 1);
            script.commit("db1");

            RecoveryRecord failover = sim.awaitRecovery();
            assertThat(failover.successor()).contains(sim.key("db2"));
            assertThat(failover.cost().orElseThrow().verdict()).isNotEqualTo(RecoveryCost.Verdict.NOTHING_LOST);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            boolean hasDiverged = loss == Loss.HELD_BY_SUCCESSOR;
            assertThat(sim.tags("db1").containsKey(ReusedGtids.TAG)).as("tag").isEqualTo(hasDiverged);
            assertThat(sim.server("db1").isReplicating()).as("rejoin").isEqualTo(!hasDiverged);
            if (!hasDiverged) {
                sim.faults().endOutage("db3");
                sim.sleep(RoleChangeScript.SEVERAL_PROBES.multipliedBy(3));
                assertThat(sim.tags("db3")).doesNotContainKey(UncomparedGtids.TAG);
                assertThat(sim.tags("db3").containsKey(IncompleteData.TAG))
                        .as("db3")
                        .isEqualTo(loss != Loss.NONE);
            }
        });
    }
}
