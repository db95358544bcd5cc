package io.quorate.control.observe.probing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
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

/** Tests a prober that receives other nodes' results. Its calls to the server are queued until the test runs them. */
class SharedProberTest {

    private static final Duration POLL_PERIOD = ProbeSettings.DEFAULT.pollPeriod();

    private final ActorTestKit kit =
            ActorTestKit.create(ManualTime.config().withFallback(ActorTestKit.applicationTestConfig()));
    private final ScriptedGateway server = new ScriptedGateway(new InstanceKey("db1", 3306));
    private final Deque<Observation> observations = new ConcurrentLinkedDeque<>();
    private final Deque<Runnable> pendingCalls = new ConcurrentLinkedDeque<>();
    private volatile Instant now = Instant.EPOCH;
    private ActorRef<Prober.Command> prober = kit.system().ignoreRef();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private void startProber(ProbeSharing.Role role) {
        startProber(role, new Sources());
    }

    private ProbeServices startProber(ProbeSharing.Role role, Sources sources) {
        ProbeServices services = ProberFixtures.fixedServices(
                observations::add,
                ProbeSettings.DEFAULT,
                pendingCalls::add,
                pendingCalls::add,
                (observation, isSource) -> role,
                () -> now);
        prober = kit.spawn(
                Prober.create(server, services, sources, Duration.ZERO),
                DispatcherSelector.fromConfig("akka.test.calling-thread-dispatcher"));
        runCalls();
        return services;
    }

    private void runCalls() {
        while (!pendingCalls.isEmpty()) {
            pendingCalls.remove().run();
        }
    }

    private void advance(Duration duration) {
        now = now.plus(duration);
        ManualTime.get(kit.system()).timePasses(duration);
        runCalls();
    }

    private void tell(Prober.Command command) {
        prober.tell(command);
        runCalls();
    }

    private void offerResultFromAnotherNode(Instant startedAt) {
        Observation firstObservation = observations.getFirst();
        tell(new Prober.PeerResult(firstObservation
                .succeeded(firstObservation.instance().orElseThrow(), startedAt, now)
                .observedBy("other")));
    }

    @Test
    void aStandbyProbesOnlyWhenAnotherNodeStopsSendingResults() {
        startProber(ProbeSharing.Role.STANDBY);
        for (int i = 0; i < 3; i++) {
            advance(POLL_PERIOD);
            offerResultFromAnotherNode(now);
        }
        assertThat(server.probeCount).hasValue(1);
        assertThat(observations.getLast().observer()).contains("other");
        advance(POLL_PERIOD.plusSeconds(1));
        assertThat(server.probeCount).hasValue(2);
        assertThat(observations.getLast().observer()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 8", "150, 8", "600, 2"})
    void aStandbyKeepsItsConnectionOpenWithFewerPingsInALargeFleet(int sourceCount, int pings) {
        Sources sources = new Sources();
        IntStream.range(0, sourceCount).forEach(n -> sources.setSource(new InstanceKey("source" + n, 3306), true));
        startProber(ProbeSharing.Role.STANDBY, sources);

        for (int i = 0; i < 8; i++) {
            advance(POLL_PERIOD);
            offerResultFromAnotherNode(now);
        }

        assertThat(server.pingCount).hasValue(pings);
        assertThat(server.probeCount).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"600, 1000, 1", "600, 0, 2", "1, 1000, 2"})
    void aBusyStandbyOfALargeFleetWaitsOneMoreIntervalForAResult(int sourceCount, int lagMillis, int probes) {
        Sources sources = new Sources();
        IntStream.range(0, sourceCount).forEach(n -> sources.setSource(new InstanceKey("source" + n, 3306), true));
        ProbeQueue queue = startProber(ProbeSharing.Role.STANDBY, sources).queue();
        IntStream.range(0, 3).forEach(i -> queue.tick(Duration.ofMillis(lagMillis)));

        advance(POLL_PERIOD.plusSeconds(1));
        assertThat(server.probeCount).hasValue(probes);

        advance(POLL_PERIOD);
        assertThat(server.probeCount).hasValue(2);
    }

    @Test
    void anOlderResultFromAnotherNodeIsIgnored() {
        startProber(ProbeSharing.Role.STANDBY);
        advance(POLL_PERIOD);
        offerResultFromAnotherNode(Instant.EPOCH.minusMillis(1));
        assertThat(observations).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"source", "fenced", "emergency"})
    void keepsALocalProbeFailureIfARecoveryMayDependOnIt(String scenario) {
        startProber(ProbeSharing.Role.STANDBY);
        server.fail(ProbeFailure.Kind.TIMEOUT);
        tell(
                switch (scenario) {
                    case "source" -> new Prober.SetHasReplicas(true);
                    case "fenced" -> new Prober.SetWatchForReturn(true);
                    default -> new Prober.ProbeNow(Optional.empty());
                });
        advance(Duration.ofMillis(100));
        advance(Duration.ofMillis(10));
        offerResultFromAnotherNode(now);
        assertThat(observations.getLast().failure()).isPresent();
        assertThat(observations).allMatch(observation -> observation.observer().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaIsShownAsDownOnlyIfNoOtherNodeReachesIt(boolean isReachedByAnotherNode) {
        startProber(ProbeSharing.Role.OWNER);
        server.fail(ProbeFailure.Kind.TIMEOUT);
        advance(POLL_PERIOD);
        if (isReachedByAnotherNode) {
            offerResultFromAnotherNode(now);
        }
        advance(Duration.ofSeconds(2));
        assertThat(observations)
                .extracting(Observation::isLastCheckValid)
                .containsExactly(true, isReachedByAnotherNode);
    }

    @Test
    void aFailureReportedByAnotherNodeOnlyTriggersALocalProbe() {
        startProber(ProbeSharing.Role.STANDBY);
        advance(POLL_PERIOD);
        tell(new Prober.PeerResult(observations
                .getFirst()
                .failed(new ProbeFailure(ProbeFailure.Kind.TIMEOUT, "", false), now, now)
                .observedBy("other")));
        assertThat(server.probeCount).hasValue(2);
        assertThat(observations).allMatch(Observation::isLastCheckValid);
    }

    @Test
    void aLaterProbeRequestDoesNotDelayTheReplyToAnEarlierRequest() {
        startProber(ProbeSharing.Role.INDEPENDENT);
        TestProbe<Observation> replyProbe = kit.createTestProbe();
        prober.tell(new Prober.ProbeNow(Optional.of(replyProbe.getRef())));
        prober.tell(new Prober.ProbeNow(Optional.empty()));
        pendingCalls.remove().run();
        assertThat(replyProbe.receiveMessage().isLastCheckValid()).isTrue();
    }
}
