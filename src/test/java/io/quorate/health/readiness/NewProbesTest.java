package io.quorate.health.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewProbesTest {

    private final NewlyProbedSelector probes = new NewlyProbedSelector();

    private List<String> selectedServers(String topologyText) {
        return probes.selectNewlyProbed(List.of(Topologies.parse(topologyText))).stream()
                .map(member -> member.key().host())
                .toList();
    }

    @Test
    void aServerIsSelectedOncePerProbe() {
        assertThat(selectedServers("p seen=3s\n+ r seen=3s")).containsExactlyInAnyOrder("p", "r");
        assertThat(selectedServers("p seen=3s\n+ r seen=3s")).isEmpty();
        assertThat(selectedServers("p seen=3s\n+ r seen=1s")).containsExactly("r");
        assertThat(selectedServers("p seen=1s\n+ r seen=1s")).containsExactly("p");
    }

    @Test
    void aMariaDbReplicaIsAlsoSelectedWhenItsSourceHasANewProbe() {
        selectedServers("* mariadb\np seen=3s\n+ r seen=3s");

        assertThat(selectedServers("* mariadb\np seen=1s\n+ r seen=3s")).containsExactlyInAnyOrder("p", "r");
    }
}
