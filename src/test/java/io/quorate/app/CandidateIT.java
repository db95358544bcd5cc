package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Tests which replica is promoted when the primary dies. */
class CandidateIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @EachVersion
    void aDelayedReplicaIsRepointedLaterInsteadOfBeingPromoted(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.replica(ReplicaSpec.named("delayed").delayedBy(Duration.ofHours(1)))
                        .replica(ReplicaSpec.named("undelayed")))) {
            SandboxServer delayedReplica = fixture.server("delayed");
            SandboxServer undelayedReplica = fixture.server("undelayed");
            fixture.awaitView(
                    "the node sees the configured delay",
                    cluster -> cluster.member(delayedReplica.key())
                            .flatMap(Member::instance)
                            .filter(instance -> !instance.configuredDelay().isZero())
                            .isPresent());
            // Both replicas must receive the last row. If only the delayed replica had that row, the recovery would
            // not repoint it, because repointing would discard its relay log.
            fixture.load().stop();
            GtidSet primaryGtids = ServerInspector.of(fixture.primary()).executedGtids();
            FailoverFixture.awaitThat("both replicas have received every transaction")
                    .until(() ->
                            ServerInspector.of(delayedReplica).receivedGtids().contains(primaryGtids)
                                    && ServerInspector.of(undelayedReplica)
                                            .receivedGtids()
                                            .contains(primaryGtids));

            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).contains(undelayedReplica.key());
            fixture.assertThatRecovery(recovery).replicatesTo(List.of());
            FailoverFixture.awaitThat("the delayed replica replicates from the new primary")
                    .untilAsserted(() -> {
                        assertThat(delayedReplica.replication().source())
                                .as("%s", fixture.steps(recovery))
                                .contains(undelayedReplica.key());
                        assertThat(delayedReplica.replication().isRunning())
                                .as("%s", fixture.steps(recovery))
                                .isTrue();
                    });
            assertThat(delayedReplica.replication().status("SQL_Delay")).contains("3600");
        }
    }

    @EachVersion
    @Tag("long") // Also covered in the simulation by sim.cases.CandidateTest
    void aReplicaWithErrantTransactionsIsNotPromoted(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2))) {
            SandboxServer errantReplica = fixture.server("replica1");
            if (distribution.isMariaDb()) {
                // A MariaDB position holds only the last transaction of each domain. Later writes on the primary would
                // hide the errant transaction.
                fixture.awaitMoreRows(1);
                fixture.load().stop();
                SandboxTopology.awaitCaughtUp(errantReplica, fixture.primary(), TIMEOUT);
            } else {
                errantReplica.execute("SET GLOBAL super_read_only = OFF");
            }
            errantReplica.execute("CREATE DATABASE made_by_mistake");
            fixture.awaitView(
                    "the node sees the errant transaction",
                    cluster -> cluster.member(errantReplica.key())
                            .flatMap(Member::instance)
                            .filter(instance -> instance.gtid().hasErrant())
                            .isPresent());

            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            SandboxServer cleanReplica = fixture.server("replica2");
            assertThat(recovery.successor()).contains(cleanReplica.key());
            fixture.assertThatRecovery(recovery).replicatesTo(List.of(cleanReplica));
        }
    }

    @EachVersion
    @Tag("long") // Also covered in the simulation by sim.cases.CandidateTest
    void skipsReplicasWithTheMustNotRule(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(3))) {
            fixture.setPromotionRule("replica1", PromotionRule.MUST_NOT);
            fixture.setPromotionRule("replica3", PromotionRule.MUST_NOT);

            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).contains(fixture.server("replica2").key());
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
        }
    }

    @EachVersion
    @Tag("long") // Also covered in the simulation by sim.cases.CandidateTest
    void changesNothingWhenEveryReplicaHasTheMustNotRule(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2))) {
            fixture.setPromotionRule("replica1", PromotionRule.MUST_NOT);
            fixture.setPromotionRule("replica2", PromotionRule.MUST_NOT);

            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).isEmpty();
            assertThat(recovery.result().orElseThrow().errors())
                    .anySatisfy(reason -> assertThat(reason).contains("must_not"));
            fixture.assertReplicasUntouched();
        }
    }

    @EachVersion
    @Tag("long") // Also covered in the simulation by sim.cases.CandidateTest
    void aPreferredReplicaThatIsBehindCatchesUpAndIsPromoted(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(3))) {
            SandboxServer preferredReplica = fixture.server("replica3");
            fixture.setPromotionRule("replica3", PromotionRule.PREFER);
            FailoverFixture.stopIoThread(preferredReplica);
            fixture.awaitMoreRows(50);
            fixture.load().stop();
            for (String replicaName : List.of("replica1", "replica2")) {
                SandboxTopology.awaitCaughtUp(fixture.server(replicaName), fixture.primary(), TIMEOUT);
            }

            fixture.primary().kill();
            preferredReplica.replication().start();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.successor()).contains(preferredReplica.key());
            fixture.assertThatRecovery(recovery)
                    .hasRowsUpTo(fixture.load().lastAcknowledgedRow())
                    .replicatesToAllReplicas();
        }
    }

    /** Only the unreachable replica has the last rows. The failover must not wait for it indefinitely. */
    @EachVersion
    @Tag("long") // Also covered in the simulation by sim.cases.CandidateTest
    void givesUpOnTheMostAdvancedReplicaWhenItsNetworkStalls(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution, builder -> builder.behindStallableLinks().replicas(3))) {
            SandboxServer mostAdvancedReplica = fixture.server("replica1");
            List<SandboxServer> otherReplicas = List.of(fixture.server("replica2"), fixture.server("replica3"));
            otherReplicas.forEach(replica -> FailoverFixture.stopIoThread(replica));
            fixture.awaitMoreRows(20);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(mostAdvancedReplica, fixture.primary(), TIMEOUT);

            mostAdvancedReplica.link().orElseThrow().stall();
            fixture.primary().kill();
            otherReplicas.forEach(replica -> replica.replication().start());

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.result().orElseThrow().lostReplicas()).contains(mostAdvancedReplica.key());
            fixture.assertThatRecovery(recovery)
                    .isRecordedAs(fixture.primary().key(), "DeadMaster", "DeadMasterAndSomeReplicas")
                    .replicatesTo(otherReplicas)
                    .hasDowntimed(fixture.primary(), mostAdvancedReplica);
        }
    }
}
