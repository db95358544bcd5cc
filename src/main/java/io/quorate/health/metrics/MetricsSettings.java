package io.quorate.health.metrics;

import io.quorate.consensus.log.StoreQuota;
import io.quorate.model.Thresholds;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The settings of the metrics export.
 *
 * @param exportsPerServerSeries whether each server gets series of its own
 * @param quota the size limit of the replicated state; both the limit and the current size are exported
 * @param thresholds a supplier, because a configuration reload can change the thresholds
 */
public record MetricsSettings(
        boolean servesPrometheus, boolean exportsPerServerSeries, StoreQuota quota, Supplier<Thresholds> thresholds) {

    Duration pollPeriod() {
        return thresholds.get().pollPeriod();
    }
}
