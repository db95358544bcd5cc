package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.control.observe.readmodel.ProbeConcurrency;
import io.quorate.service.api.Json;
import java.io.IOException;
import java.util.List;

/**
 * Writes orchestrator's queue and backend metrics. Only the number of active probes is measured. Queue lengths, backend
 * queries and the write buffer are reported as 0.
 */
public final class QueueMetricsJson {

    private static final List<String> QUERY_STATISTICS = List.of(
            "MaxLatencySeconds",
            "MeanLatencySeconds",
            "MedianLatencySeconds",
            "P95LatencySeconds",
            "MaxWaitSeconds",
            "MeanWaitSeconds",
            "MedianWaitSeconds",
            "P95WaitSeconds");
    private static final List<String> BUFFER_COUNTS =
            List.of("InstanceWriteBufferSize", "InstanceFlushIntervalMilliseconds", "CountInstances");
    private static final List<String> BUFFER_STATISTICS = List.of(
            "MaxInstances",
            "MeanInstances",
            "MedianInstances",
            "P95Instances",
            "MaxWaitSeconds",
            "MeanWaitSeconds",
            "MedianWaitSeconds",
            "P95WaitSeconds",
            "MaxWriteSeconds",
            "MeanWriteSeconds",
            "MedianWriteSeconds",
            "P95WriteSeconds");

    private QueueMetricsJson() {}

    /** {@code {"Active":3,"Queued":0}}. */
    public static void write(JsonGenerator json, ProbeConcurrency.ConcurrencySample sample) throws IOException {
        json.writeStartObject();
        json.writeNumberField("Active", sample.activeProbes());
        json.writeNumberField("Queued", 0);
        json.writeEndObject();
    }

    public static Json.Body aggregatedQueueMetrics(List<ProbeConcurrency.ConcurrencySample> samples) {
        double[] activeProbeCounts = samples.stream()
                .mapToDouble(ProbeConcurrency.ConcurrencySample::activeProbes)
                .sorted()
                .toArray();
        return json -> {
            json.writeStartObject();
            for (SummaryStatistic statistic : SummaryStatistic.values()) {
                json.writeNumberField("Active" + statistic.label() + "Entries", statistic.of(activeProbeCounts));
            }
            for (SummaryStatistic statistic : SummaryStatistic.values()) {
                json.writeNumberField("Queued" + statistic.label() + "Entries", 0);
            }
            json.writeEndObject();
        };
    }

    public static Json.Body emptyQueryMetrics() {
        return zeroValuedFields(List.of("Count"), QUERY_STATISTICS);
    }

    public static Json.Body emptyWriteBufferMetrics() {
        return zeroValuedFields(BUFFER_COUNTS, BUFFER_STATISTICS);
    }

    private static Json.Body zeroValuedFields(List<String> counts, List<String> statistics) {
        return json -> {
            json.writeStartObject();
            for (String name : counts) {
                json.writeNumberField(name, 0);
            }
            for (String name : statistics) {
                json.writeNumberField(name, 0);
            }
            json.writeEndObject();
        };
    }
}
