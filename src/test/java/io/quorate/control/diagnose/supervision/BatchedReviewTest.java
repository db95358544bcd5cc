package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.supervision.peers.Agreement;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Gives the same probes to a supervisor in a large fleet, which batches them, and to one that reviews each probe. */
class BatchedReviewTest {

    private static final String HEALTHY = "db1 primary\n+ db2\n+ db3\n+ db4\n";
    private static final String FAILED =
            "db1 primary refused failing=10s\n+ db2 io-error\n+ db3 io-error\n+ db4 refused\n";

    private Instant now = Topologies.NOW;
    private final Node batching = new Node(Supervisors.LARGE_FLEET_SIZE);
    private final Node reference = new Node(4);

    @Test
    void agreesAtOnceAfterAFailureAndWithin100MillisecondsOtherwise() {
        Random random = new Random(TestSeed.get());
        int batchedCount = 0;
        for (int i = 0; i < 2_000; i++) {
            boolean isFailure = random.nextInt(8) == 0;
            observe(isFailure ? FAILED : HEALTHY, random.nextInt(4));
            batchedCount += batching.published().equals(reference.published()) ? 0 : 1;
            if (isFailure) {
                assertThat(batching.published()).isEqualTo(reference.published());
            } else if (random.nextInt(3) == 0) {
                batching.mailbox.fireShortTimers();
                assertThat(batching.published()).isEqualTo(reference.published());
            }
        }
        assertThat(batchedCount).isPositive();
    }

    @Test
    void theLastSiblingEndsTheBatch() {
        observe(HEALTHY, 1);
        observe(HEALTHY, 2);
        assertThat(batching.published()).isNotEqualTo(reference.published());

        observe(HEALTHY, 3);
        assertThat(batching.published()).isEqualTo(reference.published());
    }

    @Test
    void aSkippedPeriodicReviewWouldHaveAgreed() {
        Random random = new Random(TestSeed.get());
        for (int i = 0; i < 1_000; i++) {
            now = now.plusSeconds(1);
            int member = random.nextInt(4);
            if (random.nextInt(3) == 0) {
                observe(HEALTHY, member);
            } else if (random.nextInt(10) == 0) {
                Observation running = List.copyOf(reference.view().topology().members())
                        .get(member)
                        .observation()
                        .withProbeStarted(now);
                batching.observe(running);
                reference.observe(running);
            }
            batching.mailbox.fireDueTimers();
            batching.mailbox.fireShortTimers();
            // A change of metadata forces a review.
            reference.supervisor.metadataChanged();
            reference.mailbox.runTasks();

            assertThat(batching.published()).isEqualTo(reference.published());
        }
    }

    @Test
    void inALargeOutageOnlyANewFailureIsReviewedAtOnce() {
        IntStream.range(0, 11).forEach(i -> new PastRecoveries(batching.log).addCompleted("old" + i, "new" + i));
        String stopped = HEALTHY.replace("db2", "db2 stopped");
        observe(stopped, 1);
        observe(stopped, 0);
        observe(stopped, 1);
        assertThat(batching.published()).isNotEqualTo(reference.published());

        now = now.plusSeconds(1);
        batching.mailbox.fireDueTimers();
        assertThat(batching.published()).isEqualTo(reference.published());

        observe(HEALTHY, 1);
        observe(FAILED, 0);
        assertThat(batching.published()).isEqualTo(reference.published());
    }

    @Test
    void inALargeOutageARemovedServerLeavesTheViewWithinASecond() {
        IntStream.range(0, 11).forEach(i -> new PastRecoveries(batching.log).addCompleted("old" + i, "new" + i));
        batching.supervisor.remove(Topologies.key("db4"));
        batching.mailbox.runTasks();

        now = now.plusSeconds(1);
        batching.mailbox.fireDueTimers();

        assertThat(batching.view().topology().members()).hasSize(3);
    }

    private void observe(String topology, int member) {
        now = now.plusMillis(30);
        Observation observation = List.copyOf(Topologies.parse(topology, now).members())
                .get(member)
                .observation();
        batching.observe(observation);
        reference.observe(observation);
    }

    private final class Node {
        private final ManualMailbox mailbox = new ManualMailbox(() -> now);
        private final FakeLog log = new FakeLog();
        private final SupervisionServices services;
        private final Supervisor supervisor;

        Node(int fleetSize) {
            Topology topology = Topologies.parse(HEALTHY, now);
            log.propose(new FleetChange.Discover(IntStream.rangeClosed(1, fleetSize)
                    .mapToObj(i -> Topologies.key("db" + i))
                    .collect(Collectors.toCollection(TreeSet::new))));
            log.setLeadership(new Leadership(false, 1, Optional.of("n2")));
            services = SupervisionFixtures.of(
                    new RecoveryServices(
                            "n1",
                            log,
                            FakeServers.of(topology),
                            (point, values, listener) -> HookResult.of(point, List.of()),
                            cluster -> ClusterPolicy.DEFAULT,
                            "",
                            new ThreadTasks(task -> {}, () -> now),
                            task -> {},
                            new RecoveryActivity((phase, duration) -> {}),
                            failure -> Verdict.allowed(),
                            Audit.NONE),
                    new RecordingProbers(),
                    Agreement.NONE);
            supervisor = Supervisor.start(topology.name(), services, mailbox, () -> {});
            topology.members().forEach(member -> observe(member.observation()));
        }

        void observe(Observation observation) {
            supervisor.observe(observation, Optional.empty());
            mailbox.runTasks();
        }

        ClusterView view() {
            return services.readModel().view().clusterOf(Topologies.key("db1")).orElseThrow();
        }

        List<?> published() {
            ClusterView view = view();
            return List.of(
                    view.topology().members().stream().map(Member::observation).toList(),
                    view.diagnoses().stream()
                            .map(d -> List.of(d.key(), d.code(), d.warnings(), d.actionability()))
                            .toList());
        }
    }
}
