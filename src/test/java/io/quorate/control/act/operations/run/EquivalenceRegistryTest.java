package io.quorate.control.act.operations.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.EquivalentCoordinates.ServerCoordinates;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class EquivalenceRegistryTest {

    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    private final EquivalenceRegistry registry = new EquivalenceRegistry();

    private static ServerCoordinates coordinatesOn(String host, long position) {
        return new ServerCoordinates(new InstanceKey(host, 3306), "", BinlogCoordinates.binary("bin.000001", position));
    }

    @Test
    void findsEquivalentCoordinatesInBothDirections() {
        registry.add(coordinatesOn("db1", 10), coordinatesOn("db2", 20), NOW);
        assertThat(registry.find(
                        coordinatesOn("db1", 10).server(),
                        coordinatesOn("db1", 10).coordinates()))
                .containsExactly(coordinatesOn("db2", 20));
        assertThat(registry.find(
                        coordinatesOn("db2", 20).server(),
                        coordinatesOn("db2", 20).coordinates()))
                .containsExactly(coordinatesOn("db1", 10));
        assertThat(registry.find(
                        coordinatesOn("db1", 11).server(),
                        coordinatesOn("db1", 11).coordinates()))
                .isEmpty();
    }

    @Test
    void entriesExpireAfterADay() {
        registry.add(coordinatesOn("db1", 10), coordinatesOn("db2", 20), NOW);
        registry.add(coordinatesOn("db1", 11), coordinatesOn("db2", 21), NOW.plus(Duration.ofHours(25)));
        assertThat(registry.find(
                        coordinatesOn("db1", 10).server(),
                        coordinatesOn("db1", 10).coordinates()))
                .isEmpty();
    }
}
