package io.quorate.sim;

import io.quorate.base.concurrent.Mailbox;
import io.quorate.base.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The mailboxes and timers of one process. They run on the event loop, and an exception ends the simulation. */
record SimScheduler(EventLoop loop, SimTasks tasks) implements Scheduler {

    private static final long MAX_DELAY_NANOS = 300_000;

    /** Akka's timers fire at the next tick. */
    private static final long TICK_NANOS = 10_000_000;

    @Override
    public Mailbox newMailbox(String name) {
        return new SimMailbox(name);
    }

    @Override
    public void repeat(Duration interval, String failureMessage, Runnable task) {
        tasks.every(interval, task);
    }

    @Override
    public void executeDeferred(Runnable task) {
        tasks.after(Duration.ofNanos(MAX_DELAY_NANOS), task);
    }

    private final class SimMailbox implements Mailbox {
        private final int randomStreamKey;
        private final Deque<Runnable> queue = new ArrayDeque<>();
        private final Map<Object, Object> timers = new HashMap<>();
        private final List<Mailbox> children = new ArrayList<>();
        private boolean isDraining;
        private boolean isStopped;

        SimMailbox(String name) {
            this.randomStreamKey = (tasks + name).hashCode();
        }

        @Override
        public void execute(Runnable task) {
            queue.add(task);
            if (!isDraining) {
                isDraining = true;
                tasks.after(Duration.ofNanos(loop.randomLong(randomStreamKey, 0, MAX_DELAY_NANOS)), this::drain);
            }
        }

        private void drain() {
            while (!queue.isEmpty() && !isStopped && !tasks.isCrashed()) {
                queue.remove().run();
            }
            isDraining = isStopped;
        }

        @Override
        public void schedule(Object key, Duration delay, Runnable task) {
            Object token = new Object();
            timers.put(key, token);
            tasks.after(
                    delay.plusNanos(TICK_NANOS - (loop.now() + delay.toNanos()) % TICK_NANOS),
                    () -> execute(() -> {
                        if (timers.remove(key, token)) {
                            task.run();
                        }
                    }));
        }

        @Override
        public void repeat(Duration interval, Runnable task) {
            tasks.after(
                    interval,
                    () -> execute(() -> {
                        repeat(interval, task);
                        task.run();
                    }));
        }

        @Override
        public Mailbox child(String childName) {
            Mailbox child = new SimMailbox(childName);
            children.add(child);
            return child;
        }

        @Override
        public void stop() {
            isStopped = true;
            children.forEach(Mailbox::stop);
        }
    }
}
