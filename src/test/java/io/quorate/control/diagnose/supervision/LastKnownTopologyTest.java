package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastKnownTopologyTest {

    private static final InstanceKey DB2 = Topologies.key("db2");

    private final FakeLog log = new FakeLog();
    private final List<LastKnownServer> restoredServers = new ArrayList<>();
    private final LastKnownTopology lastKnownTopology = new LastKnownTopology(
            log,
            (server, seenAt) -> LastKnownServer.of(server, seenAt, List.of("127.0.0.9"), List.of()),
            restoredServers::add);

    private Observation observe(String topologyText) {
        return lastKnownTopology.recordOrFillIn(
                Topologies.parse(topologyText).member(DB2).orElseThrow().observation());
    }

    private void discover() {
        log.propose(new FleetChange.Discover(new TreeSet<>(Set.of(DB2))));
        lastKnownTopology.onApplied(log.state());
    }

    @Test
    void storesAServerAgainOnlyIfItsRoleOrSettingsChange() {
        discover();
        observe("db1\n+ db2");
        observe("db1\n+ db2 gtid=1-2000 io-error");
        assertThat(log.proposedChanges()).hasSize(2);
        observe("db2");
        observe("db2 gtid=1-3000");
        assertThat(log.proposedChanges()).hasSize(3);
    }

    @Test
    void anUnreachableServerKeepsItsLastKnownSourceUntilItIsForgotten() {
        observe("db1\n+ db2");
        discover();
        lastKnownTopology.onApplied(StateCodec.decodeState(StateCodec.encode(log.state())));

        Observation failedObservation = observe("db2 never-probed refused");
        assertThat(failedObservation.upstream()).contains(Topologies.key("db1"));
        assertThat(failedObservation.isLastCheckValid()).isFalse();
        assertThat(restoredServers).flatExtracting(LastKnownServer::addresses).containsExactly("127.0.0.9");

        log.propose(new FleetChange.Forget(List.of(DB2), Topologies.NOW));
        assertThat(observe("db2 never-probed refused").instance()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"5, false, true", "-5, false, false", "5, true, false"})
    void storedSemiSyncReplacesOnlyAnOlderProbe(int secondsLater, boolean isStoredBeforeProbe, boolean isUsed) {
        discover();
        Observation probed = observe("db2");
        Instance server = probed.instance().orElseThrow();
        LastKnownServer enabled = LastKnownServer.of(
                server.withSemiSync(server.semiSync().withSourceEnabled()),
                probed.lastSeen().orElseThrow().plusSeconds(secondsLater),
                List.of(),
                List.of());
        log.propose(new FleetChange.RecordServers(List.of(enabled)));
        lastKnownTopology.onApplied(log.state());
        if (isStoredBeforeProbe) {
            observe("db2");
            // A follower's probe leaves the record as it is.
            log.propose(new FleetChange.RecordServers(List.of(enabled)));
        }

        Observation failed = lastKnownTopology.recordOrFillIn(
                probed.failed(observe("db2 refused").failure().orElseThrow(), Topologies.NOW, Topologies.NOW));

        assertThat(failed.instance().orElseThrow().semiSync().sourceEnabled()).isEqualTo(isUsed);
    }
}
