package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AffectedWritesTest {

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aWritableRestartExemptsOnlyTheLostWriteAndTheOneThatGetsItsGtid(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            SimServer primary = sim.server("db1");
            Write earlier = script.commit("db1");
            Write lost = script.commit("db1");

            script.restart("db1", /* isWritable= */ true, 1);
            Write reusing = script.commit("db1");
            Write later = script.commit("db1");

            AffectedWrites affected = sim.faults().affectedWrites();
            assertThat(List.of(earlier, lost, reusing, later))
                    .filteredOn(write -> affected.mayBeMissingOn(primary, write))
                    .containsExactly(lost, reusing);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReadOnlyRestartExemptsNoWrite(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            Write lost = script.commit("db1");

            script.restart("db1", /* isWritable= */ false, 1);

            AffectedWrites affected = sim.faults().affectedWrites();
            assertThat(affected.wasLostBy(sim.server("db1"), lost)).isTrue();
            assertThat(affected.mayBeMissingOn(sim.server("db1"), lost)).isFalse();
        });
    }
}
