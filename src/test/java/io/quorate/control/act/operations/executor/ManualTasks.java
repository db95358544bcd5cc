package io.quorate.control.act.operations.executor;

import io.quorate.base.concurrent.Tasks;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * Runs tasks on real threads, but with a simulated clock. Only {@link #sleep} advances the clock: it runs the timers
 * that become due and returns without waiting.
 */
public final class ManualTasks implements Tasks {

    private record Timer(long dueNanos, Runnable task) {}

    private final Tasks threadTasks = new ThreadTasks(ManualTasks::startThread, this);
    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos));
    private final Runnable onSleep;
    private long nowNanos;

    public ManualTasks() {
        this(() -> {});
    }

    public ManualTasks(Runnable onSleep) {
        this.onSleep = onSleep;
    }

    private static void startThread(Runnable task) {
        Thread thread = new Thread(task, "manual-tasks");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public Instant instant() {
        return Topologies.NOW.plusNanos(nanoTime());
    }

    @Override
    public synchronized long nanoTime() {
        return nowNanos;
    }

    @Override
    public RandomGenerator random() {
        return threadTasks.random();
    }

    @Override
    public void sleep(Duration duration) {
        long endNanos = nanoTime() + duration.toNanos();
        for (Optional<Timer> dueTimer = advanceToNextTimer(endNanos);
                dueTimer.isPresent();
                dueTimer = advanceToNextTimer(endNanos)) {
            dueTimer.get().task().run();
        }
        onSleep.run();
    }

    /**
     * Advances the clock to the next timer and returns that timer. If no timer is due by the given time, advances to
     * that time.
     */
    private synchronized Optional<Timer> advanceToNextTimer(long endNanos) {
        Optional<Timer> dueTimer = Optional.ofNullable(timers.peek()).filter(timer -> timer.dueNanos() <= endNanos);
        dueTimer.ifPresent(timer -> timers.remove());
        nowNanos = Math.max(nowNanos, dueTimer.map(Timer::dueNanos).orElse(endNanos));
        return dueTimer;
    }

    @Override
    public void execute(Runnable task) {
        threadTasks.execute(task);
    }

    @Override
    public synchronized void schedule(Duration delay, Runnable task) {
        timers.add(new Timer(nowNanos + delay.toNanos(), task));
    }

    /** Waits in real time. */
    @Override
    public boolean waitFor(CompletionStage<?> stage, Duration timeout) {
        return threadTasks.waitFor(stage, timeout);
    }
}
