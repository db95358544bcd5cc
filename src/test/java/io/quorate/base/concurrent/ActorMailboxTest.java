package io.quorate.base.concurrent;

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

    private static final Duration ONE_SECOND = Duration.ofSeconds(1);

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    private final ManualTime time = ManualTime.get(kit.system());
    private final Mailbox mailbox = ActorMailbox.start(kit::spawn);
    private final List<String> executedTasks = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private static void drain(Mailbox mailbox) {
        CompletableFuture.runAsync(() -> {}, mailbox).join();
    }

    private void advanceOneSecond() {
        drain(mailbox);
        time.timePasses(ONE_SECOND);
        drain(mailbox);
    }

    @Test
    void aFailedTaskStopsNeitherLaterTasksNorTimers() {
        mailbox.repeat(ONE_SECOND, () -> executedTasks.add("timer"));
        mailbox.execute(() -> {
            throw new IllegalStateException("injected failure");
        });
        mailbox.execute(() -> executedTasks.add("task"));

        advanceOneSecond();

        assertThat(executedTasks).containsExactly("task", "timer");
    }

    @Test
    void aTimerReplacesOnlyTheTimerWithTheSameKey() {
        mailbox.execute(() -> {
            mailbox.schedule("a", ONE_SECOND, () -> executedTasks.add("replaced"));
            mailbox.schedule("b", ONE_SECOND, () -> executedTasks.add("b"));
            mailbox.schedule("a", ONE_SECOND, () -> executedTasks.add("a"));
        });

        advanceOneSecond();

        assertThat(executedTasks).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aStoppedChildDropsLaterTasksAndItsNameCanBeReused() {
        List<Mailbox> children = CompletableFuture.supplyAsync(
                        () -> {
                            Mailbox firstChild = mailbox.child("[::1]:3306");
                            firstChild.stop();
                            return List.of(firstChild, mailbox.child("[::1]:3306"));
                        },
                        mailbox)
                .join();

        children.get(0).execute(() -> executedTasks.add("stopped"));
        children.get(1).execute(() -> executedTasks.add("second"));
        drain(children.get(1));

        assertThat(executedTasks).containsExactly("second");
    }

    @Test
    void aReplacedTimerDoesNotRunEvenIfItHasExpired() {
        mailbox.execute(() -> {
            mailbox.schedule("a", ONE_SECOND, () -> executedTasks.add("replaced"));
            time.timePasses(ONE_SECOND);
            mailbox.schedule("a", ONE_SECOND, () -> executedTasks.add("a"));
        });
        advanceOneSecond();

        assertThat(executedTasks).containsExactly("a");
    }

    @Test
    void aRepeatedTaskRunsAgainAfterItHasFailed() {
        mailbox.repeat(ONE_SECOND, () -> {
            executedTasks.add("timer");
            throw new IllegalStateException("injected failure");
        });
        advanceOneSecond();
        advanceOneSecond();

        assertThat(executedTasks).hasSize(2);
    }
}
