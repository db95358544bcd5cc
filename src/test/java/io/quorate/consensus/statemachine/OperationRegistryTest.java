package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OperationRegistryTest {

    private static final Instant NOW = Instant.parse("2026-05-01T10:00:00Z");
    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);

    private ReplicatedState state = ReplicatedState.EMPTY;

    private Outcome apply(Change change) {
        Transition transition = change.applyTo(state);
        state = transition.state();
        return transition.outcome();
    }

    private Outcome begin(String id, Instant at) {
        return apply(new OperationChange.BeginOperation(id, "relocate " + id, "d-" + id, "n1", at));
    }

    private void end(String id, String message, Instant at) {
        OperationRegistry.OperationResult result = new OperationRegistry.OperationResult(
                List.of(), new TreeMap<>(), new TreeMap<>(Map.of(DB1, message)), Optional.empty(), Optional.empty());
        apply(new OperationChange.EndOperation(id, result, at));
    }

    @Test
    void refusesADuplicateRequestId() {
        assertThat(begin("a", NOW).isDone()).isTrue();
        assertThat(begin("a", NOW.plusSeconds(1))).isEqualTo(Outcome.refused("request a was already started by n1"));
        assertThat(begin("b", NOW).isDone()).isTrue();
    }

    @Test
    void theFirstRecordedResultIsFinal() {
        begin("a", NOW);
        end("a", "first", NOW);
        end("a", "second", NOW);
        assertThat(state.operations()
                        .find("a")
                        .orElseThrow()
                        .result()
                        .orElseThrow()
                        .failed())
                .containsEntry(DB1, "first");
        apply(new OperationChange.WithdrawOperation("a", "n1"));
        assertThat(state.operations().find("a")).isPresent();
    }

    @Test
    void anIdCanBeReusedOnlyAfterTheNodeThatStartedTheOperationWithdrawsIt() {
        begin("a", NOW);
        apply(new OperationChange.WithdrawOperation("a", "n2"));
        assertThat(begin("a", NOW).isDone()).isFalse();
        apply(new OperationChange.WithdrawOperation("a", "n1"));
        assertThat(begin("a", NOW).isDone()).isTrue();
    }

    @Test
    void endedOperationsExpireAfterAnHourAndRunningOperationsAfterADay() {
        begin("ended", NOW);
        end("ended", "failed", NOW);
        begin("running", NOW);
        begin("later", NOW.plusSeconds(3_599));
        assertThat(state.operations().entries()).containsOnlyKeys("ended", "running", "later");
        begin("latest", NOW.plusSeconds(3_600));
        assertThat(state.operations().entries()).containsOnlyKeys("running", "later", "latest");
        apply(new HousekeepingChange.RemoveExpired(NOW.plusSeconds(86_400), NOW, NOW));
        assertThat(state.operations().entries()).containsOnlyKeys("later", "latest");
    }

    @Test
    void evictsTheOldestEndedOperationsFirst() {
        begin("running", NOW);
        for (int i = 0; i < OperationRegistry.MAX_ENTRIES; i++) {
            begin("r" + i, NOW.plusMillis(i));
            end("r" + i, "x".repeat(1_000), NOW.plusMillis(i));
        }
        assertThat(state.operations().entries())
                .hasSize(OperationRegistry.MAX_ENTRIES)
                .containsKey("running")
                .doesNotContainKey("r0");
        assertThat(StateCodec.encode(state)).hasSizeLessThan(1_000_000);
    }
}
