package io.quorate.control.act.recovery.run.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.Key;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.Values;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IsolationWaitTest {
    @ParameterizedTest
    @CsvSource({
        "false, 1000, dc=e, dc=w, 0",
        "true, 1000, dc=e, dc=w, 7",
        "true, 3000, dc=e, dc=w, 11",
        "true, 1000, dc=e, dc=e, 0"
    })
    void waitsOnlyIfFencingIsEnabledAndNoReplicaInThePrimarysDataCenterAnswers(
            boolean fencesIsolatedPrimary,
            int electionTimeoutMillis,
            String primaryLocation,
            String replicaLocation,
            int expectedSeconds) {
        Map<Key<?>, Object> overrides = Map.of(
                RecoveryKeys.FENCE_ISOLATED_PRIMARY,
                fencesIsolatedPrimary,
                RaftKeys.RAFT_ELECTION_TIMEOUT_MILLIS,
                electionTimeoutMillis);
        Values values = new Values() {
            @Override
            @SuppressWarnings("unchecked") // each value has its key's type
            public <T> T get(Key<T> key) {
                return (T) overrides.getOrDefault(key, Values.DEFAULTS.get(key));
            }
        };
        Topology topology = Topologies.parse(
                "a primary " + primaryLocation + "\n+ b " + replicaLocation + "\n+ c unreachable " + primaryLocation);

        assertThat(IsolationWait.of(values, topology, Topologies.key("a"), Set.of(Topologies.key("b"))))
                .hasSeconds(expectedSeconds);
    }
}
