/**
 * The Micrometer registry and its exports: Prometheus, Graphite and orchestrator's {@code /debug/metrics}.
 *
 * <p>No other package uses Micrometer. Probes, recoveries and requests only add a sample to a queue, and gauges are
 * computed from the read model at each scrape, so metrics cannot delay a failover.
 *
 * <p>Read {@link io.quorate.health.metrics.NodeMetrics} first.
 */
@NullMarked
package io.quorate.health.metrics;

import org.jspecify.annotations.NullMarked;
