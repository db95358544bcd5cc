package io.quorate.reconcile.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RecoveryKind;
import io.quorate.model.Topologies;
import io.quorate.readmodel.FakeLog;
import io.quorate.readmodel.PastRecoveries;
import io.quorate.statemachine.RecoveryChange.RecordSteps;
import io.quorate.statemachine.RecoveryHistory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RejoinRulesTest {

    private final FakeLog log = new FakeLog();
    private final PastRecoveries past = new PastRecoveries(log);

    /** The servers that are expected to rejoin, each in the form {@code db1 below db2}. */
    private List<String> open() {
        return openAfter(Duration.ZERO);
    }

    private List<String> openAfter(Duration time) {
        RecoveryHistory history = log.state().recoveries();
        return history.servers().all().stream()
                .filter(status -> RejoinRules.awaitingRecovery(
                                status, history, Duration.ofHours(24), Topologies.NOW.plus(time))
                        .isPresent())
                .map(status ->
                        status.key().host() + " below " + status.primary().host())
                .sorted()
                .toList();
    }

    private void decided(String uid, String words) {
        log.propose(new RecordSteps(uid, List.of(new RecordSteps.Step(Topologies.NOW, words))));
    }

    @Test
    void theOldPrimaryAndLostReplicasAreAwaitedForADay() {
        past.recovered("db1", "db2", "db3");
        assertThat(open()).containsExactly("db1 below db2", "db3 below db2");
        assertThat(openAfter(Duration.ofHours(25))).isEmpty();
    }

    @Test
    void theyRejoinBelowTheCurrentPrimary() {
        past.recovered("db1", "db2", "db3");
        past.recovered(RecoveryKind.TAKEOVER, "db2", "db4");
        assertThat(open()).containsExactly("db1 below db4", "db2 below db4", "db3 below db4");
    }

    @Test
    void aDecisionHoldsForOneRecovery() {
        String first = past.recovered("db1", "db2", "db3");
        decided(first, "db1:3306 rejoined: it replicates from db2:3306");
        decided(first, "db3:3306 does not rejoin by itself: it has transactions of its own");
        decided(first, "db33:3306 rejoined: it replicates from db2:3306");
        assertThat(open()).isEmpty();
        past.recovered("db2", "db1");
        assertThat(open()).containsExactly("db2 below db1");
        past.recovered("db1", "db4");
        assertThat(open()).containsExactly("db1 below db4", "db2 below db4");
    }

    @Test
    void aServerThatWasPromotedSinceIsNotAwaited() {
        past.recovered("db1", "db2", "db3");
        past.recovered("db2", "db3");
        assertThat(open()).containsExactly("db1 below db3", "db2 below db3");
    }

    @Test
    void noServerIsAwaitedWithoutAPromotion() {
        past.recovered("db1", "");
        past.recovered(RecoveryKind.INTERMEDIATE_SOURCE, "db5", "db6");
        assertThat(open()).isEmpty();
    }
}
