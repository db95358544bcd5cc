package io.quorate.control.act.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.reconcile.ReplicaReconnect.Permission;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import org.junit.jupiter.api.Test;

/** Tests forced reconnects, which stop and restart a replica's I/O thread after committing the intent to do so. */
class ReplicaReconnectTest {

    private static final InstanceKey DB2 = Topologies.key("db2");
    private static final Tasks TASKS = new ThreadTasks(Runnable::run, () -> Topologies.NOW);

    private final Topology topology = Topologies.parse("db1\n+ db2");
    private final FakeServers servers = FakeServers.of(topology);
    private final FakeServer replica = servers.server("db2");
    private Permission permission = Permission.GRANTED;
    private final FakeLog log = new FakeLog();
    private final ReplicaReconnect reconnect = newReconnect();

    private ReplicaReconnect newReconnect() {
        return new ReplicaReconnect(
                servers,
                log,
                TASKS,
                DB2,
                topology.member(DB2)
                        .flatMap(Member::instance)
                        .flatMap(Instance::channel)
                        .orElseThrow(),
                () -> permission);
    }

    @Test
    void anotherProcessFinishesAnInterruptedReconnect() {
        replica.failOn("start", ProbeFailure.Kind.TIMEOUT);
        reconnect.run();
        replica.stopFailing("start");

        newReconnect().run();

        assertThat(replica.isIoThreadRunning()).isTrue();
        assertThat(replica.calls()).contains("restoreNetTimeout 47");
        assertThat(log.state().recordOf(DB2).get(ReconnectIntent.class)).isEmpty();
    }

    @Test
    void anotherProcessStartsTheThreadAfterAStopThatIsStillPending() {
        replica.failOn("stop", ProbeFailure.Kind.TIMEOUT);
        reconnect.run();
        replica.stopFailing("stop");
        replica.blockSqlThread(Blockage.STOP_PENDING);

        newReconnect().run();

        assertThat(replica.calls()).contains("start IO");
    }

    @Test
    void nothingIsStoppedUnlessTheIntentIsCommitted() {
        log.rejectNext(PutEntry.class);

        reconnect.run();

        assertThat(replica.calls()).doesNotContain("stop IO");
    }

    @Test
    void aThreadThatAnOperatorStoppedStaysStopped() {
        replica.stopIoThread();
        assertThat(reconnect.run()).isEqualTo(ForcedReconnect.Result.INCONCLUSIVE);
        assertThat(replica.isIoThreadRunning()).isFalse();
        assertThat(reconnect.isUnfinished()).isFalse();
    }

    @Test
    void noThreadIsStartedOnMariaDbOnceTheSqlThreadHasStoppedToo() {
        Topology mariaDbTopology = Topologies.parse("db1 mariadb\n+ db2 mariadb");
        FakeServers mariaDbServers = FakeServers.of(mariaDbTopology);
        FakeServer server = mariaDbServers.server("db2");
        server.beforeCall("stop", () -> {
            server.beforeCall("stop", () -> {});
            try {
                mariaDbServers.forOperations(DB2).stopReplication("", ReplicationThreads.SQL);
            } catch (ServerException e) {
                throw new AssertionError(e);
            }
        });
        ReplicationChannel channel = mariaDbTopology
                .member(DB2)
                .flatMap(Member::instance)
                .flatMap(Instance::channel)
                .orElseThrow();

        new ReplicaReconnect(mariaDbServers, log, TASKS, DB2, channel, () -> permission).run();

        assertThat(server.calls()).contains("stop IO").doesNotContain("start IO");
        assertThat(log.state().recordOf(DB2).get(ReconnectIntent.class)).isEmpty();
    }

    @Test
    void anInterruptedReconnectStartsTheThreadLater() {
        replica.failOn("start", ProbeFailure.Kind.TIMEOUT);
        reconnect.run();
        assertThat(reconnect.isUnfinished()).isTrue();

        replica.stopFailing("start");
        assertThat(reconnect.run()).isEqualTo(ForcedReconnect.Result.CONNECTED);
        assertThat(reconnect.isUnfinished()).isFalse();
    }

    @Test
    void doesNotStartTheIoThreadWhileTheSourceIsFenced() {
        replica.beforeCall("stop", () -> permission = Permission.DEFERRED);
        reconnect.run();
        assertThat(reconnect.isUnfinished()).isTrue();

        permission = Permission.DENIED;
        reconnect.run();
        assertThat(replica.calls()).doesNotContain("start IO");

        permission = Permission.GRANTED;
        assertThat(reconnect.run()).as("the source has rejoined").isEqualTo(ForcedReconnect.Result.CONNECTED);
        assertThat(reconnect.isUnfinished()).isFalse();
    }
}
