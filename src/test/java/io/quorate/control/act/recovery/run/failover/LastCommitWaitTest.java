package io.quorate.control.act.recovery.run.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.LastWrites;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.Incident;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.model.Topologies;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LastCommitWaitTest {

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private final Incident incident = new Incident(EXECUTOR, """
            db1 primary gtid=1-905
            + db2 gtid=1-900
            """);

    @Test
    void theWaitForALaggingReplicaEndsAtTheTimeout() {
        incident.servers.server("db2").receiveAfterStatusQueries(Integer.MAX_VALUE);
        assertThat(awaitLastCommit().finalWrites().flatMap(LastWrites::executed))
                .contains(incident.servers.server("db1").executed());
    }

    @Test
    void noReplicaIsPolledIfThePrimaryIsDown() {
        incident.servers.server("db1").makeUnreachable();
        assertThat(awaitLastCommit().finalWrites()).isEmpty();
        assertThat(incident.servers.server("db2").calls()).isEmpty();
    }

    private PrimaryFailure awaitLastCommit() {
        RecoveryRequest request = incident.forcedRequest(Optional.empty());
        try (RecoveryContext context = new RecoveryContext(
                request, incident.services(), LeaderLease.acquire(incident.log), Verdict::allowed)) {
            return new LastCommitWait(context, new DeadPrimaryPlanner(context.policy()), Duration.ofMillis(100))
                    .await(
                            new PrimaryFailure(request.topology(), Topologies.key("db1"), Optional.empty()),
                            /* hasStoppedWrites= */ false);
        }
    }
}
