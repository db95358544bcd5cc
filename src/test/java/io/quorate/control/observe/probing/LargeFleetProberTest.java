package io.quorate.control.observe.probing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests one prober in a large fleet. The prober's calls to the server are queued until the test runs them. */
class LargeFleetProberTest {
    private final ActorTestKit kit =
            ActorTestKit.create(ManualTime.config().withFallback(ActorTestKit.applicationTestConfig()));
    private final ScriptedGateway server = new ScriptedGateway(new InstanceKey("db1", 3306));
    private final Deque<Observation> observations = new ConcurrentLinkedDeque<>();
    private final Deque<Runnable> pendingCalls = new ConcurrentLinkedDeque<>();
    private volatile Instant now = Instant.EPOCH;
    private volatile ProbeSettings settings = ProbeSettings.DEFAULT;
    private final ProbeQueue queue = new ProbeQueue(() -> settings, pendingCalls::add, pendingCalls::add, () -> 0);

    private final Sources sources = new Sources();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private ActorRef<Prober.Command> startProber(Duration startDelay) {
        return startProber(startDelay, 2500);
    }

    private ActorRef<Prober.Command> startProber(Duration startDelay, int sourceCount) {
        IntStream.range(0, sourceCount).forEach(port -> sources.setSource(new InstanceKey("other", port), true));
        ProbeServices services = new ProbeServices(
                observations::add, () -> settings, queue, ProbeSharing.NONE, key -> Optional.empty(), () -> now);
        return kit.spawn(
                Prober.create(server, services, sources, startDelay),
                DispatcherSelector.fromConfig("akka.test.calling-thread-dispatcher"));
    }

    private void runCalls() {
        while (!pendingCalls.isEmpty()) {
            pendingCalls.remove().run();
        }
    }

