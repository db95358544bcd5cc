package io.quorate.metrics;

import io.quorate.log.StoreQuota;
import io.quorate.model.Thresholds;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * What is exported, and the limits that values are measured against.
 *
 * @param isPerServer whether each server gets series of its own
 * @param thresholds can change with a reload
 */
public record MetricsSettings(
        boolean servesPrometheus, boolean isPerServer, StoreQuota quota, Supplier<Thresholds> thresholds) {

    Duration pollPeriod() {
        return thresholds.get().pollPeriod();
    }
}
