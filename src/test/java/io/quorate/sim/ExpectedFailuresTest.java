package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cases that fail because of a known issue in docs/reference/recovery/guarantees.md. Remove each with its fix. */
class ExpectedFailuresTest {

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResetCandidateStillStaysWithoutASourceIfNoAccountIsKnown(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.servers().forEach(SimServer::hideReplicationAccount);
            script.start();
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            sim.faults().restart("db1", /* isWritable= */ true, 0);
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db2").source()).isEmpty();
        });
    }
}