    private void advance(int millis) {
        now = now.plusMillis(millis);
        ManualTime.get(kit.system()).timePasses(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void queueingDelayDoesNotCountAsServerFailure(boolean isSource) {
        startProber(Duration.ZERO).tell(new Prober.SetHasReplicas(isSource));
        advance(9000);
        assertThat(observations).isEmpty();
        server.fail(ProbeFailure.Kind.TIMEOUT);
        runCalls();
        assertThat(server.closeCount).hasValue(0);
        assertThat(observations.getLast().failingSince()).contains(now);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClosedConnectionIsCheckedByAPing(boolean isDead) {
        // Begin in the server's slot, so that the next regular ping is a whole period away.
        now = now.plus(CallSlots.delay(server.key(), server.key(), settings.pingPeriod(2500), 2500, now));
        startProber(Duration.ZERO).tell(new Prober.SetHasReplicas(true));
        runCalls();
        advance(500);
        assertThat(pendingCalls).isEmpty();
        if (isDead) {
            server.fail(ProbeFailure.Kind.REFUSED);
        }
        server.disconnectListener.run();
        advance(30);
        runCalls();
        assertThat(server.pingCount).hasValue(1);
        assertThat(observations.getLast().failure().isPresent()).isEqualTo(isDead);
        advance(100);
        assertThat(pendingCalls)
                .as("the ping rate limit does not apply to a failing source")
                .hasSize(isDead ? 1 : 0);
    }

    @Test
    void aSmallFleetDoesNotWaitForTheNextPingEither() {
        startProber(Duration.ZERO, 1).tell(new Prober.SetHasReplicas(true));
        runCalls();
        server.fail(ProbeFailure.Kind.REFUSED);
        server.disconnectListener.run();
        advance(10);
        runCalls();
        assertThat(observations.getLast().failure()).isPresent();
    }

    @Test
    void aFencedServerIsExemptFromTheStartDelayAndThePingRateLimit() {
        ActorRef<Prober.Command> prober = startProber(Duration.ofSeconds(4));
        assertThat(pendingCalls).isEmpty();
        // A fenced server is marked as awaited: the prober must notice immediately when it is reachable again.
        prober.tell(new Prober.SetWatchForReturn(true));
        runCalls();
        assertThat(server.probeCount).hasValue(1);
        advance(100);
        runCalls();
        assertThat(server.pingCount).hasValue(1);
    }

    @Test
    void aPreemptedProbeIsRetriedAndNotCountedAsAFailure() {
        startProber(Duration.ZERO);
        IntStream.range(0, 300).forEach(i -> queue.submit(Priority.ROUTINE, () -> {}));
        server.replyWait = Optional.of(Duration.ofSeconds(1));
        advance(1000);
        server.fail(ProbeFailure.Kind.TIMEOUT);
        pendingCalls.remove().run();
        server.recover();
        runCalls();
        assertThat(server.closeCount).hasValue(1);
        assertThat(observations).allMatch(observation -> observation.failure().isEmpty());
        assertThat(observations.getLast().isLastCheckValid()).isTrue();
    }

    private void beginOutage(int failedCount, boolean isShortOfCpu) {
        IntStream.range(0, failedCount)
                .forEach(port -> sources.recordObservation(Observation.unprobed(new InstanceKey("other", port))
                        .failed(new ProbeFailure(ProbeFailure.Kind.REFUSED, "refused", false), now, now)));
        IntStream.range(0, 3).forEach(i -> queue.tick(Duration.ofSeconds(isShortOfCpu ? 1 : 0)));
    }

    private void runSteps(int count, int millis) {
        for (int i = 0; i < count; i++) {
            advance(millis);
            runCalls();
        }
    }

    @ParameterizedTest
    @CsvSource({"17, true, 2", "16, true, 4", "17, false, 4"})
    void regularProbesGiveWayToALargeOutageOnABusyNode(int failedCount, boolean isShortOfCpu, int probes) {
        startProber(Duration.ZERO, 20).tell(new Prober.SetHasReplicas(true));
        runCalls();
        beginOutage(failedCount, isShortOfCpu);

        runSteps(8, 2500);

        assertThat(server.probeCount).hasValue(1 + probes);
        assertThat(server.pingCount.get() + server.probeCount.get()).isGreaterThanOrEqualTo(6);
    }

    @ParameterizedTest
    @CsvSource({"true, 2, 4", "false, 5, 100"})
    void aLargeOutageSlowsThePingsOfAHealthySourceOnABusyNode(boolean isShortOfCpu, int minPings, int maxPings) {
        startProber(Duration.ZERO, 20).tell(new Prober.SetHasReplicas(true));
        runCalls();
        beginOutage(17, isShortOfCpu);

        runSteps(50, 200);

        assertThat(server.pingCount).hasValueBetween(minPings, maxPings);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLargeOutageSlowsThePingsOfAFailedSourceButNotThoseOfAFencedServer(boolean isFenced) {
        ActorRef<Prober.Command> prober = startProber(Duration.ZERO, 20);
        prober.tell(new Prober.SetHasReplicas(true));
        prober.tell(new Prober.SetWatchForReturn(isFenced));
        runCalls();
        beginOutage(17, /* isShortOfCpu= */ true);
        server.fail(ProbeFailure.Kind.REFUSED);
        runSteps(6, 200);
        assertThat(server.pingCount).hasValue(isFenced ? 6 : 3);

        server.recover();
        runSteps(1, isFenced ? 200 : 5000);
        assertThat(observations.getLast().isLastCheckValid()).isTrue();
    }

    @Test
    void aShorterPollIntervalAppliesAtOnce() {
        ActorRef<Prober.Command> prober = startProber(Duration.ZERO);
        runCalls();
        settings = new ProbeSettings(
                Duration.ofSeconds(1), settings.minPingPeriod(), settings.pingTimeout(), settings.probeTimeout(), 300);
        prober.tell(Prober.Reschedule.INSTANCE);
        advance(1000);
        runCalls();
        assertThat(server.probeCount).hasValue(2);
    }

    @Test
    void lateTimersDoNotEndThePauseOfRegularProbesEarly() {
        startProber(Duration.ZERO, 20);
        runCalls();
        beginOutage(17, /* isShortOfCpu= */ true);

        runSteps(1, 5100);
        assertThat(server.probeCount).hasValue(1);
        runSteps(1, 5100);
        assertThat(server.probeCount).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hungProbesDelayALiveReplicaByLessThanThreePollIntervals(boolean isShortOfCpu) {
        startProber(Duration.ZERO, 20);
        runCalls();
        beginOutage(17, isShortOfCpu);
        IntStream.range(0, 3000).forEach(i -> queue.submit(Priority.ROUTINE, () -> {}));
        // These calls never end.
        pendingCalls.clear();

        runSteps(14, 1000);

        assertThat(server.probeCount).hasValueGreaterThan(1);
    }
}
