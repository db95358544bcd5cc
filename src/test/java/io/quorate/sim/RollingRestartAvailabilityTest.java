package io.quorate.sim;

import static io.quorate.sim.RollingRestartTest.UPGRADE;
import static io.quorate.sim.RollingRestartTest.addHook;
import static io.quorate.sim.RollingRestartTest.assertEachRestartedOnce;
import static io.quorate.sim.RollingRestartTest.assertNothingIsLeft;
import static io.quorate.sim.RollingRestartTest.assertState;
import static io.quorate.sim.RollingRestartTest.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.RepairKeys;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What applications see of a rolling restart that meets durability policies, proxies and an operator's commands. */
class RollingRestartAvailabilityTest {

    private static final Duration LONGEST_COMMIT = Duration.ofSeconds(1);

    /** A cluster behind a proxy, with the automation of the recommended sample. */
    static void addCluster(Simulation sim, String durability, String onTooFewReplicas, String... replicas) {
        sim.configure(DurabilityKeys.DURABILITY, durability);
        sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, onTooFewReplicas);
        sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
        sim.configure(RepairKeys.REPAIR_REPLICATION, true);
        sim.addCluster("db1", replicas);
        sim.proxies().add("lb", "*");
        sim.addLoad(Duration.ofMillis(500));
    }

    /** Collects the commits that wait for longer than {@link #LONGEST_COMMIT}. */
    private static List<Write> watchCommits(Simulation sim, List<Write> blocked) {
        List<Write> pending = sim.network().writes().stream()
                .filter(write -> write.state() == Write.State.PENDING)
                .toList();
        sim.clock()
                .after(
                        LONGEST_COMMIT,
                        () -> pending.stream()
                                .filter(write -> write.state() == Write.State.PENDING)
                                .forEach(blocked::add));
        sim.clock().after(Duration.ofMillis(200), () -> watchCommits(sim, blocked));
        return blocked;
    }

    private static Set<String> watchAlarms(Simulation sim, Set<String> codes) {
        sim.leader()
                .ifPresent(leader -> leader.services().ports().findings().report().all().stream()
                        .filter(finding -> finding.effectiveSeverity().compareTo(FindingSeverity.WARNING) >= 0)
                        .filter(finding -> finding.cluster().isPresent())
                        .map(Finding::code)
                        .forEach(codes::add));
        sim.clock().after(Duration.ofMillis(100), () -> watchAlarms(sim, codes));
        return codes;
    }

    private static void beginMaintenance(Simulation sim, String host) {
        sim.commit(new MetadataChange.BeginMaintenance(
                sim.key(host), "dba", "backup", sim.clock().instant(), Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL,block,nothing",
        "MARIADB,continue,nothing",
        "MYSQL,block,downtime",
        "MARIADB,block,downtime",
        "MYSQL,continue,disabled"
    })
    void aLosslessClusterCommitsThroughoutAndRaisesNoFalseAlarm(Flavor flavor, String onTooFew, String suspension) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            addCluster(sim, "lossless", onTooFew, "db2", "db3");
            addHook(sim);
            JobRequest request = start(sim, Map.of("back", "true"));
            LosslessChecks lossless = new LosslessChecks(sim);
            Instant now = sim.clock().instant();
            if (suspension.equals("downtime")) {
                sim.commit(new ClusterChange.SetDowntime(
                        request.clusterIds().get(0),
                        Optional.of(new ClusterDowntime("dba", "patching", now, now.plusSeconds(3600)))));
            } else if (suspension.equals("disabled")) {
                sim.commit(new RecoveryChange.SetRecoveriesDisabled(true));
            }
            List<Write> blocked = watchCommits(sim, new ArrayList<>());
            Set<String> alarms = watchAlarms(sim, new TreeSet<>());
            SimJobs jobs = new SimJobs(sim);
            Set<String> expected = new TreeSet<>(alarms);
            expected.add("failover_not_ready");

            assertEachRestartedOnce(sim, jobs.awaitRest(jobs.start(request).id()), "db1");

            lossless.check();
            assertThat(blocked).isEmpty();
            assertThat(alarms).isSubsetOf(expected);
        });
    }

    /** The old primary's option file enables source-side semi-sync, which blocks its applier after the restart. */
    @Test
    void theOldPrimaryCatchesUpInAClusterWithoutAutomaticFailover() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            addCluster(sim, "unmanaged", "block", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.servers().forEach(SimServer::enableSemiSyncReplica);
            addHook(sim);
            JobRequest request = start(sim, Map.of("back", "true"));
            SimJobs jobs = new SimJobs(sim);

            assertEachRestartedOnce(sim, jobs.awaitRest(jobs.start(request).id()), "db1");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,unmanaged,false,1", "MYSQL,lossless,false,2", "MYSQL,async,true,1", "MARIADB,lossless,false,2"})
    void aPairIsRestartedWithTheRisksThatItsPreviewNames(
            Flavor flavor, String durability, boolean isUpgrade, int risks) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            addCluster(sim, durability, "continue", "db2");
            addHook(sim);
            JobRequest request = start(sim, isUpgrade ? UPGRADE : Map.of());
            List<Write> blocked = watchCommits(sim, new ArrayList<>());
            SimJobs jobs = new SimJobs(sim);

            JobPreview.Entry preview = jobs.preview(request).clusters().get(0);

            assertThat(preview.obstacles()).isEmpty();
            for (String server : List.of("db1:3306", "db2:3306")) {
                assertThat(preview.notes())
                        .filteredOn(note -> note.startsWith("while " + server))
                        .hasSize(risks);
            }
            assertEachRestartedOnce(sim, jobs.awaitRest(jobs.start(request).id()), "db2");
            assertThat(blocked).isEmpty();
            assertThat(LosslessChecks.recordOf(sim, sim.key("db2")).isGuaranteed())
                    .isEqualTo(durability.equals("lossless"));
        });
    }

    @ParameterizedTest
    @CsvSource({"block,false,onTooFewReplicas,continue", "continue,true,durability,async"})
    void theRemedyForALosslessPairThatIsRefusedWorks(String onTooFew, boolean isUpgrade, String name, String value) {
        Simulation.run(sim -> {
            addCluster(sim, "lossless", onTooFew, "db2");
            addHook(sim);
            JobRequest request = start(sim, isUpgrade ? UPGRADE : Map.of());
            SimJobs jobs = new SimJobs(sim);
            assertThat(jobs.preview(request).clusters().get(0).obstacles())
                    .anyMatch(obstacle -> obstacle.contains(name + "=" + value));

            sim.commit(new ClusterChange.SetPolicy(
                    request.clusterIds().get(0), false, new TreeMap<>(Map.of(name, value))));
            sim.sleep(Duration.ofSeconds(10));

            assertEachRestartedOnce(sim, jobs.awaitRest(jobs.start(request).id()), "db2");
        });
    }

    @Test
    void aPairThatBlocksWritesSinceTheSubmissionIsNotRestarted() {
        Simulation.run(sim -> {
            addCluster(sim, "lossless", "continue", "db2");
            SimJobs jobs = new SimJobs(sim);
            JobRequest request = jobs.after(Duration.ofSeconds(10), start(sim, Map.of()));
            jobs.start(request);

            sim.commit(new ClusterChange.SetPolicy(
                    request.clusterIds().get(0), false, new TreeMap<>(Map.of("onTooFewReplicas", "block"))));

            assertState(jobs.awaitRest(1), JobState.STOPPED);
            assertThat(sim.server("db2").restartBehavior().restarts()).isZero();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"db1", "db3"})
    void maintenanceThatBeginsAfterTheSubmissionPreventsTheNextRestart(String host) {
        Simulation.run(sim -> {
            addCluster(sim, "unmanaged", "block", "db2", "db3", "db4");
            SimJobs jobs = new SimJobs(sim);
            jobs.start(start(sim, Map.of()));
            sim.await("the restart", () -> !sim.server("db2").isRunning());

            beginMaintenance(sim, host);

            assertState(jobs.awaitRest(1), JobState.STOPPED);
            assertThat(sim.server("db3").restartBehavior().restarts()).isZero();
            assertNothingIsLeft(sim);

            sim.commit(new MetadataChange.EndMaintenance(1));
            jobs.resume(1, false);
            assertEachRestartedOnce(sim, jobs.awaitRest(1), "db2");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void maintenanceThatBeginsDuringTheDrainPreventsTheRestart(boolean usesHook) {
        Simulation.run(sim -> {
            addCluster(sim, "lossless", "block", "db2", "db3");
            if (usesHook) {
                addHook(sim);
            }
            SimJobs jobs = new SimJobs(sim);
            jobs.start(start(sim, Map.of()));
            sim.await("the first step", () -> jobs.get(1).hasBegun());

            beginMaintenance(sim, "db2");

            assertState(jobs.awaitRest(1), JobState.STOPPED);
            assertThat(sim.server("db2").restartBehavior().restarts()).isZero();
        });
    }

    @Test
    void theReplicationOfAServerInMaintenanceIsNotStarted() {
        Simulation.run(sim -> {
            addCluster(sim, "unmanaged", "block", "db2", "db3");
            SimServer db2 = sim.server("db2");
            db2.setStartsReplication(false);
            SimJobs jobs = new SimJobs(sim);
            jobs.start(start(sim, Map.of()));
            sim.await("the restart", () -> !db2.isRunning());

            beginMaintenance(sim, "db2");

            assertState(jobs.awaitRest(1), JobState.STOPPED);
            assertThat(db2.isReplicating()).isFalse();
        });
    }

    @Test
    void aRestartedReplicaIsReturnedEvenIfCommitsAreBlocked() {
        Simulation.run(sim -> {
            addCluster(sim, "lossless", "block", "db2", "db3");
            sim.server("db2").setStartsReplication(false);
            SimJobs jobs = new SimJobs(sim);
            jobs.start(start(sim, Map.of()));
            sim.await("the restart", () -> !sim.server("db2").isRunning());

            sim.faults().kill("db3");

            assertState(jobs.awaitRest(1), JobState.STOPPED);
            int rows = sim.server("db1").rows().size();
            sim.await("more commits", () -> sim.server("db2").rows().size() > rows + 5);
        });
    }
}
