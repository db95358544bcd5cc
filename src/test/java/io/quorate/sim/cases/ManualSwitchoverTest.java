package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimClient;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator replaces a running primary by a takeover or a forced failover. */
class ManualSwitchoverTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aResumedRollbackKeepsAReadOnlyPrimaryReadOnly(int leaderChanges) {
        Simulation.run(sim -> {
            SimCluster cluster = startWithReadOnlyPrimary(sim);
            sim.faults().beforeStatement(statementOn("replica2", Kind.CHANGE_SOURCE), sim.faults()::transferLeadership);
            if (leaderChanges == 2) {
                sim.faults()
                        .beforeStatement(
                                statementOn("replica2", Kind.START_REPLICATION), sim.faults()::transferLeadership);
            }

            var _ = sim.takeOver("primary", Optional.of("replica1"));
            RecoveryRecord resumedRecovery = sim.awaitRecovery();

            assertThat(sim.recoveries()).hasSize(1 + leaderChanges);
            assertStaysReadOnly(cluster, resumedRecovery);
        });
    }

    @Test
    void aRollbackDoesNotReportAReadOnlyPrimaryAsWritable() {
        Simulation.run(sim -> {
            SimCluster cluster = startWithReadOnlyPrimary(sim);
            sim.faults().onStatement(statementOn("replica1", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);

            var _ = sim.takeOver("primary", Optional.of("replica1"));

            assertStaysReadOnly(cluster, sim.awaitRecovery());
        });
    }

    @ParameterizedTest
    @EnumSource
    void aForcedFailoverWaitsForALaggingReplicaInsteadOfPromotingABrokenReplica(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, "broken", "healthy");
            sim.start();
            cluster.stopLoad();
            SimServer primary = sim.server("primary");
            SimServer brokenReplica = sim.server("broken");
            SimClient client = sim.network().addClient("application");
            brokenReplica.setReadOnly(false);
            cluster.await("the conflicting row", client.write(brokenReplica, -1)::isAcknowledged);
            brokenReplica.setReadOnly(true);
            sim.faults().delayReceiver("healthy", Duration.ofSeconds(2));
            Write lastWrite = client.write(primary, -1);
            cluster.await("the SQL error", () -> lastWrite.isAcknowledged() && brokenReplica.isApplierBroken());

            var _ = sim.forceFailover("primary", Optional.empty());
            RecoveryRecord recovery = cluster.awaitRecovery();

            assertThat(recovery.successor()).contains(sim.key("healthy"));
            assertThat(sim.server("healthy").hasRowOf(lastWrite)).isTrue();
        });
    }

    private static SimCluster startWithReadOnlyPrimary(Simulation sim) {
        SimCluster cluster = new SimCluster(sim, "replica1", "replica2");
        sim.start();
        cluster.stopLoad();
        sim.server("primary").setReadOnly(true);
        return cluster;
    }

    private static void assertStaysReadOnly(SimCluster cluster, RecoveryRecord takeover) {
        assertThat(cluster.writableServers()).isEmpty();
        cluster.assertReplicasUntouched();
        List<String> errors = takeover.result().orElseThrow().errors();
        assertThat(errors).isNotEmpty().noneMatch(error -> error.contains("is writable again"));
    }

    private static Predicate<Statement> statementOn(String host, Kind kind) {
        return statement ->
                statement.kind() == kind && statement.server().name().equals(host);
    }
}
