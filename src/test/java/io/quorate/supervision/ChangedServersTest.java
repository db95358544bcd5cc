package io.quorate.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.readmodel.FakeLog;
import io.quorate.readmodel.PastRecoveries;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.ClusterChange;
import io.quorate.statemachine.MetadataChange.LockServers;
import io.quorate.statemachine.MetadataChange.PutTag;
import io.quorate.statemachine.MetadataChange.UnlockServers;
import io.quorate.statemachine.ReplicatedState;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ChangedServersTest {

    private static final InstanceKey DB1 = Topologies.key("db1");
    private static final InstanceKey DB2 = Topologies.key("db2");

    private final FakeLog log = new FakeLog();

    private Set<InstanceKey> serversChangedBy(Change change) {
        ReplicatedState before = log.state();
        log.propose(change);
        return ChangedServers.between(before, log.state());
    }

    @Test
    void reportsServersAsChangedWhenAnOperationUnlocksThem() {
        Set<InstanceKey> lockedServers = Set.of(DB1, DB2);
        assertThat(serversChangedBy(new LockServers(
                        new TreeSet<>(lockedServers),
                        "n1",
                        "relocate",
                        Topologies.NOW,
                        Topologies.NOW.plusSeconds(30))))
                .isEmpty();
        TreeSet<Long> lockIds = new TreeSet<>();
        log.state().metadata().maintenances().values().forEach(lock -> lockIds.add(lock.id()));
        assertThat(serversChangedBy(new PutTag(DB1, "a", "b"))).isEmpty();
        assertThat(serversChangedBy(new UnlockServers(lockIds))).isEqualTo(lockedServers);
    }

    @Test
    void reportsANewPrimaryAsChangedBeforeItsRecoveryHasEnded() {
        serversChangedBy(new ClusterChange.RegisterCluster("db1:3306", "c1", "shop", new TreeSet<>(Set.of(DB1, DB2))));
        assertThat(serversChangedBy(new ClusterChange.RenameCluster("db1:3306", "db2:3306", "")))
                .containsExactly(DB2);
    }

    @Test
    void reportsAllServersOfAnEndedRecoveryAsChanged() {
        Set<InstanceKey> changedServers = new HashSet<>();
        ReplicatedState[] previousState = {log.state()};
        log.onApplied(state -> {
            changedServers.addAll(ChangedServers.between(previousState[0], state));
            previousState[0] = state;
        });
        new PastRecoveries(log).addCompleted("db1", "db2");
        assertThat(changedServers).containsExactlyInAnyOrder(DB1, DB2);
    }
}
