package io.quorate.model.findings;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** How urgent a finding is, from least to most urgent. */
public enum FindingSeverity {
    /** The severity of an empty list of findings. No finding has it. */
    OK,
    INFO,
    WARNING,
    CRITICAL;

    /** The worst severity among the findings that are not silenced. */
    public static FindingSeverity worstOf(List<Finding> findings) {
        return findings.stream()
                .map(Finding::effectiveSeverity)
                .max(Comparator.naturalOrder())
                .orElse(OK);
    }

    public String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The health of a cluster with this severity: {@code healthy}, {@code degraded} or {@code failing}. */
    public String health() {
        return switch (this) {
            case OK, INFO -> "healthy";
            case WARNING -> "degraded";
            case CRITICAL -> "failing";
        };
    }
}
