package io.quorate.control.diagnose.supervision;

import io.quorate.base.concurrent.Mailbox;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;

/** Runs tasks and timers only when the test says so. */
final class ManualMailbox implements Mailbox {

    private final InstantSource clock;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Map<Object, Runnable> shortTimers = new LinkedHashMap<>();
    private final Map<Object, Map.Entry<Instant, Runnable>> longTimers = new LinkedHashMap<>();

    ManualMailbox(InstantSource clock) {
        this.clock = clock;
    }

    void fireDueTimers() {
        longTimers.values().removeIf(timer -> !timer.getKey().isAfter(clock.instant()) && tasks.add(timer.getValue()));
        runTasks();
    }

    /** Fires the timers of up to 100 ms, whether or not they are due. */
    void fireShortTimers() {
        tasks.addAll(shortTimers.values());
        shortTimers.clear();
        runTasks();
    }

    void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void schedule(Object key, Duration delay, Runnable task) {
        if (delay.toMillis() <= 100) {
            shortTimers.put(key, task);
        } else {
            longTimers.put(key, Map.entry(clock.instant().plus(delay), task));
        }
    }

    @Override
    public void repeat(Duration interval, Runnable task) {}

    @Override
    public Mailbox child(String name) {
        return this;
    }

    @Override
    public void stop() {}
}
