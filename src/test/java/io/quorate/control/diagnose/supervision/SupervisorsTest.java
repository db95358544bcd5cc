package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ActorMailbox;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.supervision.peers.Agreement;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests which servers are monitored, and what is routed to their clusters. */
class SupervisorsTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final InstanceKey DB3 = new InstanceKey("db3", 3306);
    private static final InstanceKey PAY1 = new InstanceKey("pay1", 3306);
    private static final Topology TOPOLOGY = Topologies.parse("""
            db1 primary
            + db2 replica
            + db3 replica
            """);

    private static final ActorTestKit KIT = ActorTestKit.create();

    private final FakeLog log = new FakeLog();
    private final RecordingProbers probers = new RecordingProbers();
    private final Map<String, RecordingCluster> clusters = new ConcurrentHashMap<>();
    private volatile DiscoverySettings filters = SupervisionFixtures.NO_FILTERS;
    private volatile Consumer<Observation> listener = observation -> {};

    private final Supervisors supervisors = new Supervisors(
            SupervisionFixtures.of(
                    new RecoveryServices(
                            "n1",
                            log,
                            FakeServers.of(TOPOLOGY),
                            (point, values, events) -> HookResult.of(point, List.of()),
                            name -> ClusterPolicy.DEFAULT,
                            "",
                            new ThreadTasks(Runnable::run, InstantSource.fixed(Topologies.NOW)),
                            Runnable::run,
                            new RecoveryActivity((phase, duration) -> {}),
                            failure -> Verdict.allowed(),
                            Audit.NONE),
                    probers,
                    Agreement.NONE),
            ActorMailbox.start(KIT::spawn),
            SupervisionFixtures.options(() -> filters, observation -> listener.accept(observation)),
            (name, onInterrupted) -> cluster(name));

    @AfterAll
    static void stopActors() {
        KIT.shutdownTestKit();
    }

    @Test
    void knownServersAreWatched() {
        addKnownServers(DB1, DB2);
        assertThat(probers.watchRequests).containsExactly(Set.of(DB1, DB2));
    }

    @Test
    void aChangedFilterTakesEffectAtOnce() {
        addKnownServers(DB1, DB2);

        ignore("^db2:");

        assertThat(probers.watchRequests).containsExactly(Set.of(DB1, DB2), Set.of(DB1));
    }

    @Test
    void anIgnoredServerIsNotWatchedAlthoughItIsKnown() {
        ignore("^db2:");
        addKnownServers(DB1, DB2, DB3);
        assertThat(probers.watchRequests).containsExactly(Set.of(DB1, DB3));
    }

    @Test
    void theReplicasOfAServerAreDiscoveredUnlessTheyAreIgnored() {
        ignore("^db2:");
        addKnownServers(DB1);
        assertThat(probers.watchRequests).containsExactly(Set.of(DB1));

        observe(DB1);

        assertThat(log.state().fleet().known()).containsExactly(DB1, DB3);
    }

    @Test
    void aFailingListenerDoesNotStopTheRouting() {
        listener = observation -> {
            throw new IllegalStateException("injected failure");
        };
        addKnownServers(DB1);

        observe(DB1);

        assertThat(log.state().fleet().known()).containsExactly(DB1, DB2, DB3);
        assertThat(cluster(DB1).members).containsOnlyKeys(DB1);
    }

    @Test
    void aTagChangeIsReportedOnlyToTheClusterOfTheTaggedServer() {
        addKnownServers(DB1, PAY1);
        observe(DB1);
        supervisors.observe(
                Topologies.parse("pay1 primary").member(PAY1).orElseThrow().observation());
        int number = 0;

        for (InstanceKey key : List.of(DB1, DB1, PAY1, DB1)) {
            log.propose(new MetadataChange.PutTag(key, "number", Integer.toString(++number)));
            notifyStateChanged();
        }

        assertThat(cluster(DB1).metadataChanges).hasValue(3);
        assertThat(cluster(PAY1).metadataChanges).hasValue(1);
    }

    @Test
    void aForgottenPrimaryStaysInItsClusterUntilItsLastReplicaIsForgotten() {
        addKnownServers(DB1, DB2, DB3);
        observe(DB1, DB2, DB3);
        assertThat(cluster(DB1).members).containsOnlyKeys(DB1, DB2, DB3);

        forget(DB1);
        assertThat(cluster(DB1).members).containsEntry(DB1, Observation.unprobed(DB1));

        forget(DB2, DB3);
        assertThat(cluster(DB1).members).isEmpty();
    }

    @Test
    void aDiscoveredServerIsWatchedOnlyIfItAnswers() {
        probers.results.put(DB1, observation(DB1));

        assertThat(supervisors.discover(PAY1).toCompletableFuture().join()).isEqualTo(Observation.unprobed(PAY1));
        awaitEmptyMailbox();
        assertThat(supervisors.discover(DB1).toCompletableFuture().join()).isEqualTo(observation(DB1));

        assertThat(probers.watchRequests).containsExactly(Set.of(), Set.of(DB1));
        assertThat(cluster(DB1).members).containsOnlyKeys(DB1);
    }

    @Test
    void aDiscoveryDoesNotStopTheProberOfAnotherOne() {
        CompletableFuture<Observation> slowProbe = new CompletableFuture<>();
        probers.slowProbes.put(PAY1, slowProbe);
        probers.results.put(DB1, observation(DB1));
        var slowDiscovery = supervisors.discover(PAY1).toCompletableFuture();

        supervisors.discover(DB1).toCompletableFuture().join();
        assertThat(probers.watchRequests).containsExactly(Set.of(DB1, PAY1));

        slowProbe.complete(Observation.unprobed(PAY1));
        assertThat(slowDiscovery.join()).isEqualTo(Observation.unprobed(PAY1));
        awaitEmptyMailbox();
        assertThat(probers.watchRequests).last().isEqualTo(Set.of(DB1));
    }

    @Test
    void aDiscoveryThatTimesOutStopsItsProber() throws InterruptedException {
        probers.slowProbes.put(PAY1, new CompletableFuture<>());

        supervisors.discover(PAY1).toCompletableFuture().completeExceptionally(new TimeoutException());

        assertThat(probers.watchRequests.poll(10, TimeUnit.SECONDS)).isEqualTo(Set.of());
    }

    @Test
    void theRecoveryOfAnUnknownServerIsRefused() {
        assertThat(supervisors
                        .recover(DB1, Optional.empty(), /* skipsHooks= */ false)
                        .toCompletableFuture()
                        .join())
                .isInstanceOf(RecoveryOutcome.NotAttempted.class);
    }

    @Test
    void anInterruptedRecoveryIsResumedOnlyAfterTheRaftLogIsAppliedAndItsServersAreProbed() {
        String uid = new PastRecoveries(log).addRunning(RecoveryKind.PRIMARY, "db1");
        log.setLeadership(new Leadership(true, 2, Optional.of("n1")));
        addKnownServers(DB1, DB2, DB3);
        observe(DB2, DB3);
        reportCaughtUp(2);
        assertThat(cluster(DB1).resumedRecoveries).isEmpty();

        log.setLeadership(new Leadership(true, 3, Optional.of("n1")));
        observe(DB1);
        reportCaughtUp(2);
        assertThat(cluster(DB1).resumedRecoveries).isEmpty();

        reportCaughtUp(3);
        assertThat(cluster(DB1).resumedRecoveries)
                .extracting(RecoveryRecord::uid)
                .containsExactly(uid);
    }

    private RecordingCluster cluster(Object name) {
        return clusters.computeIfAbsent(name.toString(), key -> new RecordingCluster());
    }

    private void ignore(String pattern) {
        filters = RelatedServersTest.settings(pattern, "", "");
        notifyStateChanged();
    }

    private void addKnownServers(InstanceKey... keys) {
        log.propose(new FleetChange.Discover(new TreeSet<>(Set.of(keys))));
        notifyStateChanged();
    }

    private void forget(InstanceKey... keys) {
        log.propose(new FleetChange.Forget(List.of(keys), Topologies.NOW.plusSeconds(60)));
        notifyStateChanged();
    }

    private void observe(InstanceKey... keys) {
        List.of(keys).forEach(key -> supervisors.observe(observation(key)));
        awaitEmptyMailbox();
    }

    private void reportCaughtUp(long epoch) {
        supervisors.onLeaderCaughtUp(epoch);
        awaitEmptyMailbox();
    }

    private void notifyStateChanged() {
        supervisors.stateChanged();
        awaitEmptyMailbox();
    }

    /** Also waits for the tasks that the running task queues, such as the cleanup after a reply. */
    private void awaitEmptyMailbox() {
        for (int pass = 0; pass < 2; pass++) {
            CompletableFuture.runAsync(() -> {}, supervisors::runAfterQueuedObservations)
                    .join();
        }
    }

    private static Observation observation(InstanceKey key) {
        return TOPOLOGY.member(key).map(Member::observation).orElseThrow();
    }
}
