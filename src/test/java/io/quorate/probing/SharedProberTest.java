package io.quorate.probing;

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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a prober that receives other nodes' results. Its calls to the server are queued until the test runs them. */
class SharedProberTest {

    private static final Duration POLL = ProbeSettings.DEFAULT.pollPeriod();

    private final ActorTestKit kit =
            ActorTestKit.create(ManualTime.config().withFallback(ActorTestKit.applicationTestConfig()));
    private final ScriptedGateway server = new ScriptedGateway(new InstanceKey("db1", 3306));
    private final Deque<Observation> observations = new ConcurrentLinkedDeque<>();
    private final Deque<Runnable> calls = new ConcurrentLinkedDeque<>();
    private volatile Instant now = Instant.EPOCH;
    private ActorRef<Prober.Command> prober = kit.system().ignoreRef();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private void start(ProbeSharing.Role role) {
        ProbeServices services = new ProbeServices(
                observations::add, ProbeSettings.DEFAULT, calls::add, calls::add, (known, isSource) -> role, () -> now);
        prober = kit.spawn(
                Prober.create(server, services), DispatcherSelector.fromConfig("akka.test.calling-thread-dispatcher"));
        runCalls();
    }

    private void runCalls() {
        while (!calls.isEmpty()) {
            calls.remove().run();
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

    private void offer(Instant startedAt) {
        Observation first = observations.getFirst();
        tell(new Prober.Offer(
                first.succeeded(first.instance().orElseThrow(), startedAt, now).observedBy("other")));
    }

    @Test
    void aStandbyProbesOnlyWhenResultsStop() {
        start(ProbeSharing.Role.STANDBY);
        for (int i = 0; i < 3; i++) {
            advance(POLL);
            offer(now);
        }
        assertThat(server.probes).hasValue(1);
        assertThat(observations.getLast().observer()).contains("other");
        advance(POLL.plusSeconds(1));
        assertThat(server.probes).hasValue(2);
        assertThat(observations.getLast().observer()).isEmpty();
    }

    @Test
    void anOlderResultIsDropped() {
        start(ProbeSharing.Role.STANDBY);
        advance(POLL);
        offer(Instant.EPOCH.minusMillis(1));
        assertThat(observations).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"source", "fenced", "emergency"})
    void anotherNodesResultNeverReplacesAFailureThatARecoveryMayNeed(String kind) {
        start(ProbeSharing.Role.STANDBY);
        server.fail(ProbeFailure.Kind.TIMEOUT);
        tell(
                switch (kind) {
                    case "source" -> new Prober.SetSource(true);
                    case "fenced" -> new Prober.SetAwaited(true);
                    default -> new Prober.ProbeNow(Optional.empty());
                });
        advance(Duration.ofMillis(100));
        advance(Duration.ofMillis(10));
        offer(now);
        assertThat(observations.getLast().failure()).isPresent();
        assertThat(observations).allMatch(observation -> observation.observer().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaIsShownAsDownOnlyIfNoOtherNodeReachesIt(boolean isReached) {
        start(ProbeSharing.Role.OWNER);
        server.fail(ProbeFailure.Kind.TIMEOUT);
        advance(POLL);
        if (isReached) {
            offer(now);
        }
        advance(Duration.ofSeconds(2));
        assertThat(observations).extracting(Observation::isLastCheckValid).containsExactly(true, isReached);
    }

    @Test
    void anotherNodesFailureIsCheckedAndNotAdopted() {
        start(ProbeSharing.Role.STANDBY);
        advance(POLL);
        tell(new Prober.Offer(observations
                .getFirst()
                .failed(new ProbeFailure(ProbeFailure.Kind.TIMEOUT, "", false), now, now)
                .observedBy("other")));
        assertThat(server.probes).hasValue(2);
        assertThat(observations).allMatch(Observation::isLastCheckValid);
    }

    @Test
    void laterRequestsDoNotDelayAVote() {
        start(ProbeSharing.Role.INDEPENDENT);
        TestProbe<Observation> voter = kit.createTestProbe();
        prober.tell(new Prober.ProbeNow(Optional.of(voter.getRef())));
        prober.tell(new Prober.ProbeNow(Optional.empty()));
        calls.remove().run();
        assertThat(voter.receiveMessage().isLastCheckValid()).isTrue();
    }
}
