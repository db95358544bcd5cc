package io.quorate.control.diagnose.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WriteTargetTest {

    private static Optional<InstanceKey> target(String topologyText) {
        return WriteTarget.of(Topologies.parse(topologyText), Topologies.NOW);
    }

    @Test
    void targetsAWritablePrimaryWithAConnectedReplica() {
        assertThat(target("db1 primary\n+ db2\n+ db3 io-error")).contains(Topologies.key("db1"));
    }

    @Test
    void skipsAPrimaryWithoutConnectedReplicas() {
        assertThat(target("db1 primary")).isEmpty();
        assertThat(target("db1 primary\n+ db2 stopped")).isEmpty();
        assertThat(target("db1 primary\n+ db2 io-error")).isEmpty();
        assertThat(target("db1 primary\n+ db2 timeout")).isEmpty();
    }

    @Test
    void skipsAReadOnlyOrUnreachablePrimary() {
        assertThat(target("db1 primary read-only\n+ db2")).isEmpty();
        assertThat(target("db1 primary refused\n+ db2")).isEmpty();
    }

    @Test
    void theUnloggedWriteSuitsEveryBinaryLogFormat() {
        assertThat(target("db1 primary format=STATEMENT\n+ db2")).isPresent();
        assertThat(target("db1 primary format=MIXED\n+ db2")).isPresent();
    }
}
