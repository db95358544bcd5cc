package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.model.LostCommits;
import io.quorate.model.LostCommits.Certainty;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures of a primary that has committed without a replica, as {@code onTooFewReplicas=continue} allows. */
class SuspendedGuaranteeTest {

    private static final Duration SEVERAL_PROBES = Duration.ofSeconds(12);
    private static final Duration SEVERAL_ATTEMPTS = Duration.ofSeconds(100);

    private static void start(Simulation sim, Map<String, String> policy) {
        RecommendedConfiguration.applyTo(sim);
        sim.addCluster("db1", "db2", "db3");
        sim.start();
        sim.sleep(SEVERAL_PROBES);
        String id = sim.state()
                .clusters()
                .findByMember(sim.key("db1"))
                .orElseThrow()
                .id();
        sim.commit(new ClusterChange.SetPolicy(id, false, new TreeMap<>(policy)));
        sim.await("the guarantee", () -> isGuaranteed(sim));
        write(sim);
        sim.sleep(SEVERAL_PROBES);
    }

    private static boolean isGuaranteed(Simulation sim) {
        return LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed();
    }

    private static Write write(Simulation sim) {
        Write write = sim.network()
                .addClient("client" + sim.network().writes().size())
                .write(sim.server("db1"));
        sim.await("the commit", write::isAcknowledged);
        return write;
    }

    /** Stops the replicas and then the primary, starts the replicas, and returns a commit that only the primary has. */
    private static Write bootReplicasFirst(Simulation sim, Certainty certainty) {
        sim.faults().kill("db2");
        sim.faults().kill("db3");
        sim.await("the suspension", () -> !isGuaranteed(sim));
        sim.sleep(SEVERAL_PROBES);
        Write write = write(sim);
        if (certainty == Certainty.KNOWN) {
            sim.sleep(SEVERAL_PROBES);
        }
        sim.faults().kill("db1");
        sim.faults().endOutage("db2");
        sim.faults().endOutage("db3");
        return write;
    }

    private static List<String> criticalFindings(Simulation sim) {
        return sim.awaitLeader().services().ports().findings().ofCluster(sim.cluster("db2")).stream()
                .filter(finding -> finding.severity() == FindingSeverity.CRITICAL)
                .map(Finding::code)
                .toList();
    }

    private static void assertRefused(Simulation sim) {
        sim.sleep(SEVERAL_ATTEMPTS);
        assertThat(sim.recoveries())
                .isNotEmpty()
                .allMatch(recovery -> recovery.result().orElseThrow().hasChangedNothing());
        assertThat(criticalFindings(sim)).contains(FindingCode.FAILOVER_BLOCKED.apiName());
    }

    private static void assertLossReported(Simulation sim, Certainty certainty) {
        sim.sleep(SEVERAL_ATTEMPTS);
        RecoveryRecord recovery = sim.recoveries().get(sim.recoveries().size() - 1);
        assertThat(recovery.result().orElseThrow().isSuccessful()).isFalse();
        assertThat(TestTags.entryIn(sim.tags(recovery.successor().orElseThrow().host()), LostCommits.class))
                .contains(new LostCommits(certainty, recovery.uid()));
        assertThat(criticalFindings(sim)).contains(FindingCode.COMMITS_LOST.apiName());
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, KNOWN", "MYSQL, POSSIBLE", "MARIADB, KNOWN", "MARIADB, POSSIBLE"})
    void theSampleWaitsForThePrimaryAndReopensIt(Flavor flavor, Certainty certainty) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            start(sim, Map.of());
            Write write = bootReplicasFirst(sim, certainty);
            assertRefused(sim);
            sim.faults().crashLeader(Duration.ofSeconds(5));

            sim.faults().endOutage("db1");

            sim.await("writes", sim.server("db1")::isWritable);
            sim.await("the guarantee", () -> isGuaranteed(sim));
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.servers()).allMatch(server -> server.hasRowOf(write));
            assertThat(sim.tags("db1")).doesNotContainKey("writable-before-restart");
            assertThat(criticalFindings(sim)).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL", "MARIADB"})
    void aNewLeaderFailsOverAlthoughItsProbePredatesTheGuarantee(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 30);
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.await("the guarantee", () -> isGuaranteed(sim));

            sim.faults().kill("db1");
            sim.faults().crashLeader(Duration.ofSeconds(20));

