package io.quorate.control.act.reconcile.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RejoinRulesTest {

    private final FakeLog log = new FakeLog();
    private final PastRecoveries pastRecoveries = new PastRecoveries(log);

    /** The servers that are expected to rejoin, each in the form {@code db1 below db2}. */
    private List<String> pendingRejoins() {
        return pendingRejoinsAfter(Duration.ZERO);
    }

    private List<String> pendingRejoinsAfter(Duration elapsedTime) {
        RecoveryHistory history = log.state().recoveries();
        return history.serverStatuses().all().stream()
                .filter(status -> RejoinRules.recoveryAwaitingRejoin(
                                status, history, Duration.ofHours(24), Topologies.NOW.plus(elapsedTime))
                        .isPresent())
                .map(status ->
                        status.key().host() + " below " + status.primary().host())
                .sorted()
                .toList();
    }

    private void recordStep(String uid, String message) {
        log.propose(new RecordSteps(uid, List.of(new RecordSteps.Step(Topologies.NOW, message))));
    }

    @Test
    void theOldPrimaryAndLostReplicasMayRejoinForOneDay() {
        pastRecoveries.addCompleted("db1", "db2", "db3");
        assertThat(pendingRejoins()).containsExactly("db1 below db2", "db3 below db2");
        assertThat(pendingRejoinsAfter(Duration.ofHours(25))).isEmpty();
    }

    @Test
    void serversRejoinBelowTheCurrentPrimary() {
        pastRecoveries.addCompleted("db1", "db2", "db3");
        pastRecoveries.addCompleted(RecoveryKind.TAKEOVER, "db2", "db4");
        assertThat(pendingRejoins()).containsExactly("db1 below db4", "db2 below db4", "db3 below db4");
    }

    @Test
    void aRejoinDecisionAppliesOnlyToItsOwnRecovery() {
        String firstUid = pastRecoveries.addCompleted("db1", "db2", "db3");
        recordStep(firstUid, "db1:3306 rejoined: it replicates from db2:3306");
        // Earlier releases recorded a refused rejoin in these words, and StatusMigration still parses them.
        recordStep(firstUid, "db3:3306 does not rejoin by itself: it has errant transactions");
        recordStep(firstUid, "db33:3306 rejoined: it replicates from db2:3306");
        assertThat(pendingRejoins()).isEmpty();
        pastRecoveries.addCompleted("db2", "db1");
        assertThat(pendingRejoins()).containsExactly("db2 below db1", "db3 below db1");
        pastRecoveries.addCompleted("db1", "db4");
        assertThat(pendingRejoins()).containsExactly("db1 below db4", "db2 below db4", "db3 below db4");
    }

    @Test
    void aRefusedServerMayRejoinBelowALaterPrimary() {
        String uid = pastRecoveries.addCompleted("db1", "db2");
        recordStep(uid, "db1:3306 does not rejoin by itself: it has errant transactions");
        assertThat(pendingRejoins()).isEmpty();

        pastRecoveries.addCompleted("db2", "db3");

        assertThat(pendingRejoins()).containsExactly("db1 below db3", "db2 below db3");
    }

    @Test
    void aServerThatWasLaterPromotedHasNoPendingRejoin() {
        pastRecoveries.addCompleted("db1", "db2", "db3");
        pastRecoveries.addCompleted("db2", "db3");
        assertThat(pendingRejoins()).containsExactly("db1 below db3", "db2 below db3");
    }

    @Test
    void noRejoinIsPendingIfNoPrimaryWasPromoted() {
        pastRecoveries.addCompleted("db1", "");
        pastRecoveries.addCompleted(RecoveryKind.INTERMEDIATE_SOURCE, "db5", "db6");
        assertThat(pendingRejoins()).isEmpty();
    }
}
