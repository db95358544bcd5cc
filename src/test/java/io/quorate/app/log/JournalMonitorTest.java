package io.quorate.app.log;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class JournalMonitorTest {

    private static ActorTestKit kit;

    @BeforeAll
    static void start() {
        kit = ActorTestKit.create();
    }

    @AfterAll
    static void stop() {
        kit.shutdownTestKit();
    }

    /** The returned probe receives one line for each listener call. */
    private TestProbe<String> spawnMonitor(Supplier<CompletionStage<Void>> check) {
        return spawnMonitor(CompletableFuture.completedFuture(null), check, Duration.ofSeconds(1));
    }

    private TestProbe<String> spawnMonitor(
            CompletionStage<?> logLoaded, Supplier<CompletionStage<Void>> check, Duration outageLimit) {
        TestProbe<String> notifications = kit.createTestProbe();
        JournalMonitor.Listener listener = new JournalMonitor.Listener() {
            @Override
            public void reportProblem(Optional<String> problem) {
                problem.ifPresent(text -> notifications.getRef().tell("problem: " + text));
            }

            @Override
            public void transferLeadership() {
                notifications.getRef().tell("transfer leadership");
            }

            @Override
            public void stopNode(String reason) {
                notifications.getRef().tell("stop node: " + reason);
            }
        };
        kit.spawn(JournalMonitor.startAfter(logLoaded, JournalMonitor.create(check, outageLimit, listener)));
        return notifications;
    }

    @Test
    void aFailingDatabaseCausesALeadershipTransferAndThenStopsTheNode() {
        TestProbe<String> notifications = spawnMonitor(() ->
                CompletableFuture.failedFuture(new IllegalStateException("The server at db:3306 is unreachable.")));
        notifications.fishForMessage(
                Duration.ofSeconds(60), line -> line.equals("transfer leadership") ? stopFishing() : keepFishing());
        notifications.fishForMessage(
                Duration.ofSeconds(60),
                line -> line.startsWith("stop node: ")
                                && line.contains("1 s (RaftBackendGoneSeconds): The server at db:3306 is unreachable.")
                        ? stopFishing()
                        : keepFishing());
    }

    @Test
    void aHungDatabaseIsCheckedOnceAndStopsTheNode() {
        AtomicInteger checks = new AtomicInteger();
        TestProbe<String> notifications = spawnMonitor(() -> {
            checks.incrementAndGet();
            return new CompletableFuture<>();
        });
        notifications.fishForMessage(
                Duration.ofSeconds(60),
                line -> line.startsWith("stop node: ") && line.contains("the database does not respond")
                        ? stopFishing()
                        : keepFishing());
        assertThat(checks).hasValue(1);
    }

    /** Loading may be slow if the log is large or the machine is busy. */
    @Test
    void monitoringStartsOnlyAfterTheLogIsLoaded() {
        CompletableFuture<String> logLoaded = new CompletableFuture<>();
        TestProbe<String> notifications = spawnMonitor(logLoaded, CompletableFuture::new, Duration.ofSeconds(1));
        notifications.expectNoMessage(Duration.ofSeconds(2));
        logLoaded.complete("loaded");
        notifications.fishForMessage(
                Duration.ofSeconds(60), line -> line.startsWith("stop node: ") ? stopFishing() : keepFishing());
    }

    /**
     * With a limit of six seconds, a hung check would cause a leadership transfer after one second. The limit is this
     * high because even a healthy check may take half a second on a busy machine.
     */
    @Test
    void aHealthyDatabaseCausesNoNotification() {
        CompletableFuture<String> logLoaded = CompletableFuture.completedFuture("loaded");
        spawnMonitor(logLoaded, () -> CompletableFuture.completedFuture(null), Duration.ofSeconds(6))
                .expectNoMessage(Duration.ofSeconds(2));
    }

    private static akka.actor.testkit.typed.FishingOutcome stopFishing() {
        return akka.actor.testkit.typed.javadsl.FishingOutcomes.complete();
    }

    private static akka.actor.testkit.typed.FishingOutcome keepFishing() {
        return akka.actor.testkit.typed.javadsl.FishingOutcomes.continueAndIgnore();
    }
}
