package io.quorate.health.metrics;

import io.quorate.model.Observation;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Queues measurements until they are recorded in the registry. Adding a sample takes no lock and loads no Micrometer
 * class. The queue is drained by each export, and in the background whenever a batch is full. Thread-safe.
 */
public final class Samples {

    static final int BATCH_SIZE = 1024;

    /** The maximum length of the queue. If the draining thread falls behind, further samples are dropped. */
    static final int CAPACITY = 64 * BATCH_SIZE;

    /** @param labels the values for the labels of the meter */
    record Sample(EventMeter meter, long nanos, List<String> labels) {}

    private final Queue<Sample> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();
    private volatile Runnable batchFullListener = () -> {};

    /** Records a completed probe or a failed ping. */
    public void recordProbe(Observation observation) {
        if (observation.lastAttempted().isEmpty() || observation.lastChecked().isEmpty()) {
            return;
        }
        Duration duration = Duration.between(
                observation.lastAttempted().get(), observation.lastChecked().get());
        // The duration is negative if the probe is still running and was only reported as overdue. No sample is
        // recorded then.
        if (!duration.isNegative()) {
            add(
                    EventMeter.PROBE,
                    duration.toNanos(),
                    observation.failure().map(failure -> label(failure.kind())).orElse("success"));
        }
    }

    public void recordPhase(String phase, Duration duration) {
        add(EventMeter.PHASE, duration.toNanos(), phase.toLowerCase(Locale.ROOT));
    }

    public void recordHook(String hookPoint, boolean isSuccess, Duration duration) {
        add(EventMeter.HOOK, duration.toNanos(), hookPoint, resultLabel(isSuccess));
    }

    void add(EventMeter meter, long nanos, String... labels) {
        if (size.get() < CAPACITY) {
            int queueSize = size.incrementAndGet();
            queue.add(new Sample(meter, nanos, List.of(labels)));
            if (queueSize % BATCH_SIZE == 0) {
                batchFullListener.run();
            }
        }
    }

    void setBatchFullListener(Runnable listener) {
        batchFullListener = listener;
    }

    void drain(Consumer<Sample> target) {
        for (Sample sample = queue.poll(); sample != null; sample = queue.poll()) {
            size.decrementAndGet();
            target.accept(sample);
        }
    }

    static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    static String resultLabel(boolean isSuccess) {
        return isSuccess ? "success" : "failure";
    }
}
