package io.quorate.control.observe.readmodel;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The last hour of each replica's lag, in steps of 30 seconds. Each replica takes about 600 bytes. The history is not
 * replicated, and is lost when the node stops. Thread-safe.
 */
public final class LagHistory {

    public static final int STEP_SECONDS = 30;

    static final int STEPS = 120;

    private static final int UNKNOWN = -1;

    /** @param channel empty unless the server replicates from several clusters, each with its own lag */
    private record SeriesKey(InstanceKey server, String channel) {
        static SeriesKey of(Member member) {
            Optional<String> channel = member.observation()
                    .multiSource()
                    .flatMap(multiSource -> member.instance())
                    .flatMap(Instance::channel)
                    .map(ReplicationChannel::name);
            return new SeriesKey(member.key(), channel.orElse(""));
        }
    }

    private final Map<SeriesKey, Series> seriesByKey = new HashMap<>();

    /** The start of the oldest step that {@link #lagSeconds} returns at this time. */
    public static Instant startAt(Instant now) {
        return Instant.ofEpochSecond((stepOf(now) - STEPS + 1) * STEP_SECONDS);
    }

    private static long stepOf(Instant at) {
        return Math.floorDiv(at.getEpochSecond(), STEP_SECONDS);
    }

    /** The highest lag of each step, oldest first. The last step is the current one. */
    public synchronized List<Optional<Long>> lagSeconds(Member member, Instant now) {
        Series series = seriesByKey.get(SeriesKey.of(member));
        long currentStep = stepOf(now);
        List<Optional<Long>> values = new ArrayList<>(STEPS);
        for (long step = currentStep - STEPS + 1; step <= currentStep; step++) {
            values.add(series == null ? Optional.empty() : series.get(step));
        }
        return values;
    }

    /**
     * Records each replica's lag at the time of its last successful probe. An unreachable replica therefore leaves a
     * gap, and recording the same probe again changes nothing.
     */
    synchronized void record(Topology topology) {
        for (Member member : topology.members()) {
            Optional<Instant> probedAt = member.observation().lastSeen();
            Optional<Long> lag = member.lag().seconds();
            if (member.isReplica() && probedAt.isPresent() && lag.isPresent()) {
                seriesByKey
                        .computeIfAbsent(SeriesKey.of(member), key -> new Series())
                        .add(stepOf(probedAt.get()), (int) Math.min(lag.get(), Integer.MAX_VALUE));
            }
        }
    }

    /** Drops the history of all other servers. */
    synchronized void retain(Predicate<InstanceKey> isMonitored) {
        seriesByKey.keySet().removeIf(key -> !isMonitored.test(key.server()));
    }

    /** A ring buffer that holds the {@link #STEPS} steps up to {@code newestStep}. */
    private static final class Series {
        private final int[] lagSeconds = new int[STEPS];
        private long newestStep;

        Series() {
            Arrays.fill(lagSeconds, UNKNOWN);
        }

        void add(long step, int lag) {
            for (long newStep = Math.max(newestStep, step - STEPS) + 1; newStep <= step; newStep++) {
                lagSeconds[indexOf(newStep)] = UNKNOWN;
            }
            newestStep = Math.max(newestStep, step);
            if (holds(step)) {
                lagSeconds[indexOf(step)] = Math.max(lagSeconds[indexOf(step)], lag);
            }
        }

        Optional<Long> get(long step) {
            int lag = holds(step) ? lagSeconds[indexOf(step)] : UNKNOWN;
            return lag == UNKNOWN ? Optional.empty() : Optional.of((long) lag);
        }

        private boolean holds(long step) {
            return step <= newestStep && step > newestStep - STEPS;
        }

        private static int indexOf(long step) {
            return Math.floorMod(step, STEPS);
        }
    }
}
