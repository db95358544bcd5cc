package io.quorate.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RandomChanges;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.model.InstanceKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every change that passes validation can be applied on every node and restored from a snapshot. */
class ChangePropertiesTest {

    private final ReplicatedStateMachine stateMachine = new ReplicatedStateMachine();

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 7", "4, 9", "5, 10", "6, 10"})
    void restoringFromSnapshotsGivesTheSameStateAsRunningWithoutARestart(long seed, int format) throws IOException {
        RandomChanges changes = new RandomChanges(seed);
        Set<Class<?>> acceptedChangeTypes = new HashSet<>();
        ReplicatedState stateWithoutRestarts = new HousekeepingChange.ActivateFormat(format)
                .applyTo(ReplicatedState.EMPTY)
                .state();
        ReplicatedState stateWithRestarts = stateWithoutRestarts;
        for (int round = 0; round < 25; round++) {
            for (Change change : changes.oneOfEachKind()) {
                Optional<ValidatedChange> validatedChange = tryValidate(change, stateWithoutRestarts);
                if (validatedChange.isPresent()) {
                    acceptedChangeTypes.add(change.getClass());
                    stateWithoutRestarts = validatedChange
                            .get()
                            .change()
                            .applyTo(stateWithoutRestarts)
                            .state();
                    stateWithRestarts = stateMachine
                            .apply(stateWithRestarts, validatedChange.get().encoded(), 1, 0)
                            .state();
                }
            }
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            stateMachine.snapshot(stateWithRestarts, snapshot);
            stateWithRestarts = stateMachine.restore(new ByteArrayInputStream(snapshot.toByteArray()));

            assertThat(stateWithRestarts.equals(stateWithoutRestarts))
                    .as("equal states in round %d", round)
                    .isTrue();
            assertThat(stateWithRestarts.keyValues().bytes())
                    .isEqualTo(stateWithoutRestarts.keyValues().bytes());
            assertThat(StateCodec.maxNameLength(snapshot.toByteArray())).isLessThanOrEqualTo(StateCodec.MAX_NAME_BYTES);
        }
        assertThat(acceptedChangeTypes).containsAll(StateCodec.NAMES.values());
    }

    private static Optional<ValidatedChange> tryValidate(Change change, ReplicatedState state) {
        try {
            return Optional.of(ValidatedChange.of(change, state));
        } catch (ChangeRejected e) {
            return Optional.empty();
        }
    }

    @Test
    void anOverlongNameIsRejectedButReadableIfAlreadyCommitted() {
        String name = "漢".repeat(20_000);
        for (Change change : List.of(
                new ClusterChange.SetPolicy("c", false, new TreeMap<>(Map.of(name, ""))),
                new MetadataChange.PutTag(new InstanceKey("db1", 3306), name, ""))) {
            assertThat(tryValidate(change, ReplicatedState.EMPTY)).isEmpty();
            ReplicatedState state = StateCodec.decodeChange(StateCodec.encode(change))
                    .applyTo(ReplicatedState.EMPTY)
                    .state();
            assertThat(StateCodec.decodeState(StateCodec.encode(state))).isEqualTo(state);
        }
    }

    @Test
    void anUnknownFieldIsAnError() throws IOException {
        byte[] changeWithUnknownField =
                new CBORMapper().writeValueAsBytes(Map.of("op", "retire-cluster", "name", "a", "unknownField", "b"));

        assertThatThrownBy(() -> StateCodec.decodeChange(changeWithUnknownField))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("unknownField");
    }
}
