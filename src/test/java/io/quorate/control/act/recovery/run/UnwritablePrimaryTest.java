package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.run.Incident.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A reachable primary that cannot commit is replaced only after its writes have been stopped. */
class UnwritablePrimaryTest {

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private final Incident incident =
            new Incident(EXECUTOR, """
                    db1 primary gtid=1-905
                    + db2 gtid=1-905
                    + db3 gtid=1-900
                    """).withFailure(RecoveryKind.PRIMARY, "MasterCannotWrite", "db1");
    private final FakeServer primary = incident.servers.server("db1");

    @Test
    void thePrimaryIsReplacedWithoutOfflineModeIfItCanBeSetReadOnly() {
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).contains(Topologies.key("db2"));
        assertThat(incident.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(primary.calls()).noneMatch(call -> call.startsWith("setOfflineMode"));
    }

    @Test
    void offlineModeIsEnabledIfSettingReadOnlyTimesOut() {
        primary.failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).contains(Topologies.key("db2"));
        assertThat(incident.timeline()).anyMatch(s -> s.startsWith("db1:3306: enable offline_mode"));
        assertThat(incident.servers.countWritableReachableServers()).isEqualTo(1);
    }

    @Test
    void thePrimaryIsNotReplacedIfNeitherReadOnlyNorOfflineModeCanBeSet() {
        primary.failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);
        primary.failOn("setOfflineMode", ProbeFailure.Kind.SERVER_ERROR);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.errors()).anyMatch(error -> error.contains("no replica is promoted"));
        assertThat(primary.isWritable()).isTrue();
        assertThat(incident.servers.server("db2").isWritable()).isFalse();
        assertThat(incident.servers.server("db2").isReplicating()).isTrue();
    }

    @Test
    void thePrimaryIsMadeWritableAgainIfNoReplicaCanBePromoted() {
        primary.failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);
        for (String replica : new String[] {"db2", "db3"}) {
            incident.servers.server(replica).failOn("stop", ProbeFailure.Kind.SERVER_ERROR);
        }
        assertThat(result(incident.recover()).successor()).isEmpty();
        assertThat(primary.calls()).contains("setOfflineMode true", "setOfflineMode false");
        assertThat(primary.isWritable()).isTrue();
    }

    @Test
    void thePrimaryIsMadeWritableAgainIfAFencingHookVetoes() {
        primary.failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);
        incident.withHook(HookPoint.FENCING, "exit 1", Duration.ofSeconds(10));
        assertThat(result(incident.recover()).successor()).isEmpty();
        assertThat(primary.calls()).contains("setOfflineMode true", "setOfflineMode false");
        assertThat(primary.isWritable()).isTrue();
    }

    @Test
    void thePrimaryStaysReadOnlyIfARestartCannotBeRuledOut() {
        primary.failOn("probe", ProbeFailure.Kind.TIMEOUT);
        incident.withHook(HookPoint.FENCING, "exit 1", Duration.ofSeconds(10));

        assertThat(result(incident.recover()).successor()).isEmpty();
        assertThat(primary.isWritable()).isFalse();
    }

    @Test
    void theNextLeaderDisablesOfflineMode() {
        primary.failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);
        primary.beforeCall("setOfflineMode", incident.log::loseLeadership);
        incident.recover();
        assertThat(primary.isWritable()).isFalse();

        for (String replica : new String[] {"db2", "db3"}) {
            incident.servers.server(replica).failOn("stop", ProbeFailure.Kind.SERVER_ERROR);
        }
        incident.log.becomeLeader(9);
        Topology currentTopology = incident.servers.observedTopology("db1:3306", Topologies.NOW);
        RecoveryOutcome outcome =
                incident.recover(RecoveryRequest.resuming("uid-2", incident.record(), currentTopology));
        assertThat(result(outcome).successor()).isEmpty();
        assertThat(primary.isWritable()).isTrue();
    }

    @Test
    void theNextLeaderDisablesOfflineModeEvenIfNoReplicaAnswers() {
        primary.failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);
        primary.beforeCall("setOfflineMode", incident.log::loseLeadership);
        incident.recover();
        incident.servers.server("db2").makeUnreachable();
        incident.servers.server("db3").makeUnreachable();
        incident.log.becomeLeader(9);
        Topology currentTopology = incident.servers.observedTopology("db1:3306", Topologies.NOW);
        RecoveryOutcome outcome =
                incident.recover(RecoveryRequest.resuming("uid-2", incident.record(), currentTopology));
        assertThat(result(outcome).successor()).isEmpty();
        assertThat(primary.isWritable()).isTrue();
    }
}
