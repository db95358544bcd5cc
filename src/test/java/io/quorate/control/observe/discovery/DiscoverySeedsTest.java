package io.quorate.control.observe.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DiscoverySeedsTest {

    @Test
    void retriesRegisteringTheSeedsAfterTheRaftLogRejectsThem() {
        InstanceKey seed = Topologies.key("db1");
        FakeLog log = new FakeLog();
        log.rejectNext(FleetChange.Discover.class);

        new DiscoverySeeds(Set.of(seed), log, Runnable::run)
                .propose(log.leadership().epoch());

        assertThat(log.state().fleet().known()).containsExactly(seed);
    }
}
