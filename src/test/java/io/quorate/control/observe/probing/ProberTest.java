package io.quorate.control.observe.probing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Props;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * One prober against a scripted server. The test advances the timers manually, and the prober runs on the test's
 * thread.
 */
class ProberTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final Executor SAME_THREAD = Runnable::run;
    private static final Props CALLING_THREAD_DISPATCHER =
            DispatcherSelector.fromConfig("akka.test.calling-thread-dispatcher");

    /**
     * The poll period spans only a few pings. This keeps the tests fast, because each advance of the manual clock takes
     * about 100 ms of real time.
     */
    private static final ProbeSettings SETTINGS = new ProbeSettings(
            Duration.ofMillis(600), Duration.ofMillis(100), Duration.ofMillis(400), Duration.ofMillis(1000), 300);

    private static ActorTestKit kit;
    private static ManualTime time;

    private final ScriptedGateway server = new ScriptedGateway(DB1);
    private final Deque<Observation> observations = new ConcurrentLinkedDeque<>();
    private ActorRef<Prober.Command> prober;

    @BeforeAll
    static void startActors() {
        kit = ActorTestKit.create(ManualTime.config().withFallback(ActorTestKit.applicationTestConfig()));
        time = ManualTime.get(kit.system());
    }

    @AfterAll
    static void stopActors() {
        kit.shutdownTestKit();
    }

    @BeforeEach
    void startProber() {
        Behavior<Prober.Command> behavior = ProberFixtures.create(
                server, observations::add, SETTINGS, SAME_THREAD, () -> Instant.parse("2026-03-01T10:00:00Z"));
        prober = kit.spawn(behavior, CALLING_THREAD_DISPATCHER);
        assertThat(observations.remove().isLastCheckValid()).isTrue();
    }

    @Test
    void probesOncePerPollPeriod() {
        assertThat(advanceToNextObservation()).isEqualTo(SETTINGS.pollPeriod());
        assertThat(advanceToNextObservation()).isEqualTo(SETTINGS.pollPeriod());
        assertThat(server.pingCount).hasValue(0);
    }

    @Test
    void aFailedPingIsReportedAtOnceAndRetriedEveryPingPeriod() {
        prober.tell(new Prober.SetHasReplicas(true));
        server.fail(ProbeFailure.Kind.REFUSED);
        assertThat(advanceToNextObservation()).isEqualTo(SETTINGS.minPingPeriod());
        Observation failedPing = observations.getLast();
        assertThat(failedPing.failure().orElseThrow().kind()).isEqualTo(ProbeFailure.Kind.REFUSED);
        assertThat(failedPing.instance())
                .as("the last successful probe's result is kept")
                .isPresent();
        assertThat(advanceToNextObservation()).isEqualTo(SETTINGS.minPingPeriod());
        assertThat(observations.getLast().failingSince()).isEqualTo(failedPing.failingSince());
    }

    @Test
    void aServerThatAnswersPingsAgainIsProbedBeforeItCountsAsHealthy() {
        prober.tell(new Prober.SetHasReplicas(true));
        server.fail(ProbeFailure.Kind.TIMEOUT);
        advanceToNextObservation();
        server.recover();
        int probesBefore = server.probeCount.get();
        advanceToNextObservation();
        assertThat(observations.getLast().isLastCheckValid()).isTrue();
        assertThat(observations.getLast().failingSince()).isEmpty();
        assertThat(server.probeCount).hasValue(probesBefore + 1);
    }

    @Test
    void successfulPingsAreNotReported() {
        prober.tell(new Prober.SetHasReplicas(true));
        assertThat(advanceToNextObservation())
                .as("only the periodic probe is reported")
                .isEqualTo(SETTINGS.pollPeriod());
        assertThat(server.pingCount).hasValueGreaterThanOrEqualTo(5);
    }

    @Test
    void aServerWatchedForItsReturnIsReportedBeforeTheNextPoll() {
        prober.tell(new Prober.SetWatchForReturn(true));
        server.fail(ProbeFailure.Kind.REFUSED);
        assertThat(advanceToNextObservation()).isEqualTo(SETTINGS.minPingPeriod());
        assertThat(advanceToNextObservation())
                .as("further failures are reported once per poll period")
                .isEqualTo(SETTINGS.pollPeriod());
        assertThat(server.pingCount).as("pings continue between the reports").hasValueGreaterThan(1);
        server.recover();
        assertThat(advanceToNextObservation()).isLessThan(SETTINGS.pollPeriod().dividedBy(2));
        assertThat(observations.getLast().isLastCheckValid()).isTrue();
    }

    @Test
    void anOverdueProbeIsReportedBeforeItEnds() {
        server.replyWait = Optional.of(SETTINGS.probeTimeout());
        Deque<Observation> newProberObservations = new ConcurrentLinkedDeque<>();
        kit.spawn(
                ProberFixtures.create(
                        server,
                        newProberObservations::add,
                        SETTINGS,
                        callThatNeverRuns -> {},
                        () -> Instant.parse("2026-03-01T10:00:00Z")),
                CALLING_THREAD_DISPATCHER);
        time.timePasses(SETTINGS.probeTimeout().minusMillis(1));
        assertThat(newProberObservations).isEmpty();
        time.timePasses(Duration.ofMillis(1));
        assertThat(newProberObservations).singleElement().satisfies(observation -> {
            assertThat(observation.lastAttempted()).isPresent();
            assertThat(observation.lastChecked()).isEmpty();
        });
    }

    /** Models a server that hangs just after its promotion. */
    @Test
    void aHungProbeIsAbortedOnceTheServerBecomesASource() {
        server.replyWait = Optional.of(SETTINGS.probeTimeout());
        AtomicInteger callCount = new AtomicInteger();
        Executor executorWhoseFirstCallHangs = call -> {
            if (callCount.incrementAndGet() > 1) {
                call.run();
            }
        };
        ActorRef<Prober.Command> promotedServerProber = kit.spawn(
                ProberFixtures.create(
                        server,
                        observations::add,
                        SETTINGS,
                        executorWhoseFirstCallHangs,
                        () -> Instant.parse("2026-03-01T10:00:00Z")),
                CALLING_THREAD_DISPATCHER);
        time.timePasses(SETTINGS.probeTimeout().multipliedBy(2));
        assertThat(server.closeCount).hasValue(0);
        promotedServerProber.tell(new Prober.SetHasReplicas(true));
        time.timePasses(SETTINGS.probeTimeout());
        assertThat(server.closeCount).hasValue(1);
    }

    @Test
    void probeNowRepliesWithTheObservation() {
        TestProbe<Observation> replyProbe = kit.createTestProbe();
        prober.tell(new Prober.ProbeNow(Optional.of(replyProbe.getRef())));
        assertThat(replyProbe.receiveMessage().isLastCheckValid()).isTrue();
    }

    @Test
    void stoppingClosesTheConnection() {
        prober.tell(Prober.Stop.INSTANCE);
        kit.createTestProbe().expectTerminated(prober);
        assertThat(server.closeCount).hasValue(1);
    }

    /** Advances time until the prober reports another observation, and returns the elapsed time. */
    private Duration advanceToNextObservation() {
        int observationCountBefore = observations.size();
        Duration elapsed = Duration.ZERO;
        while (observations.size() == observationCountBefore) {
            assertThat(elapsed).as("time without a new observation").isLessThan(Duration.ofMinutes(1));
            time.timePasses(SETTINGS.minPingPeriod());
            elapsed = elapsed.plus(SETTINGS.minPingPeriod());
        }
        return elapsed;
    }
}
