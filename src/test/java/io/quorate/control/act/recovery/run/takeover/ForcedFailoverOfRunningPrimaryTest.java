package io.quorate.control.act.recovery.run.takeover;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.acceptingLoss;
import static io.quorate.control.act.recovery.run.takeover.TakeoverFixture.result;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A forced failover of a running primary keeps every acknowledged commit, or reports the loss. */
class ForcedFailoverOfRunningPrimaryTest {

    private static final GtidSet LAST_COMMITS = GtidSet.parse("00000000-0000-0000-0000-000000000001:906-908");
    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private final TakeoverFixture fixture = new TakeoverFixture(EXECUTOR, """
            db1 primary gtid=1-905
            + db2 gtid=1-905
            + db3 gtid=1-905
            """);
    private final FakeServer primary = fixture.servers.server("db1");

    @Test
    void ioThreadsAreStoppedOnlyAfterAReplicaHasTheLastCommit() {
        primary.beforeCall("setReadOnly", () -> {
            primary.commit(LAST_COMMITS);
            fixture.servers.server("db2").receiveAfterStatusQueries(3);
            fixture.servers.server("db3").receiveAfterStatusQueries(1000);
        });
        RecoveryRecord.Result result =
                result(fixture.forceFailover("force-master-failover", Optional.empty(), /* isDryRun= */ false));
        assertThat(result.successor()).contains(key("db2"));
        assertThat(fixture.servers.server("db2").executed().contains(LAST_COMMITS))
                .isTrue();
        assertThat(result.loss()).isEmpty();
        assertThat(fixture.timeline()).contains("db2:3306 has received all that db1:3306 committed");
    }

    /** db2, the designated successor, cannot replicate from db3, which runs a newer version. */
    @Test
    void waitingForTheLastCommitIgnoresAReplicaThatTheSuccessorCannotReplicateFrom() {
        TakeoverFixture mixedVersions = new TakeoverFixture(EXECUTOR, """
                db1 primary gtid=1-905 version=8.0.31
                + db2 gtid=1-905 version=8.0.31
                + db3 gtid=1-905 version=8.4.0
                """);
        mixedVersions.servers.server("db1").beforeCall("setReadOnly", () -> {
            mixedVersions.servers.server("db1").commit(LAST_COMMITS);
            mixedVersions.servers.server("db2").receiveAfterStatusQueries(10);
            mixedVersions.servers.server("db3").receiveAfterStatusQueries(1);
        });
        RecoveryRecord.Result result =
                result(mixedVersions.forceFailover("force-master-takeover", Optional.of("db2"), /* isDryRun= */ false));
        assertThat(result.successor()).contains(key("db2"));
        assertThat(mixedVersions.servers.server("db2").executed().contains(LAST_COMMITS))
                .isTrue();
    }

    /** A new connection to a busy server is slow; the connection that set it read-only is still open. */
    @Test
    void keepsTheLastCommitsEvenIfPingsToThePrimaryTimeOut() {
        primary.failOn("ping", ProbeFailure.Kind.TIMEOUT);
        primary.beforeCall("setReadOnly", () -> {
            primary.commit(LAST_COMMITS);
            List.of("db2", "db3")
                    .forEach(replica -> fixture.servers.server(replica).receiveAfterStatusQueries(3));
        });
        RecoveryRecord.Result result =
                result(fixture.forceFailover("force-master-failover", Optional.empty(), /* isDryRun= */ false));
        FakeServer successor =
                fixture.servers.server(result.successor().orElseThrow().host());
        assertThat(successor.executed().contains(LAST_COMMITS)).isTrue();
    }

    @Test
    void transactionsThatNoReplicaCanReceiveAreReportedAsLost() {
        fixture.recoveryPolicy = acceptingLoss(fixture.recoveryPolicy);
        primary.beforeCall("setReadOnly", () -> {
            primary.commit(LAST_COMMITS);
            List.of("db2", "db3")
                    .forEach(replica -> fixture.servers.server(replica).stopIoThread());
        });
        RecoveryRecord.Result result =
                result(fixture.forceFailover("force-master-failover", Optional.empty(), /* isDryRun= */ false));
        assertThat(result.successor()).isPresent();
        assertThat(result.loss().orElseThrow().transactions()).isEqualTo(LAST_COMMITS.toLine());
        assertThat(fixture.timeline())
                .anyMatch(step -> step.startsWith("no replica that may be promoted has received all that db1:3306"));
    }
}
