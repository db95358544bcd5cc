package io.quorate.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {

    @Test
    void keepsRunningAfterAFailure() throws InterruptedException {
        ActorTestKit kit = ActorTestKit.create();
        try {
            CountDownLatch remainingRuns = new CountDownLatch(3);
            PeriodicTask.schedule(Duration.ofMillis(10), kit.system(), "failing task", () -> {
                remainingRuns.countDown();
                throw new IllegalStateException("injected failure");
            });
            assertThat(remainingRuns.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            kit.shutdownTestKit();
        }
    }
}
