package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.IncompleteData;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A server restarts without its own last commits and replicates at once. It skips them, because they carry its server ID. */
class SkippedOwnCommitsTest {

    @Test
    void aMariaDbTargetThatKeptItsSourceIsTagged() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            // The target dies after its first commit, and before it has lost its source.
            List<Write> writes = new ArrayList<>();
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Kind.STOP_REPLICATION)
                                    .and(statement -> sim.server("db2").isWritable()),
                            () -> {
                                writes.add(
                                        sim.network().addClient("application").write(sim.server("db2")));
                                sim.faults()
                                        .runAfter(
                                                Duration.ofMillis(100),
                                                () -> sim.faults().kill("db2"));
                            });
            sim.faults()
                    .onStatement(
                            RoleChangeScript.on("db2", Kind.STOP_REPLICATION)
                                    .and(statement -> sim.server("db2").isWritable()),
                            StatementOutcome.LOSE_REQUEST);
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            sim.faults().restart("db2", /* isWritable= */ false, 1);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.servers()).anyMatch(server -> server.isWritable() && server.hasRowOf(writes.get(0)));
            assertThat(sim.server("db2").isReplicating()).isTrue();
            assertThat(sim.server("db2").hasRowOf(writes.get(0))).isFalse();
            assertThat(sim.tags("db2")).containsKey(IncompleteData.TAG);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReadOnlyCoPrimaryIsTagged(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.server("db1").replicateFrom(sim.server("db2"));
            sim.checkedCluster(sim.server("db1")).markTampered(sim.server("db1"));
            script.start();
            Write lost = script.commit("db1");
            sim.await("the row on db2", () -> sim.server("db2").hasRowOf(lost));
            sim.server("db1").setReadOnly(true);
            sim.server("db2").setReadOnly(false);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.tags("db1")).doesNotContainKey(IncompleteData.TAG);

            script.restart("db1", /* isWritable= */ false, 1);
            script.commit("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.server("db1").hasRowOf(lost)).isFalse();
            assertThat(sim.tags("db1")).containsKey(IncompleteData.TAG);
            assertThat(sim.tags("db2")).doesNotContainKey(IncompleteData.TAG);
        });
    }
}
