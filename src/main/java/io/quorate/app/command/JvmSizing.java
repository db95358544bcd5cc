package io.quorate.app.command;

import io.quorate.app.process.HeapLimiter;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the {@link HeapLimiter} of a node's process, at times when no failover needs the node. */
final class JvmSizing {

    private static final ScheduledExecutorService TIMER = PeriodicTask.newDaemonScheduler("jvm-sizing");

    /** Covers the detection of a hung primary at the default settings, also on an overloaded node. */
    private static final Duration DETECTION_PERIOD = Duration.ofSeconds(30);

    private static final HeapLimiter HEAP_LIMITER = new HeapLimiter();

    private static @Nullable Future<?> task;

    private static volatile boolean avoidsPauses;

    private JvmSizing() {}

    /** Spends memory to avoid full collections, which can cost a Raft leader its role. Call before the node starts. */
    static void avoidPauses() {
        avoidsPauses = true;
        HeapLimiter.growYoungGeneration();
    }

    /** Replaces an earlier call, because a node can restart within its process. */
    static synchronized void follow(ReadModel readModel) {
        if (task != null) {
            task.cancel(false);
        }
        task = TIMER.scheduleWithFixedDelay(() -> collectIfDue(readModel), 1, 1, TimeUnit.SECONDS);
    }

    private static void collectIfDue(ReadModel readModel) {
        int servers = readModel.state().fleet().known().size();
        HEAP_LIMITER.collectIfDue(
                avoidsPauses ? HeapLimiter.estimateLiveBytes(servers) : 0,
                () -> readModel.state().recoveries().running().isEmpty()
                        && readModel.view().clusters().stream()
                                .noneMatch(cluster -> mayFailOverSoon(cluster.topology())));
    }

    /** Whether a source has just begun to fail. A source that stays down must not postpone collections for ever. */
    static boolean mayFailOverSoon(Topology topology) {
        return topology.members().stream()
                .anyMatch(member -> hasJustFailed(member.observation())
                        && !topology.replicasOf(member.key()).isEmpty());
    }

    private static boolean hasJustFailed(Observation observation) {
        return observation
                .failingSince()
                .filter(since -> observation.lastChecked().orElse(since).isBefore(since.plus(DETECTION_PERIOD)))
                .isPresent();
    }
}
