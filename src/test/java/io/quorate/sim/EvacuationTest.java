package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.hooks.HookPoint;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ServerLocation;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.WorkState;
import io.quorate.service.Rejected;
import io.quorate.sim.SimJobs.LeaderLoss;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Cluster N has the primary aN and the replica bN in the data center east, and the replica cN in west. */
class EvacuationTest {

    private static final int CLUSTERS = 6;
    private static final JobRequest LEAVE_EAST = JobRequest.of(
                    JobKind.EVACUATE, List.of(), Map.of("dataCenter", "east"))
            .withConcurrency(2);

    private static SimJobs setUp(Simulation sim) {
        for (int i = 0; i < CLUSTERS; i++) {
            sim.addSeparateCluster("a" + i, "b" + i, "c" + i);
        }
        for (SimServer server : sim.servers()) {
            server.setLocation(new ServerLocation(server.name().startsWith("c") ? "west" : "east", "", ""));
        }
        sim.start();
        sim.await("the cluster IDs", () -> sim.state().clusters().byName().size() == CLUSTERS);
        sim.sleep(Duration.ofSeconds(1));
        return new SimJobs(sim);
    }

    private static List<String> primaries(Simulation sim) {
        return sim.servers().stream()
                .filter(server -> server.isUp() && server.isWritable())
                .map(SimServer::name)
                .toList();
    }

    private static List<String> all(String prefix) {
        return IntStream.range(0, CLUSTERS).mapToObj(i -> prefix + i).toList();
    }

    private static JobRequest back(long id) {
        return JobRequest.of(JobKind.EVACUATE, List.of(), Map.of("back", Long.toString(id)));
    }

