package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement.Kind;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary fails once a takeover has set it read-only, and the rollback keeps trying to restore its writes. */
class FailureDuringRollbackTest {
    @ParameterizedTest
    @CsvSource({"MYSQL, HANG", "MYSQL, ISOLATE", "MARIADB, HANG", "MARIADB, ISOLATE"})
    void theRollbackDoesNotKeepTheReplicasFromConfirmingTheFailure(Flavor flavor, Outage outage) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.SET_READ_ONLY), () -> sim.faults().beginOutage("db1", outage));

            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(Duration.ofSeconds(20));

            assertThat(sim.server("db2").isWritable()).isTrue();
            script.awaitCluster("db2", "db3");
        });
    }
}
