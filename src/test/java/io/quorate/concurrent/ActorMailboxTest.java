package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ActorMailboxTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    private final ManualTime time = ManualTime.get(kit.system());
    private final Mailbox mailbox = ActorMailbox.start(kit::spawn);
    private final List<String> executed = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private static void drain(Mailbox mailbox) {
        CompletableFuture.runAsync(() -> {}, mailbox).join();
    }

    private void advanceOneSecond() {
        drain(mailbox);
        time.timePasses(SECOND);
        drain(mailbox);
    }

    @Test
    void aFailedTaskStopsNeitherLaterTasksNorTimers() {
        mailbox.repeat(SECOND, () -> executed.add("timer"));
        mailbox.execute(() -> {
            throw new IllegalStateException("injected failure");
        });
        mailbox.execute(() -> executed.add("task"));

        advanceOneSecond();

        assertThat(executed).containsExactly("task", "timer");
    }

    @Test
    void aTimerReplacesOnlyTheTimerWithTheSameKey() {
        mailbox.execute(() -> {
            mailbox.schedule("a", SECOND, () -> executed.add("replaced"));
            mailbox.schedule("b", SECOND, () -> executed.add("b"));
            mailbox.schedule("a", SECOND, () -> executed.add("a"));
        });

        advanceOneSecond();

        assertThat(executed).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aStoppedChildDropsLaterTasksAndItsNameCanBeReused() {
        List<Mailbox> children = CompletableFuture.supplyAsync(
                        () -> {
                            Mailbox first = mailbox.child("[::1]:3306");
                            first.stop();
                            return List.of(first, mailbox.child("[::1]:3306"));
                        },
                        mailbox)
                .join();

        children.get(0).execute(() -> executed.add("stopped"));
        children.get(1).execute(() -> executed.add("second"));
        drain(children.get(1));

        assertThat(executed).containsExactly("second");
    }
}
