package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SharedPartsTest {
    private static List<Observation> observations(String topology) {
        return Topologies.parse(topology).members().stream()
                .map(Member::observation)
                .toList();
    }

    @Test
    void keepsEveryValueOfTheLatestObservation() {
        List<Observation> all = observations("""
                db1 primary timeout failing=2s
                + db2 replica io-error gtid=1-900
                  + db3 stopped version=5.7.22
                + db4:3307 lag=60s dc=other format=STATEMENT
                """);
        for (Observation latest : all) {
            for (Observation previous : all) {
                assertThat(SharedParts.of(latest, previous)).isEqualTo(latest);
            }
            assertThat(SharedParts.of(latest, Observation.unprobed(latest.key())))
                    .isEqualTo(latest);
        }
    }

    @Test
    void usesThePreviousObjectsForUnchangedParts() {
        Observation previous = observations("db1\n+ db2 gtid=1-900").get(1);
        Observation latest = observations("db1\n+ db2 gtid=1-950 lag=3s").get(1);

        Instance shared = SharedParts.of(latest, previous).instance().orElseThrow();

        Instance before = previous.instance().orElseThrow();
        assertThat(shared.version()).isSameAs(before.version());
        assertThat(shared.channels().get(0).source())
                .isSameAs(before.channels().get(0).source());
        assertThat(shared.channels().get(0).readCoordinates().file())
                .isSameAs(before.channels().get(0).readCoordinates().file());
        assertThat(shared.gtid().purged()).isSameAs(before.gtid().purged());
        assertThat(shared.gtid()).isNotEqualTo(before.gtid());
    }
}
