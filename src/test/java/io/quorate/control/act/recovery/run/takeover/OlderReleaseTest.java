package io.quorate.control.act.recovery.run.takeover;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.RecoveryChange.RecordIntent;
import io.quorate.consensus.statemachine.RecoveryChange.RegisterRecovery;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Resumes a takeover that an older Quorate release began. That release did not record whether the primary was
 * writable, and also listed the replicas that an operator had stopped.
 */
@Timeout(60)
class OlderReleaseTest {

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private final TakeoverFixture fixture = new TakeoverFixture(EXECUTOR, """
            db1 primary read-only gtid=1-9
            + db2 gtid=1-9
              + db3 gtid=1-9 stopped
              + db4 gtid=1-9
            """);

    @Test
    void rollsBackAnOlderReleasesTakeoverWithoutStartingAStoppedReplica() {
        RecoveryRecord interrupted = interruptedTakeover();
        fixture.log.becomeLeader(9);

        RecoveryRecord.Result result = TakeoverFixture.result(fixture.runner()
                .start(RecoveryRequest.resuming("uid-2", interrupted, fixture.topology))
                .toCompletableFuture()
                .join());

        assertThat(fixture.servers.server("db3").isReplicating()).isFalse();

        assertThat(result.errors()).noneMatch(error -> error.contains("db4:3306"));
        assertThat(fixture.servers.server("db1").isWritable()).isTrue();
        assertThat(fixture.sourceOf("db3")).contains(key("db1"));
        assertThat(fixture.sourceOf("db4")).contains(key("db1"));
        assertThat(fixture.servers.server("db4").isReplicating()).isTrue();
    }

    private RecoveryRecord interruptedTakeover() {
        FailureSummary summary = new FailureSummary(
                key("db1"),
                "DeadMaster",
                "db2:3306 takes over from db1:3306 as planned",
                List.of(),
                fixture.topology.name(),
                "orders",
                "",
                true,
                false,
                List.of(key("db2"), key("db3"), key("db4")),
                "graceful-master-takeover");
        RecoveryIntent intent = new RecoveryIntent(List.of(key("db3"), key("db4")), Optional.of(key("db2")));
        List.of(
                        new RegisterRecovery(
                                "uid-1",
                                RecoveryKind.TAKEOVER,
                                summary,
                                "n2",
                                7,
                                0,
                                true,
                                Instant.now(),
                                Duration.ZERO),
                        new RecordIntent("uid-1", 7, intent),
                        new HousekeepingChange.ActivateFormat(Formats.V9))
                .forEach(change ->
                        fixture.log.propose(change).toCompletableFuture().join());
        return fixture.latestRecovery();
    }
}
