package io.quorate.app.command;

import io.quorate.app.process.HeapLimiter;
import io.quorate.app.process.LargeFleetMarker;
import io.quorate.concurrent.PeriodicTask;
import io.quorate.statemachine.ReplicatedState;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets the heap and the JIT compiler of a node's process follow the node's fleet. */
final class JvmSizing {

    private static final ScheduledExecutorService TIMER = PeriodicTask.newDaemonScheduler("jvm-sizing");

    private static @Nullable Future<?> task;

    private JvmSizing() {}

    /** Replaces an earlier call, because a node can restart within its process. */
    static synchronized void follow(Supplier<ReplicatedState> state) {
        if (task != null) {
            task.cancel(false);
        }
        Optional<LargeFleetMarker> marker = Optional.ofNullable(System.getProperty("quorate.largeFleetMarker"))
                .map(file -> new LargeFleetMarker(Path.of(file)));
        task = TIMER.scheduleWithFixedDelay(() -> adjust(state.get(), marker), 1, 1, TimeUnit.SECONDS);
    }

    private static void adjust(ReplicatedState state, Optional<LargeFleetMarker> marker) {
        if (state.recoveries().running().isEmpty()) {
            HeapLimiter.collectIfDue();
        }
        marker.ifPresent(file -> file.update(state.fleet().known().size()));
    }
}
