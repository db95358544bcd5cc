package io.quorate.service.api.v1;

import java.util.Arrays;

/** The statistics in orchestrator's aggregated metrics. Each is 0 for an empty list. */
enum SummaryStatistic {
    MIN("Min"),
    MEAN("Mean"),
    MEDIAN("Median"),
    P95("P95"),
    MAX("Max");

    private final String label;

    SummaryStatistic(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }

    /** @param sorted ascending */
    double of(double[] sorted) {
        if (sorted.length == 0) {
            return 0;
        }
        return switch (this) {
            case MIN -> sorted[0];
            case MEAN -> Arrays.stream(sorted).average().orElse(0);
            case MEDIAN -> (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
            case P95 -> sorted[(int) Math.ceil(sorted.length * 0.95) - 1];
            case MAX -> sorted[sorted.length - 1];
        };
    }
}
