package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.IncompleteData;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Write;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A primary restarts writable, commits, and restarts again before a probe. Its replica is stopped meanwhile. */
class RepeatedRestartTest {

    @ParameterizedTest
    @CsvSource({"MYSQL, 1, 0", "MYSQL, 1, 10", "MARIADB, 1, 0", "MARIADB, 1, 10", "MYSQL, 0, 0", "MARIADB, 0, 0"})
    void theReplicaIsMarkedIfTheFirstRestartHasLostATransaction(Flavor flavor, int lostCount, int secondsToResume) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.checkedCluster(sim.server("db1")).markTampered(sim.server("db1"));
            script.start();
            script.commit("db1");
            Write last = script.commit("db1");
            sim.await("the row on db2", () -> sim.server("db2").hasRowOf(last));
            sim.faults().stopReplica("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            script.restart("db1", /* isWritable= */ true, lostCount);
            Write next = script.commit("db1");
            script.restart("db1", /* isWritable= */ true, 0);
            sim.sleep(Duration.ofSeconds(secondsToResume));
            sim.faults().startReplica("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.server("db2").hasRowOf(next)).isEqualTo(lostCount == 0);
            assertThat(sim.tags("db2").containsKey(IncompleteData.TAG)).isEqualTo(lostCount > 0);
        });
    }
}
