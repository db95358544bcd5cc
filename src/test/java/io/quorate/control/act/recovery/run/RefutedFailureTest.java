package io.quorate.control.act.recovery.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Verdict;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Other nodes refute the failure during a recovery; the leader itself still cannot reach the primary. */
class RefutedFailureTest {

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    private final Incident incident = new Incident(EXECUTOR, "db1 primary refused\n+ db2 io-error\n+ db3 io-error");

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource(names = {"PRE_FAILOVER", "FENCING"})
    void noReplicaIsPromotedIfOtherNodesRefuteTheFailureDuringAHook(HookPoint hookPoint) {
        incident.hookPointActions.put(
                hookPoint, () -> incident.votes = Verdict.refused("other nodes reach the primary"));
        RecoveryRecord.Result result = Incident.result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.errors()).anyMatch(error -> error.contains("other nodes reach the primary"));
    }

    @Test
    void aManualRecoveryProceedsEvenIfOtherNodesRefuteTheFailure() {
        incident.votes = Verdict.refused("other nodes reach the primary");
        assertThat(Incident.result(incident.recover(incident.forcedRequest(Optional.empty())))
                        .successor())
                .isPresent();
    }
}
