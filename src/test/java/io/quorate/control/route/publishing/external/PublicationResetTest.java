package io.quorate.control.route.publishing.external;

import static io.quorate.consensus.log.ReplicatedLogContract.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests publishing after a rollback of the Raft log. A new series ID makes earlier version stamps irrelevant. */
class PublicationResetTest {

    @Test
    void storesANewSeriesIdWithoutRepublishingAReplacedPrimary() {
        ReplicatedState rolledBackState = apply(
                ReplicatedState.EMPTY,
                List.of(put(StoredPrimaries.STORE_ID_KEY, "00000000"), put("p/a", "db1:3306"), put("p/b", "db7:3306")));
        ReplicatedState stateBeforeRollback = apply(rolledBackState, List.of(put("p/a", "db2:3306")));

        KeyValues keyValuesAfterReset = apply(
                        rolledBackState,
                        PublicationReset.of("p/", stateBeforeRollback.keyValues(), rolledBackState.keyValues()))
                .keyValues();

        assertThat(new StoredPrimaries("p/").all(keyValuesAfterReset))
                .singleElement()
                .satisfies(publication -> {
                    assertThat(publication.pairs()).containsOnlyKeys("p/b");
                    assertThat(publication.stamp().series()).isNotEqualTo("00000000");
                });
    }

    private static ReplicatedState apply(ReplicatedState state, List<Change> changes) {
        ReplicatedState nextState = state;
        for (Change change : changes) {
            nextState = change.applyTo(nextState).state();
        }
        return nextState;
    }
}
