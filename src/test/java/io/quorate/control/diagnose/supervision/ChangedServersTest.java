package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange.LockServers;
import io.quorate.consensus.statemachine.MetadataChange.PutTag;
import io.quorate.consensus.statemachine.MetadataChange.UnlockServers;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangedServersTest {

    private static final InstanceKey DB1 = Topologies.key("db1");
    private static final InstanceKey DB2 = Topologies.key("db2");

    private final FakeLog log = new FakeLog();
    private Instant now = Topologies.NOW;
    private final RecordingProbers probers = new RecordingProbers();
    private final ManualMailbox mailbox = new ManualMailbox(() -> now);
    private final ChangedServers changes = new ChangedServers(probers, mailbox);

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

    @ParameterizedTest
    @CsvSource({"11, true, 0", "11, false, 1", "10, true, 1"})
    void onlyALosslessSuccessorInALargeOutageWaitsASecondForItsProbe(
            int failovers, boolean isLossless, int immediateProbes) {
        promote(failovers, isLossless);
        assertThat(probers.probeNowRequests).hasSize(immediateProbes);

        advanceOneSecond();
        assertThat(probers.probeNowRequests).containsExactly(Set.of(DB2));
    }

    @Test
    void theEndOfTheFailoverReplacesThePostponedProbe() {
        String uid = promote(11, /* isLossless= */ true);

        probeAfter(() -> new PastRecoveries(log).complete(uid, "db2"));
        assertThat(probers.probeNowRequests).containsExactly(Set.of(DB1, DB2));

        advanceOneSecond();
        assertThat(probers.probeNowRequests).hasSize(1);
    }

    /** Returns the UID of the failover from db1 to db2, which is still running. */
    private String promote(int failovers, boolean isLossless) {
        PastRecoveries recoveries = new PastRecoveries(log);
        for (int i = 1; i < failovers; i++) {
            recoveries.addRunning(RecoveryKind.PRIMARY, "other" + i);
        }
        log.propose(new ClusterChange.RegisterCluster("db1:3306", "c1", "shop", new TreeSet<>(Set.of(DB1, DB2))));
        String uid = recoveries.addRunning(RecoveryKind.PRIMARY, "db1");
        log.propose(new RecoveryChange.RecordIntent(
                uid, 1, new RecoveryRecord.RecoveryIntent(List.of(DB2), Optional.of(DB2))));
        if (isLossless) {
            log.propose(new PutTag(
                    DB2, Acknowledgers.TAG, TagText.format(Acknowledgers.of(Set.of(Topologies.key("db3")), 1))));
        }
        probeAfter(() -> log.propose(new ClusterChange.RenameCluster("db1:3306", "db2:3306", "")));
        return uid;
    }

    private void probeAfter(Runnable change) {
        ReplicatedState before = log.state();
        change.run();
        changes.probe(before, log.state(), now);
    }

    private void advanceOneSecond() {
        now = now.plusSeconds(1);
        mailbox.fireDueTimers();
    }

    @Test
    void aNewLeaderProbesTheServersOfUnfinishedOperations() {
        log.propose(new LockServers(
                new TreeSet<>(Set.of(DB2)), "n1", "add" + Maintenance.LOCK_MARK, now, now.plusSeconds(30)));

        changes.probeLocked(log.state(), now);

        assertThat(probers.probeNowRequests).containsExactly(Set.of(DB2));
    }
}
