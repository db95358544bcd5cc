package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.control.observe.readmodel.ProbeSample;
import io.quorate.service.api.Json;
import io.quorate.service.api.Timestamps;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Writes the timings of recent probes, raw or aggregated. */
public final class ProbeMetricsJson {

    private static final String GO_ZERO_TIME = "0001-01-01T00:00:00Z";
    private static final List<SummaryStatistic> STATISTICS =
            List.of(SummaryStatistic.MEAN, SummaryStatistic.MAX, SummaryStatistic.MEDIAN, SummaryStatistic.P95);

    private ProbeMetricsJson() {}

    public static void write(JsonGenerator json, ProbeSample sample) throws IOException {
        json.writeStartObject();
        json.writeStringField("Timestamp", Timestamps.rfc3339(sample.endedAt()));
        json.writeStringField("Hostname", sample.key().host());
        json.writeNumberField("Port", sample.key().port());
        json.writeNumberField("BackendLatencySeconds", seconds(sample.storageTime()));
        json.writeNumberField("InstanceLatencySeconds", seconds(sample.serverTime()));
        json.writeNumberField("TotalLatencySeconds", seconds(sample.totalTime()));
        if (sample.error().isEmpty()) {
            json.writeNullField("Err");
        } else {
            json.writeObjectFieldStart("Err");
            json.writeStringField("Message", sample.error().get());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    /**
     * Renders the mean, maximum, median and 95th percentile of the probe times, all zero if there are no samples. The
     * samples must be ordered oldest first.
     */
    public static Json.Body aggregated(List<ProbeSample> samples) {
        return json -> {
            List<ProbeSample> failedSamples =
                    samples.stream().filter(s -> s.error().isPresent()).toList();
            json.writeStartObject();
            writeCounts(json, samples, failedSamples);
            for (SummaryStatistic statistic : STATISTICS) {
                write(json, statistic.label(), statistic, samples);
                write(json, "Failed" + statistic.label(), statistic, failedSamples);
            }
            json.writeEndObject();
        };
    }

    private static void writeCounts(JsonGenerator json, List<ProbeSample> samples, List<ProbeSample> failedSamples)
            throws IOException {
        boolean isEmpty = samples.isEmpty();
        json.writeStringField(
                "FirstSeen",
                isEmpty ? GO_ZERO_TIME : Timestamps.rfc3339(samples.get(0).endedAt()));
        json.writeStringField(
                "LastSeen",
                isEmpty
                        ? GO_ZERO_TIME
                        : Timestamps.rfc3339(samples.get(samples.size() - 1).endedAt()));
        json.writeNumberField("CountDistinctInstanceKeys", distinctServerCount(samples));
        json.writeNumberField(
                "CountDistinctOkInstanceKeys",
                distinctServerCount(
                        samples.stream().filter(s -> s.error().isEmpty()).toList()));
        json.writeNumberField("CountDistinctFailedInstanceKeys", distinctServerCount(failedSamples));
        json.writeNumberField("FailedDiscoveries", failedSamples.size());
        json.writeNumberField("SuccessfulDiscoveries", samples.size() - failedSamples.size());
    }

    private static long distinctServerCount(List<ProbeSample> samples) {
        return samples.stream().map(ProbeSample::key).distinct().count();
    }

    private static void write(JsonGenerator json, String prefix, SummaryStatistic statistic, List<ProbeSample> samples)
            throws IOException {
        json.writeNumberField(prefix + "TotalSeconds", compute(statistic, samples, ProbeSample::totalTime));
        json.writeNumberField(prefix + "BackendSeconds", compute(statistic, samples, ProbeSample::storageTime));
        json.writeNumberField(prefix + "InstanceSeconds", compute(statistic, samples, ProbeSample::serverTime));
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }

    private static double compute(
            SummaryStatistic statistic, List<ProbeSample> samples, Function<ProbeSample, Duration> durationOf) {
        return statistic.of(samples.stream()
                .mapToDouble(s -> seconds(durationOf.apply(s)))
                .sorted()
                .toArray());
    }
}
