package io.quorate.health.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.quorate.model.RecoveryKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Records samples in the registry. Not thread-safe. */
final class EventMeters {

    private static final Duration[] BUCKETS = IntStream.of(
                    1, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 120_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private record Series(EventMeter meter, List<String> labels) {}

    private final MeterRegistry registry;
    private final Supplier<Duration> pollPeriod;
    private final Map<Series, Meter> meters = new HashMap<>();

    EventMeters(MeterRegistry registry, Supplier<Duration> pollPeriod) {
        this.registry = registry;
        this.pollPeriod = pollPeriod;
        // Register these series with the value 0, because Prometheus sees no increase in a series that first appears
        // with the value 1.
        meter(EventMeter.SLOW_PROBE, List.of());
        meter(EventMeter.LEADER_CHANGE, List.of());
        for (RecoveryKind kind : RecoveryKind.values()) {
            meter(EventMeter.RECOVERY_START, List.of(Samples.label(kind)));
            meter(EventMeter.RECOVERY, List.of(Samples.label(kind), Samples.resultLabel(/* isSuccess= */ true)));
            meter(EventMeter.RECOVERY, List.of(Samples.label(kind), Samples.resultLabel(/* isSuccess= */ false)));
        }
    }

    void record(Samples.Sample sample) {
        Meter meter = meter(sample.meter(), sample.labels());
        if (meter instanceof Timer timer) {
            timer.record(Math.max(0, sample.nanos()), TimeUnit.NANOSECONDS);
        } else {
            ((Counter) meter).increment();
        }
        if (sample.meter() == EventMeter.PROBE
                && sample.nanos() > pollPeriod.get().toNanos()) {
            record(new Samples.Sample(EventMeter.SLOW_PROBE, 0, List.of()));
        }
    }

    long count(EventMeter kind, String... labels) {
        Meter meter = meters.get(new Series(kind, List.of(labels)));
        if (meter instanceof Timer timer) {
            return timer.count();
        }
        return meter instanceof Counter counter ? (long) counter.count() : 0;
    }

    private Meter meter(EventMeter kind, List<String> labels) {
        return meters.computeIfAbsent(new Series(kind, labels), this::register);
    }

    private Meter register(Series series) {
        EventMeter kind = series.meter();
        Tags tags = Tags.empty();
        for (int i = 0; i < series.labels().size(); i++) {
            tags = tags.and(kind.labelName(i), series.labels().get(i));
        }
        return kind.isHistogram()
                ? Timer.builder(kind.meterName())
                        .description(kind.help())
                        .tags(tags)
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry)
                : Counter.builder(kind.meterName())
                        .description(kind.help())
                        .tags(tags)
                        .register(registry);
    }
}
