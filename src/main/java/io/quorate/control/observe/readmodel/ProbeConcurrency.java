package io.quorate.control.observe.readmodel;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Computes how many probes were running in each second of a recent period. */
public final class ProbeConcurrency {

    /**
     * One second.
     *
     * @param activeProbes the number of probes running at its start
     */
    public record ConcurrencySample(Instant startTime, int activeProbes) {}

    private ProbeConcurrency() {}

    /**
     * Returns one entry per second, oldest first.
     *
     * @param samples all probes that ended in the period
     * @param secondCount the number of seconds, ending now
     */
    public static List<ConcurrencySample> of(List<ProbeSample> samples, int secondCount, Instant now) {
        Instant firstSecond = now.truncatedTo(ChronoUnit.SECONDS).minusSeconds(secondCount - 1L);
        int[] activeProbes = new int[secondCount];
        for (ProbeSample sample : samples) {
            long from = ceilingSecondIndex(firstSecond, sample.endedAt().minus(sample.totalTime()));
            long to = Math.floorDiv(ChronoUnit.NANOS.between(firstSecond, sample.endedAt()), 1_000_000_000L);
            for (long second = Math.max(0, from); second <= Math.min(secondCount - 1L, to); second++) {
                activeProbes[(int) second]++;
            }
        }
        List<ConcurrencySample> seconds = new ArrayList<>();
        for (int i = 0; i < secondCount; i++) {
            seconds.add(new ConcurrencySample(firstSecond.plusSeconds(i), activeProbes[i]));
        }
        return seconds;
    }

    /** The index of the first whole second at or after the given time. */
    private static long ceilingSecondIndex(Instant firstSecond, Instant time) {
        return -Math.floorDiv(-ChronoUnit.NANOS.between(firstSecond, time), 1_000_000_000L);
    }
}
