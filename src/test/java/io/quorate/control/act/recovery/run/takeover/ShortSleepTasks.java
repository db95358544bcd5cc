package io.quorate.control.act.recovery.run.takeover;

import io.quorate.base.concurrent.Tasks;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/** Shortens each sleep, such as a takeover's wait to regain the leader lease. Timeouts are unchanged. */
record ShortSleepTasks(Tasks delegate) implements Tasks {

    private static final Duration MAX_SLEEP = Duration.ofMillis(300);

    @Override
    public void sleep(Duration length) {
        delegate.sleep(length.compareTo(MAX_SLEEP) < 0 ? length : MAX_SLEEP);
    }

    @Override
    public Instant instant() {
        return delegate.instant();
    }

    @Override
    public long nanoTime() {
        return delegate.nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return delegate.random();
    }

    @Override
    public void execute(Runnable task) {
        delegate.execute(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        delegate.schedule(delay, task);
    }

    @Override
    public boolean waitFor(CompletionStage<?> stage, Duration limit) {
        return delegate.waitFor(stage, limit);
    }
}
