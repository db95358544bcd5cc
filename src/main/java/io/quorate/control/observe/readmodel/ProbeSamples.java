package io.quorate.control.observe.readmodel;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The timings of recent probes, oldest first; bounded by age and by number. Thread-safe. */
public final class ProbeSamples {

    private static final int MAX_SAMPLES = 100_000;

    private static final class Slot {
        long endedSecond;
        int endedNano;
        long totalNanos;
        long serverNanos;
        long storageNanos;
        InstanceKey key;
        Optional<String> error = Optional.empty();

        Slot(InstanceKey key) {
            this.key = key;
        }

        void set(ProbeSample sample) {
            Instant endedAt = sample.endedAt();
            endedSecond = endedAt.getEpochSecond();
            endedNano = endedAt.getNano();
            totalNanos = sample.totalTime().toNanos();
            serverNanos = sample.serverTime().toNanos();
            storageNanos = sample.storageTime().toNanos();
            key = sample.key();
            error = sample.error();
        }

        Instant endedAt() {
            return Instant.ofEpochSecond(endedSecond, endedNano);
        }

        ProbeSample toSample() {
            return new ProbeSample(
                    endedAt(),
                    key,
                    Duration.ofNanos(totalNanos),
                    Duration.ofNanos(serverNanos),
                    Duration.ofNanos(storageNanos),
                    error);
        }
    }

    private final Duration retention;

    private final Deque<Slot> samples = new ArrayDeque<>();

    /** Slots are reused, because samples live long enough to fill the garbage collector's old generation. */
    private final Deque<Slot> freeSlots = new ArrayDeque<>();

    private long attempts;
    private long failures;

    /**
     * Starts with no samples.
     *
     * @param retention how long a sample is kept ({@code DiscoveryCollectionRetentionSeconds})
     */
    public ProbeSamples(Duration retention) {
        this.retention = retention;
    }

    public synchronized void add(ProbeSample sample) {
        attempts++;
        failures += sample.error().isPresent() ? 1 : 0;
        Slot slot = freeSlots.isEmpty() ? new Slot(sample.key()) : freeSlots.pop();
        slot.set(sample);
        samples.addLast(slot);
        Instant cutoff = sample.endedAt().minus(retention);
        while (!samples.isEmpty()
                && (samples.size() > MAX_SAMPLES
                        || samples.peekFirst().endedAt().isBefore(cutoff))) {
            freeSlots.push(samples.removeFirst());
        }
    }

    /** The number of probes since the node started. */
    public synchronized long attempts() {
        return attempts;
    }

    /** The number of failed probes since the node started. */
    public synchronized long failures() {
        return failures;
    }

    /** The probes that ended at or after the given time. */
    public synchronized List<ProbeSample> since(Instant from) {
        List<ProbeSample> recentSamples = new ArrayList<>();
        for (Slot sample : samples) {
            if (!sample.endedAt().isBefore(from)) {
                recentSamples.add(sample.toSample());
            }
        }
        return recentSamples;
    }
}
