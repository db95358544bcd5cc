package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.model.ClearedSuperReadOnly;
import io.quorate.sim.server.SemiSyncPlugins;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica lacks the semi-sync plugins, and {@code super_read_only} would refuse their installation. */
class ClearedSuperReadOnlyTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theVariableIsSetAgainEvenIfTheLeaderCrashes(boolean crashes) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            SimServer replica = sim.server("db2");
            SemiSyncPlugins.uninstall(replica);
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            AtomicBoolean isInstalling = new AtomicBoolean();
            sim.faults().beforeStatement(statement -> statement.text().startsWith("INSTALL PLUGIN"), () -> {
                assertThat(replica.instance().isSuperReadOnly()).isFalse();
                assertThat(sim.state().recordOf(replica.key()).has(ClearedSuperReadOnly.class))
                        .isTrue();
                isInstalling.set(true);
                if (crashes) {
                    sim.faults().crashLeader(Duration.ofSeconds(5));
                }
            });
            sim.start();
            sim.await("the installation", isInstalling::get);

            sim.sleep(Duration.ofSeconds(crashes ? 40 : 2));

            assertThat(replica.instance().isSuperReadOnly()).isTrue();
            assertThat(sim.state().recordOf(replica.key()).has(ClearedSuperReadOnly.class))
                    .isFalse();
        });
    }
}
