package io.quorate.health.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.model.Printable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gauges that are set before each scrape. A series that was not set since the previous scrape is removed, so that an
 * unknown value or a forgotten cluster is not exported. Not thread-safe.
 */
final class Gauges {

    private record Series(String name, List<String> labels) {}

    private static final class GaugeValue {
        private double value;
        private boolean isSet;
    }

    private record RegisteredGauge(GaugeValue gaugeValue, Meter meter) {}

    private final MeterRegistry registry;
    private final Map<Series, RegisteredGauge> gaugesBySeries = new HashMap<>();

    Gauges(MeterRegistry registry) {
        this.registry = registry;
    }

    /** @param labels alternating names and values */
    void set(String name, String help, Number value, String... labels) {
        GaugeValue gaugeValue = gaugesBySeries
                .computeIfAbsent(new Series(name, List.of(labels)), series -> register(name, help, labels))
                .gaugeValue();
        gaugeValue.value = value.doubleValue();
        gaugeValue.isSet = true;
    }

    void setBoolean(String name, String help, boolean value, String... labels) {
        set(name, help, value ? 1 : 0, labels);
    }

    private RegisteredGauge register(String name, String help, String[] labels) {
        GaugeValue gaugeValue = new GaugeValue();
        return new RegisteredGauge(
                gaugeValue,
                Gauge.builder("quorate." + name, gaugeValue, holder -> holder.value)
                        .description(help)
                        .tags(Stream.of(labels).map(Gauges::escapeLabel).toArray(String[]::new))
                        .register(registry));
    }

    /**
     * Escapes the control characters in a label, except line feeds. The Prometheus exporter escapes line feeds itself,
     * but no other control characters.
     */
    private static String escapeLabel(String value) {
        return Stream.of(value.split("\n", -1)).map(Printable::escapeLine).collect(Collectors.joining("\n"));
    }

    void removeUnset() {
        for (var iterator = gaugesBySeries.values().iterator(); iterator.hasNext(); ) {
            RegisteredGauge gauge = iterator.next();
            if (!gauge.gaugeValue().isSet) {
                registry.remove(gauge.meter());
                iterator.remove();
            }
            gauge.gaugeValue().isSet = false;
        }
    }
}
