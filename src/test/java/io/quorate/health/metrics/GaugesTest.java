package io.quorate.health.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class GaugesTest {

    @Test
    void escapesTerminalControlCharactersInLabels() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();

        new Gauges(registry).set("cluster.servers", "Servers.", 3, "cluster", "a\033[2J\rb\nc");

        assertThat(registry.get("quorate.cluster.servers").gauge().getId().getTag("cluster"))
                .isEqualTo("a\\u001b[2J\\rb\nc");
    }
}
