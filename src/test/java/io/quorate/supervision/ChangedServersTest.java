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

    private Set<InstanceKey> changedBy(Change change) {
        ReplicatedState before = log.state();
        log.propose(change);
        return ChangedServers.between(before, log.state());
    }

    @Test
    void reportsServersAsChangedWhenAnOperationUnlocksThem() {
        Set<InstanceKey> locked = Set.of(DB1, DB2);
        assertThat(changedBy(new LockServers(
                        new TreeSet<>(locked), "n1", "relocate", Topologies.NOW, Topologies.NOW.plusSeconds(30))))
                .isEmpty();
        TreeSet<Long> ids = new TreeSet<>();
        log.state().notes().maintenances().values().forEach(lock -> ids.add(lock.id()));
        assertThat(changedBy(new PutTag(DB1, "a", "b"))).isEmpty();
        assertThat(changedBy(new UnlockServers(ids))).isEqualTo(locked);
    }

    @Test
    void aNewPrimaryIsProbedBeforeItsRecoveryHasEnded() {
        changedBy(new ClusterChange.Identify("db1:3306", "c1", "shop", new TreeSet<>(Set.of(DB1, DB2))));
        assertThat(changedBy(new ClusterChange.Follow("db1:3306", "db2:3306", "")))
                .containsExactly(DB2);
    }

    @Test
    void allParticipantsOfAnEndedRecoveryAreProbed() {
        Set<InstanceKey> changedServers = new HashSet<>();
        ReplicatedState[] last = {log.state()};
        log.onApplied(state -> {
            changedServers.addAll(ChangedServers.between(last[0], state));
            last[0] = state;
        });
        new PastRecoveries(log).addCompleted("db1", "db2");
        assertThat(changedServers).containsExactlyInAnyOrder(DB1, DB2);
    }
}
