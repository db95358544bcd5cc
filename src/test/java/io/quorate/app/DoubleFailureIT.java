package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The primary fails together with some or all of its replicas. */
class DoubleFailureIT {

    private static FailoverFixture start() {
        return FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3));
    }

    @Test
    void failsOverWhenAReplicaDiesWithThePrimary() {
        try (FailoverFixture fixture = start()) {
            fixture.awaitMoreRows(20);
            SandboxServer deadReplica = fixture.server("replica1");
            deadReplica.kill();
            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery)
                    .isRecordedAs(fixture.primary().key(), "DeadMasterAndSomeReplicas")
                    .replicatesTo(List.of(fixture.server("replica2"), fixture.server("replica3")))
                    .hasDowntimed(fixture.primary(), deadReplica);
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.DoubleFailureTest
    void promotesTheOnlySurvivingReplica() {
        try (FailoverFixture fixture = start()) {
            fixture.awaitMoreRows(20);
            SandboxServer survivor = fixture.server("replica3");
            fixture.server("replica1").kill();
            fixture.server("replica2").kill();
            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).contains(survivor.key());
            fixture.assertThatRecovery(recovery).replicatesTo(List.of());
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.DoubleFailureTest
    void promotesTheFirstReplicaToRestartAfterAllServersDied() {
        try (FailoverFixture fixture = start()) {
            fixture.awaitMoreRows(20);
            fixture.servers().replicas().forEach(SandboxServer::kill);
            fixture.primary().kill();
            fixture.awaitDiagnosis(fixture.primary(), "DeadMasterAndReplicas", "");
            assertThat(fixture.recoveries()).isEmpty();

            SandboxServer restartedReplica = fixture.server("replica2");
            restartedReplica.start();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).contains(restartedReplica.key());
            fixture.assertThatRecovery(recovery).replicatesTo(List.of());
        }
    }
}
