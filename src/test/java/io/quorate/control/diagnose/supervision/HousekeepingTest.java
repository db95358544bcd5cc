package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.PromotionRule;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class HousekeepingTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final Housekeeping HOUSEKEEPING =
            new Housekeeping(Duration.ofDays(10), Duration.ofHours(1), Duration.ofDays(7));

    private final Map<InstanceKey, Observation> observations = observationsOf("""
            db1 primary
            + db2 replica
            """);

    @Test
    void proposesNothingIfNothingHasExpired() {
        assertThat(HOUSEKEEPING.dueChanges(ReplicatedState.EMPTY, observations, NOW))
                .isEmpty();
    }

    @Test
    void forgetsServersThatWereNotSeenForTooLong() {
        Instant later = NOW.plus(Duration.ofHours(241));
        assertThat(HOUSEKEEPING.dueChanges(ReplicatedState.EMPTY, observations, later))
                .singleElement()
                .isInstanceOfSatisfying(
                        FleetChange.Forget.class,
                        forget -> assertThat(forget.keys()).hasSize(2));
    }

    @Test
    void expiresPromotionRules() {
        ReplicatedState state = stateWith(new MetadataChange.RegisterCandidate(DB2, PromotionRule.PREFER, NOW));
        assertThat(HOUSEKEEPING.dueChanges(state, observations, NOW.plus(Duration.ofMinutes(59))))
                .isEmpty();
        assertThat(HOUSEKEEPING.dueChanges(state, observations, NOW.plus(Duration.ofMinutes(61))))
                .hasSize(1);
    }

    @Test
    void endsTheDowntimeOfALostServerThatReplicatesAgain() {
        ReplicatedState state = stateWith(downtimeOfDb2(Downtime.LOST_IN_RECOVERY));
        assertThat(HOUSEKEEPING.dueChanges(state, observations, NOW.plusSeconds(59)))
                .isEmpty();
        assertThat(HOUSEKEEPING.dueChanges(state, observations, NOW.plusSeconds(61)))
                .containsExactly(new MetadataChange.EndDowntime(DB2));
    }

    @Test
    void keepsADowntimeSetByAnOperator() {
        ReplicatedState state = stateWith(downtimeOfDb2("new disks"));
        assertThat(HOUSEKEEPING.dueChanges(state, observations, NOW.plusSeconds(61)))
                .isEmpty();
    }

    @Test
    void keepsTheDowntimeOfALostServerThatDoesNotReplicate() {
        ReplicatedState state = stateWith(downtimeOfDb2(Downtime.LOST_IN_RECOVERY));
        Map<InstanceKey, Observation> stoppedReplicaObservations = observationsOf("""
                db1 primary
                + db2 replica io-stopped
                """);
        assertThat(HOUSEKEEPING.dueChanges(state, stoppedReplicaObservations, NOW.plusSeconds(61)))
                .isEmpty();
    }

    private static Change downtimeOfDb2(String reason) {
        return new MetadataChange.BeginDowntime(new Downtime(
                DB2,
                "me",
                reason,
                NOW,
                NOW.plus(Duration.ofDays(365)),
                reason.equals(Downtime.LOST_IN_RECOVERY),
                Optional.empty()));
    }

    private static ReplicatedState stateWith(Change... changes) {
        ReplicatedState state = ReplicatedState.EMPTY;
        for (Change change : List.of(changes)) {
            state = change.applyTo(state).state();
        }
        return state;
    }

    private static Map<InstanceKey, Observation> observationsOf(String topology) {
        return Topologies.parse(topology, NOW).members().stream()
                .map(Member::observation)
                .collect(Collectors.toMap(Observation::key, observation -> observation));
    }
}
