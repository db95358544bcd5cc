package io.quorate.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ThreadTasksTest {

    private final Tasks tasks = new ThreadTasks(Runnable::run, InstantSource.system());

    @Test
    void aScheduledTaskRunsUnlessItsEventHasCompleted() {
        List<String> ran = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> lastTask = new CompletableFuture<>();
        CompletableFuture<Boolean> event = new CompletableFuture<>();
        CompletableFuture<Boolean> isTimerFree = new CompletableFuture<>();
        // Holds the timer's thread, so that the event completes first however slow this thread is.
        tasks.scheduleUnless(new CompletableFuture<>(), Duration.ZERO, isTimerFree::join);

        tasks.scheduleUnless(event, Duration.ofMillis(1), () -> ran.add("dropped"));
        tasks.scheduleUnless(new CompletableFuture<>(), Duration.ofMillis(1), () -> ran.add("kept"));
        tasks.scheduleUnless(new CompletableFuture<>(), Duration.ofMillis(2), () -> lastTask.complete(true));
        event.complete(true);
        isTimerFree.complete(true);

        assertThat(tasks.await(lastTask)).isTrue();
        assertThat(ran).containsExactly("kept");
    }
}
