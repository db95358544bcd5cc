package io.quorate.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs tasks in order on a shared FIFO executor, a few at a time, so that other work there never waits behind their backlog. */
public final class YieldingExecutor implements Executor {
    private static final int PER_TURN = 8;

    private final Executor shared;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pending = new AtomicInteger();

    public YieldingExecutor(Executor shared) {
        this.shared = shared;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (pending.getAndIncrement() == 0) {
            shared.execute(this::turn);
        }
    }

    private void turn() {
        int due = Math.min(PER_TURN, pending.get());
        int taken = 0;
        try {
            while (taken < due) {
                taken++;
                tasks.remove().run();
            }
        } finally {
            if (pending.addAndGet(-taken) > 0) {
                shared.execute(this::turn);
            }
        }
    }
}
