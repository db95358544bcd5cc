package io.quorate.control.act.operations.plan.pseudogtid;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Instance;
import io.quorate.model.Topologies;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PseudoGtidTargetTest {

    private static Optional<String> injectionTarget(String topologyText) {
        return PseudoGtidTarget.primary(Topologies.parse(topologyText))
                .map(Instance::key)
                .map(key -> key.host());
    }

    @Test
    void injectsOnlyIfAReplicaUsesFileAndPosition() {
        assertThat(injectionTarget("db1 primary\n+ db2\n+ db3 no-gtid")).contains("db1");
        assertThat(injectionTarget("db1 primary\n+ db2\n+ db3")).isEmpty();
        assertThat(injectionTarget("db1 primary no-gtid")).isEmpty();
    }

    @Test
    void injectsOnlyOnAReachableWritablePrimaryWithABinlog() {
        assertThat(injectionTarget("db1 primary timeout\n+ db2 no-gtid")).isEmpty();
        assertThat(injectionTarget("db1 primary read-only\n+ db2 no-gtid")).isEmpty();
        assertThat(injectionTarget("db1 primary no-binlog\n+ db2 no-gtid")).isEmpty();
    }

    @Test
    void injectsOnTheWritableCoPrimary() {
        assertThat(injectionTarget("db1 primary no-gtid co-primary=db2 read-only\n+ db2 no-gtid writable"))
                .contains("db2");
    }
}
