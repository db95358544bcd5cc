package io.quorate.control.act.operations.executor;

import static io.quorate.control.act.operations.executor.StepFailures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how replication is verified after a replica starts, with and without new transactions on its source. */
class ReplicationStartCheckTest {

    private static final InstanceKey REPLICA = Topologies.key("db2");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final GtidSet NEW_SOURCE_TRANSACTION = GtidSet.parse("33333333-3333-3333-3333-333333333333:1");

    private final FakeServers servers = FakeServers.of(Topologies.parse("""
            db1 primary gtid=1-900
            + db2 gtid=1-900
            """));
    private final FakeServer replica = servers.server("db2");

    private Optional<String> runCheck(Step.AwaitReplicating step) throws ServerException {
        try (ServerConnections connections = new ServerConnections(servers)) {
            return failureOf(() -> new ReplicationStartCheck(connections, connections.to(REPLICA), new ManualTasks())
                    .await(step, LoginRetry.Hook.NONE));
        }
    }

    private long statusQueryCount() {
        return replica.calls().stream().filter("readStatus"::equals).count();
    }

    @Test
    void failsIfATransactionStopsTheReplicaDuringTheSettleTime() throws ServerException {
        servers.server("db1").commit(NEW_SOURCE_TRANSACTION);
        replica.failOnNextTransaction();
        replica.receiveAfterStatusQueries(3);
        assertThat(runCheck(Step.AwaitReplicating.withSettleTime(REPLICA, "", TIMEOUT)))
                .contains("its SQL thread stopped with error 1062: Duplicate entry");
    }

    @Test
    void waitsUntilTheReplicaHasAppliedATransaction() throws ServerException {
        servers.server("db1").commit(NEW_SOURCE_TRANSACTION);
        replica.receiveAfterStatusQueries(3);
        assertThat(runCheck(Step.AwaitReplicating.withSettleTime(REPLICA, "", TIMEOUT)))
                .isEmpty();
        assertThat(replica.executed().contains(NEW_SOURCE_TRANSACTION)).isTrue();
        assertThat(statusQueryCount()).isEqualTo(4);
    }

    @Test
    void doesNotWaitForAReplicaThatIsUpToDate() throws ServerException {
        assertThat(runCheck(Step.AwaitReplicating.withSettleTime(REPLICA, "", TIMEOUT)))
                .isEmpty();
        assertThat(statusQueryCount()).isEqualTo(1);
    }

    @Test
    void passesOnceBothThreadsRunIfThereIsNoSettleTime() throws ServerException {
        servers.server("db1").commit(NEW_SOURCE_TRANSACTION);
        replica.receiveAfterStatusQueries(3);
        assertThat(runCheck(new Step.AwaitReplicating(REPLICA, "", TIMEOUT))).isEmpty();
        assertThat(statusQueryCount()).isEqualTo(1);
        assertThat(servers.server("db1").calls()).isEmpty();
    }

    @Test
    void failsIfTheThreadsRunButNoEventHasArrivedFromTheSource() throws ServerException {
        replica.withholdFirstEvent();
        assertThat(runCheck(new Step.AwaitReplicating(REPLICA, "", Duration.ZERO)))
                .isPresent();
    }

    @Test
    void doesNotWaitForAnUnreachableSource() throws ServerException {
        servers.server("db1").makeUnreachable();
        assertThat(runCheck(new Step.AwaitReplicating(REPLICA, "", Duration.ofHours(1))))
                .contains("it does not replicate yet, because db1:3306 is unreachable");
        assertThat(statusQueryCount())
                .as("status queries during about one second of waiting")
                .isEqualTo(50);
    }

    @Test
    void waitsTheFullTimeoutForAReachableSource() throws ServerException {
        replica.stayDisconnected();
        servers.server("db1").makeUnreachable();
        runCheck(new Step.AwaitReplicating(REPLICA, "", Duration.ZERO));
        servers.server("db1").makeReachable();
        assertThat(runCheck(new Step.AwaitReplicating(REPLICA, "", Duration.ofMillis(100))))
                .contains("it does not replicate yet: I/O error 2003: cannot connect");
    }
}