    private static void slowDownTakeovers(Simulation sim) {
        sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, Duration.ofSeconds(2), values -> true);
    }

    @Test
    void emptiesADataCenterTwoClustersAtATimeAndReturns() {
        Simulation.run(sim -> {
            SimJobs jobs = setUp(sim);
            slowDownTakeovers(sim);
            AtomicLong mostAtOnce = new AtomicLong();
            sim.clock()
                    .every(
                            Duration.ofMillis(100),
                            () -> mostAtOnce.accumulateAndGet(
                                    sim.state().recoveries().running().size(), Math::max));

            assertThat(jobs.awaitRest(jobs.start(LEAVE_EAST).id()).state()).isEqualTo(JobState.SUCCEEDED);
            assertThat(primaries(sim)).containsExactlyInAnyOrderElementsOf(all("c"));
            assertThat(mostAtOnce).hasValue(2);
            assertThat(jobs.preview(LEAVE_EAST).clusters()).isEmpty();

            assertThat(jobs.awaitRest(jobs.start(back(1)).id()).state()).isEqualTo(JobState.SUCCEEDED);
            assertThat(primaries(sim)).containsExactlyInAnyOrderElementsOf(all("a"));
        });
    }

    @Test
    void aHostLosesOnlyItsOwnPrimaryToTheNearestReplica() {
        Simulation.run(sim -> {
            SimJobs jobs = setUp(sim);

            jobs.awaitRest(jobs.start(JobRequest.of(JobKind.EVACUATE, List.of(), Map.of("host", "A1")))
                    .id());

            assertThat(primaries(sim)).containsExactlyInAnyOrder("a0", "b1", "a2", "a3", "a4", "a5");
        });
    }

    @Test
    void aClusterWithoutATargetBlocksTheJobUnlessItIsSkipped() {
        Simulation.run(sim -> {
            SimJobs jobs = setUp(sim);
            sim.setPromotionRule("c1", PromotionRule.MUST_NOT);
            sim.server("c2").setLocation(ServerLocation.UNKNOWN);
            sim.sleep(Duration.ofSeconds(10));

            assertThat(jobs.preview(LEAVE_EAST).blockedClusters())
                    .extracting(JobPreview.Entry::work)
                    .extracting(JobCluster::primary)
                    .containsExactly(sim.key("a1"), sim.key("a2"));
            assertThatThrownBy(() -> jobs.start(LEAVE_EAST)).isInstanceOf(Rejected.class);

            JobRequest skipping = new JobRequest(
                    JobKind.EVACUATE, List.of(), new TreeMap<>(LEAVE_EAST.parameters()), Optional.empty(), 2, true, "");
            assertThat(jobs.awaitRest(jobs.start(skipping).id()).clusters())
                    .filteredOn(work -> work.state() == WorkState.SKIPPED)
                    .extracting(JobCluster::primary)
                    .containsExactly(sim.key("a1"), sim.key("a2"));
            assertThat(primaries(sim)).containsExactlyInAnyOrder("c0", "a1", "a2", "c3", "c4", "c5");
        });
    }

    @Test
    void anUnknownPlaceIsNeverTakenForAnEmptyOne() {
        Simulation.run(sim -> {
            SimJobs jobs = setUp(sim);
            for (Map<String, String> place : List.of(Map.of("host", "a9"), Map.of("dataCenter", "East"))) {
                assertThatThrownBy(() -> jobs.preview(JobRequest.of(JobKind.EVACUATE, List.of(), place)))
                        .isInstanceOf(Rejected.class);
            }

            List.of("a1", "b1", "c1").forEach(host -> sim.server(host).setLocation(ServerLocation.UNKNOWN));
            sim.sleep(Duration.ofSeconds(10));
            assertThat(jobs.preview(LEAVE_EAST).blockedClusters()).hasSize(1);
        });
    }

    @Test
    void aPauseLetsRunningTakeoversFinishAndACancelledJobCanBeReversed() {
        Simulation.run(sim -> {
            SimJobs jobs = setUp(sim);
            slowDownTakeovers(sim);
            long id = jobs.start(LEAVE_EAST).id();
            sim.sleep(Duration.ofSeconds(1));

            jobs.pause(id);
            sim.sleep(Duration.ofSeconds(30));

            assertThat(primaries(sim)).containsExactlyInAnyOrder("c0", "c1", "a2", "a3", "a4", "a5");
            assertThatThrownBy(() -> jobs.start(LEAVE_EAST)).isInstanceOf(Rejected.class);
            assertThatThrownBy(() -> jobs.start(back(id))).isInstanceOf(Rejected.class);

            assertThat(jobs.cancel(id).state()).isEqualTo(JobState.CANCELLED);
            assertThat(jobs.awaitRest(jobs.start(back(id)).id()).clusters()).hasSize(2);
            assertThat(primaries(sim)).containsExactlyInAnyOrderElementsOf(all("a"));
        });
    }

    @Test
    void aPrimaryThatDiesIsFailedOverAndStopsTheJob() {
        Simulation.run(sim -> {
            SimJobs jobs = setUp(sim);
            slowDownTakeovers(sim);
            long id = jobs.start(LEAVE_EAST.withConcurrency(1)).id();

            sim.faults().kill("a2");

            Job job = jobs.awaitRest(id);
            assertThat(job.state()).isEqualTo(JobState.STOPPED);
            assertThat(job.clusters())
                    .extracting(JobCluster::state)
                    .startsWith(WorkState.DONE, WorkState.DONE, WorkState.STOPPED, WorkState.PENDING);
            assertThat(sim.recoveries())
                    .filteredOn(recovery -> recovery.kind() == RecoveryKind.PRIMARY)
                    .singleElement()
                    .satisfies(failover -> assertThat(failover.successor()).isPresent());
        });
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("jobs.seeds", 15));
    }

    /** The leader is lost twice at random steps. In every third seed, a server dies as well. */
    @ParameterizedTest
    @MethodSource("seeds")
    void noPrimaryMovesTwiceWhateverFails(long seed) {
        Simulation.run(seed, sim -> {
            Random random = new Random(seed * 7919);
            SimJobs jobs = setUp(sim);
            long id = jobs.start(jobs.after(Duration.ofSeconds(1), LEAVE_EAST.withConcurrency(1 + random.nextInt(4))))
                    .id();
            for (int i = 0; i < 2; i++) {
                LeaderLoss loss = List.of(LeaderLoss.CRASH, LeaderLoss.TRANSFER, LeaderLoss.PAUSE)
                        .get(random.nextInt(3));
                sim.faults().atStep(1 + random.nextInt(200), () -> loss.inject(sim.faults()));
            }
            boolean killsServer = seed % 3 == 0;
            if (killsServer) {
                String victim = sim.servers().get(random.nextInt(3 * CLUSTERS)).name();
                sim.faults().atStep(1 + random.nextInt(200), () -> sim.faults().kill(victim));
            }

            Job job = jobs.awaitRest(id);
            sim.sleep(Duration.ofSeconds(30));

            assertThat(jobs.takeovers())
                    .extracting(takeover -> takeover.failure().key())
                    .doesNotHaveDuplicates()
                    .allMatch(from -> from.host().startsWith("a"));
            if (killsServer) {
                assertThat(job.clusters())
                        .filteredOn(work -> work.state() == WorkState.DONE)
                        .allMatch(work -> jobs.takeovers().stream()
                                .anyMatch(
                                        takeover -> takeover.successor().equals(Optional.of(work.expectedPrimary()))));
            } else {
                assertThat(job.state()).as(job.message()).isEqualTo(JobState.SUCCEEDED);
                assertThat(primaries(sim)).containsExactlyInAnyOrderElementsOf(all("c"));
            }
        });
    }
}
