package io.quorate.control.diagnose.supervision;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withIntermediateSourceFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withOtherFailuresPolicy;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.diagnose.analysis.AnalysisSettingsFixtures.withExactSemiSync;
import static io.quorate.control.diagnose.policy.ClusterPolicyFixtures.withAnalysisSettings;
import static io.quorate.control.diagnose.policy.ClusterPolicyFixtures.withRecovery;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ActorMailbox;
import io.quorate.base.concurrent.Mailbox;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.ReplicaRanking;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.supervision.peers.Agreement;
import io.quorate.control.diagnose.supervision.peers.PeerSettings;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.ClusterFilter;
import io.quorate.model.DetectionRecord;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.nodes.Tally;
import io.quorate.model.nodes.Vote;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests when a supervisor starts recoveries, and in which order. */
class SupervisorTest {

    private static final String TOPOLOGY = """
            db1 primary refused failing=10s
            + db2 refused failing=10s
              + db4 io-error
              + db5 io-error
            + db3 io-error
            """;

    private static final InstanceKey DB1 = Topologies.key("db1");

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
        EXECUTOR.shutdownNow();
    }

    private final FakeLog log = new FakeLog();
    private final AtomicReference<Duration> clockOffset = new AtomicReference<>(Duration.ZERO);
    private final InstantSource clock = () -> Instant.now().plus(clockOffset.get());
    private final CountDownLatch detectionHookStarted = new CountDownLatch(1);
    private final CountDownLatch intermediateRecoveryStarted = new CountDownLatch(1);
    private final CountDownLatch hookReleaseLatch = new CountDownLatch(1);

    private Agreement agreement = Agreement.NONE;
    private volatile boolean blocksDetectionHook;
    private volatile boolean losesLeaseInHook;
    private volatile boolean enforcesExactSemiSync;
    private final Mailbox mailbox = ActorMailbox.start(KIT::spawn);
    private final RecordingProbers probers = new RecordingProbers();

    /** How many of the next policy look-ups throw. */
    private final AtomicInteger policyFailures = new AtomicInteger();

    private ClusterPolicy policy() {
        if (policyFailures.getAndUpdate(remaining -> Math.max(0, remaining - 1)) > 0) {
            throw new IllegalStateException("injected failure");
        }
        RecoveryPolicy recovery = withScope(
                RecoveryPolicy.DEFAULT, withIntermediateSourceFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL));
        return enforcesExactSemiSync
                ? withAnalysisSettings(
                        withRecovery(
                                ClusterPolicy.DEFAULT,
                                withOtherFailuresPolicy(
                                        recovery, new RecoveryPolicy.OtherFailures(true, false, exactSemiSync()))),
                        withExactSemiSync(AnalysisSettings.DEFAULT, true))
                : withRecovery(ClusterPolicy.DEFAULT, recovery);
    }

    private static OperationPolicy exactSemiSync() {
        OperationPolicy defaults = OperationPolicy.DEFAULTS;
        return new OperationPolicy(
                defaults.compatibility(),
                defaults.thresholds(),
                defaults.maxConcurrency(),
                defaults.replicaTimeout(),
                defaults.catchUpTimeout(),
                SemiSyncRule.EXACT,
                defaults.useSuperReadOnly(),
                defaults.isExcludedFromPromotion(),
                defaults.pseudoGtidSettings(),
                ReplicaRanking.NONE,
                anyPrimary -> true,
                anyPrimary -> false);
    }

    /** In the recovery of an intermediate source, the pre-failover hook blocks until the test releases it. */
    private HookResult hook(HookPoint point) {
        boolean isIntermediateRecovery = log.state().recoveries().recoveries().stream()
                .anyMatch(recovery -> recovery.isRunning() && recovery.kind() == RecoveryKind.INTERMEDIATE_SOURCE);
        if (point == HookPoint.PRE_FAILOVER && isIntermediateRecovery) {
            intermediateRecoveryStarted.countDown();
            awaitHookRelease();
        }
        if (point == HookPoint.ON_FAILURE_DETECTION && blocksDetectionHook) {
            detectionHookStarted.countDown();
            awaitHookRelease();
        }
        if (point == HookPoint.POST_FAILOVER && losesLeaseInHook) {
            log.setLeadership(new Leadership(false, 1, Optional.of("node1")));
        }
        return HookResult.of(point, List.of());
    }

    private void awaitHookRelease() {
        try {
            hookReleaseLatch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private SupervisionServices supervisionServices(Topology topology) {
        RecoveryServices services = new RecoveryServices(
                "n1",
                log,
                FakeServers.of(topology),
                (point, values, listener) -> hook(point),
                clusterName -> policy(),
                "",
                new ThreadTasks(EXECUTOR, clock),
                EXECUTOR,
                new RecoveryActivity((phase, duration) -> {}),
                failure -> Verdict.allowed(),
                Audit.NONE);
        return SupervisionFixtures.of(services, probers, agreement);
    }

    private Supervisor supervisor(Topology topology) {
        return Supervisor.start(topology.name(), supervisionServices(topology), mailbox, () -> {});
    }

    /** Starts the full {@link Supervisors}, because that class resumes interrupted recoveries. */
    private Supervisors supervisors(Topology topology) {
        log.propose(new FleetChange.Discover(
                topology.members().stream().map(Member::key).collect(Collectors.toCollection(TreeSet::new))));
        Supervisors supervisors = Supervisors.start(
                supervisionServices(topology),
                mailbox,
                SupervisionFixtures.options(() -> SupervisionFixtures.NO_FILTERS, observation -> {}));
        supervisors.stateChanged();
        supervisors.onLeaderCaughtUp(log.leadership().epoch());
        topology.members().forEach(member -> supervisors.observe(member.observation()));
        return supervisors;
    }

    private static void observe(Supervisor supervisor, Topology topology) {
        topology.members().forEach(member -> supervisor.observe(member.observation(), Optional.empty()));
    }

    /** Returns once the supervisor has analyzed and published the observation. */
    private static Observation observeAndAwaitPublication(Supervisor supervisor, Observation observation) {
        CompletableFuture<Observation> published = new CompletableFuture<>();
        supervisor.observe(observation, Optional.of(published::complete));
        return published.join();
    }

    private static CompletableFuture<RecoveryOutcome> recoverDb1(Supervisor supervisor) {
        RecoverCommand command =
                new RecoverCommand(DB1, Optional.empty(), /* skipsHooks= */ true, new CompletableFuture<>());
        supervisor.recover(command);
        return command.outcome();
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(NoSuchElementException.class);
    }

    @Test
    void aRequestedFailoverCancelsTheRecoveryOfAnIntermediateSource() throws InterruptedException {
        Instant now = clock.instant();
        Topology before = Topologies.parse(
                TOPOLOGY.replace("primary refused failing=10s", "primary").replace("+ db3 io-error", "+ db3"), now);
        Topology after = Topologies.parse(TOPOLOGY, now);
        Supervisor supervisor = supervisor(after);
        observe(supervisor, before);
        intermediateRecoveryStarted.await();
        observe(supervisor, after);

        RecoveryOutcome recoveryOutcome = recoverDb1(supervisor).join();
        hookReleaseLatch.countDown();
        assertThat(recoveryOutcome)
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Completed.class,
                        completed -> assertThat(completed.result().successor()).contains(Topologies.key("db3")));
    }

    @Test
    void doesNotReportAHungSuccessorAsAFailedIntermediateSource() {
        hookReleaseLatch.countDown();
        String uid = new PastRecoveries(log).addRunning(RecoveryKind.PRIMARY, "db1");
        log.propose(new RecoveryChange.RecordIntent(
                uid, 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(Topologies.key("db2")))));
        Topology topology = Topologies.parse(TOPOLOGY, clock.instant());
        Supervisor supervisor = supervisor(topology);

        topology.members().forEach(member -> observeAndAwaitPublication(supervisor, member.observation()));

        await().during(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(log.state().recoveries().detections())
                        .extracting(detection -> detection.failure().key())
                        .doesNotContain(Topologies.key("db2")));
    }

    @Test
    void anEmptyClusterIsIdleOnlyAfterItsRecoveryHasEnded() throws InterruptedException {
        blocksDetectionHook = true;
        Topology topology = Topologies.parse("db1 primary refused failing=10s\n+ db2 io-error", clock.instant());
        Supervisor supervisor = supervisor(topology);
        observe(supervisor, topology);
        detectionHookStarted.await();
        topology.members().forEach(member -> supervisor.remove(member.key()));
        CompletableFuture<String> firstIdleCallback = new CompletableFuture<>();
        supervisor.ifIdle(() -> firstIdleCallback.complete("early"));
        hookReleaseLatch.countDown();

        await().until(() -> {
            supervisor.ifIdle(() -> firstIdleCallback.complete("late"));
            return firstIdleCallback.isDone();
        });
        assertThat(firstIdleCallback).isCompletedWithValue("late");
    }

    /** The leader votes FAILED, the second node votes REACHED, and the third node casts {@code thirdVote}. */
    private record FixedVotes(AtomicReference<Vote.State> thirdVote) implements Agreement {
        @Override
        public Set<String> codesRequiringVote() {
            return PeerSettings.votableCodes();
        }

        @Override
        public Optional<Tally> openVote(Observation failingServer, Runnable onChange) {
            Vote.State thirdState = Objects.requireNonNull(thirdVote.get());
            List<Vote> votes = Stream.of(Vote.State.FAILED, Vote.State.REACHED, thirdState)
                    .map(state -> new Vote("n", Optional.empty(), true, state, ""))
                    .toList();
            return Optional.of(new Tally(failingServer.key(), Instant.EPOCH, votes, thirdState == Vote.State.UNKNOWN));
        }

        @Override
        public void closeVote(InstanceKey server) {}
    }

    @Test
    void recordsADetectionIfAVoteIsOverdueButRecoversOnlyOnceTheFailureIsConfirmed() {
        AtomicReference<Vote.State> thirdVote = new AtomicReference<>(Vote.State.UNKNOWN);
        agreement = new FixedVotes(thirdVote);
        hookReleaseLatch.countDown();
        Topology topology =
                Topologies.parse("db1 primary\n+ db2 refused failing=10s\n  + db3 io-error", clock.instant());
        Supervisor supervisor = supervisor(topology);
        observe(supervisor, topology);

        DetectionRecord detection = await().until(
                        () -> log.state().recoveries().detections().stream()
                                .filter(candidate -> candidate.failure().key().equals(Topologies.key("db2")))
                                .findFirst()
                                .orElseThrow(),
                        Objects::nonNull);
        assertThat(detection.isActionable()).isFalse();
        assertThat(log.state().recoveries().recoveries()).isEmpty();

        thirdVote.set(Vote.State.FAILED);
        await().untilAsserted(
                        () -> assertThat(log.state().recoveries().recoveries()).hasSize(1));
    }

    @Test
    void aRequestedRecoveryReportsThatDetectionHooksAreStillRunning() throws InterruptedException {
        blocksDetectionHook = true;
        Topology topology = Topologies.parse("db1 primary refused failing=10s\n+ db2 io-error", clock.instant());
        Supervisor supervisor = supervisor(topology);
        observe(supervisor, topology);
        detectionHookStarted.await();

        CompletableFuture<RecoveryOutcome> outcome = recoverDb1(supervisor);
        observeAndAwaitPublication(
                supervisor, topology.member(DB1).orElseThrow().observation());
        await().during(Duration.ofMillis(300)).until(() -> !outcome.isDone());
        clockOffset.set(Duration.ofSeconds(31));
        RecoveryOutcome recoveryOutcome = outcome.join();
        hookReleaseLatch.countDown();
        assertThat(recoveryOutcome)
                .isInstanceOfSatisfying(
                        RecoveryOutcome.NotAttempted.class,
                        notAttempted -> assertThat(notAttempted.reason())
                                .startsWith("db1:3306 is not recovered yet: its failure detection hooks are still"
                                        + " running (OnFailureDetectionProcesses)"));
    }

    @Test
    void anInternalErrorDoesNotStopTheSupervisor() {
        Topology topology = Topologies.parse("db1 primary\n+ db2", clock.instant());
        Supervisor supervisor = supervisor(topology);
        Observation observation = topology.members().iterator().next().observation();
        policyFailures.set(1);
        supervisor.observe(observation, Optional.empty());
        await().until(() -> policyFailures.get() == 0);
        assertThat(observeAndAwaitPublication(supervisor, observation)).isEqualTo(observation);
        assertThat(policyFailures).hasValue(0);
    }

    /** If it were not resumed, the recovery would count as running for an hour, and block the next recovery. */
    @Test
    void aRecoveryWhoseResultWasNotCommittedIsResumed() {
        Supervisors supervisors = supervisors(
                Topologies.parse("db1 primary refused failing=10s\n+ db2 io-error\n+ db3 io-error", clock.instant()));
        log.rejectNext(RecoveryChange.ResolveRecovery.class);

        assertThat(supervisors
                        .recover(DB1, Optional.empty(), /* skipsHooks= */ true)
                        .toCompletableFuture()
                        .join())
                .isInstanceOf(RecoveryOutcome.Completed.class);
        awaitSuccessfulSecondRecovery();
    }

    /** The node must wait for the lease, because another node may have become the leader and resumed the recovery. */
    @Test
    void resumesAnUnfinishedRecoveryOnceTheLeaderLeaseIsRegained() {
        Supervisors supervisors = supervisors(
                Topologies.parse("db1 primary refused failing=10s\n+ db2 io-error\n+ db3 io-error", clock.instant()));
        log.rejectNext(RecoveryChange.ResolveRecovery.class);
        losesLeaseInHook = true;
        assertThat(supervisors
                        .recover(DB1, Optional.empty(), /* skipsHooks= */ false)
                        .toCompletableFuture()
                        .join())
                .isInstanceOf(RecoveryOutcome.Completed.class);
        losesLeaseInHook = false;
        await().until(() -> probers.probeNowRequests.stream().anyMatch(servers -> servers.size() == 3));

        log.setLeadership(new Leadership(true, 1, Optional.of("node1")));

        awaitSuccessfulSecondRecovery();
    }

    /** A mismatch that has just appeared might merely be the result of probes that ran at different times. */
    @Test
    void aSemiSyncMismatchThatNeedsNoSettingChangeIsRecordedOnlyIfItPersists() {
        enforcesExactSemiSync = true;
        Instant startedAt = clock.instant();
        String topologyText =
                "db1 primary semi-sync-active wait=1 clients=2\n+ db2 semi-sync-replica priority=1\n+ db3";
        Supervisor supervisor = supervisor(Topologies.parse(topologyText, startedAt));
        observeAllAndAwaitPublication(supervisor, topologyText);
        Topology laterTopology = Topologies.parse(topologyText, startedAt.plusSeconds(60));
        // Runs after the queued analysis, which must not combine the later time with the earlier probes.
        mailbox.execute(() -> {
            clockOffset.set(Duration.ofSeconds(60));
            observe(supervisor, laterTopology);
        });
        await().untilAsserted(
                        () -> assertThat(log.state().recoveries().detections()).isNotEmpty());
        assertThat(log.state().recoveries().detections())
                .singleElement()
                .satisfies(detection -> assertThat(seenAt(detection)).isAfter(startedAt.plusSeconds(50)));
    }

    /** The time of the probe that led to the detection. */
    private static Instant seenAt(DetectionRecord detection) {
        String evidence = detection.failure().evidence().get(0);
        return Instant.parse(evidence.substring(0, evidence.indexOf(' ')));
    }

    private void observeAllAndAwaitPublication(Supervisor supervisor, String topologyText) {
        Topologies.parse(topologyText, clock.instant())
                .members()
                .forEach(member -> observeAndAwaitPublication(supervisor, member.observation()));
    }

    private void awaitSuccessfulSecondRecovery() {
        await().untilAsserted(() -> assertThat(log.state().recoveries().recoveries())
                .hasSize(2)
                .noneMatch(RecoveryRecord::isRunning)
                .last()
                .matches(secondRecovery -> secondRecovery.successor().isPresent(), "has a successor"));
    }
}
