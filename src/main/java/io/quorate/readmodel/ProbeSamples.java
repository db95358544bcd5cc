package io.quorate.readmodel;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The timings of recent probes, oldest first; bounded by age and by number. Thread-safe. */
public final class ProbeSamples {

    private static final int MAX_SAMPLES = 100_000;

    private final Duration retention;
    private final Deque<ProbeSample> samples = new ArrayDeque<>();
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
        samples.addLast(sample);
        Instant cutoff = sample.endedAt().minus(retention);
        while (!samples.isEmpty()
                && (samples.size() > MAX_SAMPLES
                        || samples.peekFirst().endedAt().isBefore(cutoff))) {
            samples.removeFirst();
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
        for (ProbeSample sample : samples) {
            if (!sample.endedAt().isBefore(from)) {
                recentSamples.add(sample);
            }
        }
        return recentSamples;
    }
}
