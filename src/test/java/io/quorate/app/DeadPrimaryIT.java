package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A primary dies or hangs under load. A replica is promoted, and no transaction that a replica received is lost. */
class DeadPrimaryIT {

    @Test
    @Tag("smoke")
    void smokeTestReplacesAKilledPrimary() {
        replacesAPrimaryThatIsKilled(ServerDistribution.MYSQL_8_0);
    }

    @EachVersion
    void replacesAPrimaryThatIsKilled(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.startThreeLevels(distribution)) {
            fixture.awaitMoreRows(20);
            SandboxServer oldPrimary = fixture.primary();

            oldPrimary.kill();
            Map<SandboxServer, GtidSet> receivedGtids =
                    fixture.receivedGtids(fixture.servers().replicas());

            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery)
                    .isRecordedAs(oldPrimary.key(), "DeadMaster")
                    .hasAllTransactions(receivedGtids)
                    .replicatesToAllReplicas()
                    .hasDowntimed(oldPrimary);
        }
    }

    @EachVersion
    void replacesAPrimaryThatHangs(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.replicas(2).replica(ReplicaSpec.named("low").below("replica2")),
                Map.of("PrimaryStallSeconds", 3))) {
            fixture.awaitMoreRows(20);
            SandboxServer oldPrimary = fixture.primary();

            oldPrimary.pause();
            Map<SandboxServer, GtidSet> receivedGtids =
                    fixture.receivedGtids(fixture.servers().replicas());

            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery)
                    .isRecordedAs(oldPrimary.key(), "DeadMaster")
                    .hasAllTransactions(receivedGtids)
                    .replicatesToAllReplicas()
                    .hasDowntimed(oldPrimary);

            oldPrimary.resume();
            fixture.awaitProbeRounds(1);
            fixture.assertThatRecovery(recovery).remainsPrimaryAfterReturnOf(oldPrimary);
        }
    }

    /** MariaDB cannot stop a connecting I/O thread before {@code slave_net_timeout} expires, usually after a minute. */
    @Test
    void aReplicaConnectingToAHungPrimaryDoesNotBlockTheFailover() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_11_4, builder -> builder.replicas(3), Map.of("PrimaryStallSeconds", 0))) {
            SandboxServer connectingReplica = fixture.server("replica1");
            fixture.stopReplicas(List.of(connectingReplica));
            connectingReplica.execute("SET GLOBAL slave_net_timeout = 25");
            fixture.awaitMoreRows(20);

            fixture.primary().pause();
            connectingReplica.replication().start();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor().orElseThrow()).isNotEqualTo(connectingReplica.key());
            assertThat(recovery.result().orElseThrow().lostReplicas()).isEmpty();
            assertThat(fixture.node()
                            .readModel()
                            .state()
                            .recoveries()
                            .serverStatuses()
                            .of(connectingReplica.key()))
                    .as("the connecting replica is recorded for a background retry")
                    .isPresent();
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas().hasDowntimed(fixture.primary());
        }
    }

    /**
     * An applier that waits for the rest of a transaction takes a minute to stop, unless the recovery interrupts the
     * wait.
     */
    @Test
    void aPartiallyReceivedTransactionDoesNotDelayTheFailover() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.primary(ServerSpec::behindLink).replicas(2))) {
            LargeTransaction.prepare(fixture, fixture.servers().replicas())
                    .killWhileSendingTo(fixture.server("replica1"));
            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
            assertThat(Duration.between(recovery.startedAt(), recovery.ended().orElseThrow()))
                    .as("%s", fixture.steps(recovery))
                    .isLessThan(Duration.ofSeconds(40));
        }
    }
}