            sim.sleep(SEVERAL_ATTEMPTS);
            assertThat(sim.recoveries())
                    .anyMatch(recovery -> recovery.result().orElseThrow().isSuccessful());
        });
    }

    @ParameterizedTest
    @CsvSource({"KNOWN, true", "KNOWN, false", "POSSIBLE, false"})
    void aLossIsRefusedUntilAnOperatorNamesTheSuccessor(Certainty certainty, boolean isDefault) {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 10);
            start(sim, isDefault ? Map.of() : Map.of("refuseKnownLoss", "false"));
            bootReplicasFirst(sim, certainty);
            assertRefused(sim);

            sim.await(sim.recover("db1", Optional.of("db2")));

            assertLossReported(sim, certainty);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAllowedLossIsReportedAlsoByTheNextLeader(boolean isLeaderCrashing) {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, false);
            startAsynchronous(sim);
            bootReplicasFirst(sim, Certainty.KNOWN);
            if (isLeaderCrashing) {
                sim.faults()
                        .beforeStatement(
                                statement -> sim.server("db2").isWritable()
                                        || sim.server("db3").isWritable(),
                                () -> sim.faults().crashLeader(Duration.ofSeconds(5)));
            }

            assertLossReported(sim, Certainty.KNOWN);
            assertThat(sim.recoveries()).hasSize(isLeaderCrashing ? 2 : 1);
        });
    }

    private static void startAsynchronous(Simulation sim) {
        sim.addCluster("db1", "db2", "db3");
        sim.start();
        sim.sleep(SEVERAL_PROBES);
    }

    @ParameterizedTest
    @CsvSource({"MYSQL", "MARIADB"})
    void aKnownLossOfAnAsynchronousClusterNeedsANamedSuccessor(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            startAsynchronous(sim);
            bootReplicasFirst(sim, Certainty.KNOWN);
            assertRefused(sim);

            sim.await(sim.recover("db1", Optional.of("db2")));

            assertLossReported(sim, Certainty.KNOWN);
        });
    }

    /** Without data centers, no replica may acknowledge. */
    @Test
    void aPrimaryWhoseLastCommitCanBeReadIsReplaced() {
        Simulation.run(sim -> {
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DurabilityKeys.DURABILITY, "lossless-cross-dc");
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.sleep(SEVERAL_PROBES);
            write(sim);
            assertThat(isGuaranteed(sim)).isFalse();
            assertThat(sim.readiness("db1").obstacle()).contains(Gate.SUCCESSOR);

            sim.await(sim.forceFailover("db1", Optional.empty()));

            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isTrue();
        });
    }

    @Test
    void aPrimaryThatAnOperatorHasSetReadOnlyStaysSoThroughARestart() {
        Simulation.run(sim -> {
            start(sim, Map.of("recoverPrimary", "false"));
            sim.server("db1").setReadOnly(true);
            sim.sleep(SEVERAL_PROBES);
            sim.faults().kill("db1");
            sim.faults().endOutage("db1");

            assertThat(sim.waitUntil(sim.server("db1")::isWritable, SEVERAL_ATTEMPTS))
                    .isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({"true, PRIMARY_NOT_REPLACED", "false, OLD_PRIMARY_NOT_DURABLE"})
    void aReopeningStatesThatThePrimaryMayHaveLostCommits(boolean isDurable, RecoveryCost.Reason reason) {
        Simulation.run(sim -> {
            start(sim, Map.of("recoverPrimary", "false"));
            sim.server("db1").setDurable(isDurable);
            sim.faults().kill("db1");
            sim.faults().endOutage("db1");

            sim.await("the reopening", sim.server("db1")::isWritable);
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.recoveries())
                    .filteredOn(recovery -> recovery.kind() == RecoveryKind.WRITABILITY)
                    .extracting(recovery -> recovery.cost().orElseThrow().reason())
                    .containsExactly(reason);
        });
    }

    @Test
    void aPrimaryThatDoesNotSyncIsReopenedOnlyOnceEveryReplicaAnswers() {
        Simulation.run(sim -> {
            start(sim, Map.of("recoverPrimary", "false"));
            sim.server("db1").setDurable(false);
            sim.faults().kill("db3");
            sim.faults().kill("db1");
            sim.faults().endOutage("db1");
            assertThat(sim.waitUntil(sim.server("db1")::isWritable, SEVERAL_ATTEMPTS))
                    .isFalse();

            sim.faults().endOutage("db3");

            assertThat(sim.waitUntil(sim.server("db1")::isWritable, SEVERAL_ATTEMPTS))
                    .isTrue();
        });
    }
}
