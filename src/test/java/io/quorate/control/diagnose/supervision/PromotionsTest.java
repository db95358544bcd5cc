package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryKind;
import io.quorate.model.SemiSync;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PromotionsTest {

    private final FakeLog log = new FakeLog();
    private final PastRecoveries pastRecoveries = new PastRecoveries(log);

    /** The observation of db2, adjusted for recorded promotions. Promotions take place at {@link Topologies#NOW}. */
    private Observation adjustedObservationOfDb2(String flags) {
        Observation observation = Topologies.parse("db1 timeout\n+ db2 " + flags)
                .member(Topologies.key("db2"))
                .map(Member::observation)
                .orElseThrow();
        return Promotions.withoutReplacedSource(
                observation, log.state().recoveries().recoveries());
    }

    @Test
    void aServerHasNoSourceIfItHasBeenUnreachableSinceItsPromotion() {
        pastRecoveries.addCompleted("db1", "db2");
        assertThat(adjustedObservationOfDb2("timeout seen=2s").upstream()).isEmpty();
    }

    @Test
    void aServerPromotedByAPlannedTakeoverAlsoHasNoSource() {
        pastRecoveries.addCompleted(RecoveryKind.TAKEOVER, "db1", "db2");
        assertThat(adjustedObservationOfDb2("timeout seen=2s").upstream()).isEmpty();
    }

    @Test
    void aReachablePromotedServerKeepsItsObservedSource() {
        pastRecoveries.addCompleted("db1", "db2");
        assertThat(adjustedObservationOfDb2("seen=2s").upstream()).contains(Topologies.key("db1"));
    }

    @Test
    void aServerProbedAfterItsPromotionKeepsItsObservedSource() {
        pastRecoveries.addCompleted("db1", "db2");
        assertThat(adjustedObservationOfDb2("timeout seen=0s").upstream()).contains(Topologies.key("db1"));
    }

    @Test
    void onlyThePromotedServerLosesItsSource() {
        pastRecoveries.addCompleted("db1", "db3");
        pastRecoveries.addCompleted(RecoveryKind.INTERMEDIATE_SOURCE, "db5", "db2");
        pastRecoveries.addCompleted("db1", "");
        assertThat(adjustedObservationOfDb2("timeout seen=2s").upstream()).contains(Topologies.key("db1"));
    }

    @Test
    void anUnreachableSuccessorNeverSeenWritableIsAssumedToInheritSemiSync() {
        pastRecoveries.addCompleted("db1", "db2");

        assertThat(successorSemiSync("semi-sync-active", "timeout").sourceEnabled())
                .isTrue();
        assertThat(successorSemiSync("semi-sync-active", "timeout").sourceActive())
                .isFalse();
        assertThat(successorSemiSync("semi-sync-active", "timeout writable").sourceEnabled())
                .isFalse();
        assertThat(successorSemiSync("semi-sync-active", "read-only").sourceEnabled())
                .isFalse();
        assertThat(successorSemiSync("semi-sync-replica", "timeout").sourceEnabled())
                .isFalse();
    }

    private SemiSync successorSemiSync(String oldPrimaryFlags, String successorFlags) {
        Topology topology = Topologies.parse(
                "db1 timeout " + oldPrimaryFlags + "\n+ db2 semi-sync-replica seen=2s " + successorFlags);
        return Promotions.withInheritedSemiSync(
                        topology.member(Topologies.key("db2")).orElseThrow().observation(),
                        log.state().recoveries().recoveries(),
                        topology.members().stream().collect(Collectors.toMap(Member::key, Member::observation)))
                .instance()
                .orElseThrow()
                .semiSync();
    }
}
