package io.quorate.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewProbesTest {

    private final NewProbes probes = new NewProbes();

    private List<String> round(String drawing) {
        return probes.select(List.of(Topologies.parse(drawing))).stream()
                .map(member -> member.key().host())
                .toList();
    }

    @Test
    void eachProbeIsSelectedOnce() {
        assertThat(round("p seen=3s\n+ r seen=3s")).containsExactlyInAnyOrder("p", "r");
        assertThat(round("p seen=3s\n+ r seen=3s")).isEmpty();
        assertThat(round("p seen=3s\n+ r seen=1s")).containsExactly("r");
        assertThat(round("p seen=1s\n+ r seen=1s")).containsExactly("p");
    }

    @Test
    void aMariaDbReplicaIsSelectedWithItsSource() {
        round("* mariadb\np seen=3s\n+ r seen=3s");

        assertThat(round("* mariadb\np seen=1s\n+ r seen=3s")).containsExactlyInAnyOrder("p", "r");
    }
}
