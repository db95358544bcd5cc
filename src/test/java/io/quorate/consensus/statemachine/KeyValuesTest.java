package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.KeyValueChange.Condition;
import io.quorate.consensus.statemachine.KeyValueChange.PutKeyValues;
import io.quorate.consensus.statemachine.KeyValueChange.WriteKeyValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeyValuesTest {

    private ReplicatedState state = ReplicatedState.EMPTY;

    private Outcome apply(Change change) {
        Transition transition = change.applyTo(state);
        state = transition.state();
        return transition.outcome();
    }

    private Outcome put(String key, String value) {
        return apply(new PutKeyValues(new TreeMap<>(Map.of(key, value))));
    }

    private static WriteKeyValues putIf(Condition condition, String value) {
        return new WriteKeyValues(
                List.of(condition), new TreeMap<>(Map.of(condition.key(), value)), Collections.emptyNavigableSet());
    }

    private static WriteKeyValues delete(String key, Condition... conditions) {
        return new WriteKeyValues(List.of(conditions), Collections.emptyNavigableMap(), new TreeSet<>(List.of(key)));
    }

    private static String reason(Outcome outcome) {
        return outcome.fold(id -> "done", refusal -> refusal);
    }

    @Test
    void aKeysVersionIsTheRevisionOfItsLastWrite() {
        assertThat(put("a", "1")).isEqualTo(new Outcome.Done(1));
        assertThat(put("b", "1")).isEqualTo(new Outcome.Done(2));
        assertThat(put("a", "2")).isEqualTo(new Outcome.Done(3));
        assertThat(state.keyValues().version("a")).isEqualTo(3);
        assertThat(state.keyValues().version("b")).isEqualTo(2);
        assertThat(state.keyValues().version("c")).isZero();
    }

    @Test
    void aWriteIsRefusedWithTheReasonIfItsConditionFails() {
        put("a", "1");
        assertThat(reason(apply(putIf(Condition.version("a", 7), "2"))))
                .isEqualTo("key 'a' has version 1, expected version 7");
        assertThat(reason(apply(putIf(Condition.absent("a"), "2"))))
                .isEqualTo("key 'a' has version 1, expected it to be absent");
        assertThat(reason(apply(putIf(hasValue("a", "0"), "2"))))
                .isEqualTo("key 'a' has version 1, expected another value");
        assertThat(reason(apply(delete("a", Condition.version("b", 1)))))
                .isEqualTo("key 'b' is absent, expected version 1");
        assertThat(state.keyValues().get("a")).contains("1");
        assertThat(state.keyValues().revision()).isEqualTo(1);
    }

    @Test
    void aWriteIsAppliedIfItsConditionHolds() {
        assertThat(apply(putIf(Condition.absent("a"), "1")).isDone()).isTrue();
        assertThat(apply(putIf(Condition.version("a", 1), "2")).isDone()).isTrue();
        assertThat(apply(putIf(hasValue("a", "2"), "3")).isDone()).isTrue();
        assertThat(apply(delete("a", hasValue("a", "3"))).isDone()).isTrue();
        assertThat(state.keyValues().get("a")).isEmpty();
    }

    @Test
    void deletingAnAbsentKeyIsANoOp() {
        put("a", "1");
        assertThat(apply(delete("b"))).isEqualTo(new Outcome.Done(1));
        assertThat(state.keyValues().revision()).isEqualTo(1);
    }

    @Test
    void refusesOversizedKeysAndValuesAndEmptyKeys() {
        assertThat(reason(put("k".repeat(513), "v"))).endsWith("…' is longer than 512 bytes");
        assertThat(put("k".repeat(512), "v").isDone()).isTrue();
        assertThat(reason(put("\u20ac".repeat(171), "v"))).contains("is longer than 512 bytes");
        assertThat(reason(put("k", "v".repeat(512 * 1024 + 1))))
                .isEqualTo("the value of key 'k' is longer than 524288 bytes");
        assertThat(put("k", "v".repeat(512 * 1024)).isDone()).isTrue();
        assertThat(reason(put("", "v"))).isEqualTo("a key must not be empty");
    }

    @Test
    void listsKeysByPrefix() {
        for (String key : List.of("a", "a/", "a/1", "a/2", "a0", "b", "a/\uffff")) {
            put(key, "x");
        }
        assertThat(state.keyValues().withPrefix("a/").keySet()).containsExactly("a/", "a/1", "a/2", "a/\uffff");
        assertThat(state.keyValues().withPrefix("")).hasSize(7);
        assertThat(state.keyValues().withPrefix("a/\uffff").keySet()).containsExactly("a/\uffff");
        assertThat(state.keyValues().withPrefix("c")).isEmpty();
    }

    @Test
    void listsWritesSinceARevision() {
        put("a", "1");
        put("b", "2");
        apply(delete("a"));
        assertThat(state.keyValues().writesSince(1).orElseThrow())
                .containsExactly(new KeyWrite(2, "b", Optional.of("2")), new KeyWrite(3, "a", Optional.empty()));
        assertThat(state.keyValues().writesSince(3).orElseThrow()).isEmpty();
        assertThat(state.keyValues().writesSince(4)).isEmpty();
    }

    @Test
    void theWritesSinceARevisionAreEitherCompleteOrUnavailable() {
        for (int i = 0; i < 10_000; i++) {
            put("k" + i % 10, Integer.toString(i));
            if (i % 777 == 0) {
                for (long sinceRevision : List.of(0L, i / 2L, i - 2_000L, (long) i)) {
                    state.keyValues()
                            .writesSince(Math.max(0, sinceRevision))
                            .ifPresent(writes -> assertThat(writes)
                                    .extracting(KeyWrite::revision)
                                    .hasSize((int) (state.keyValues().revision() - Math.max(0, sinceRevision)))
                                    .isSorted());
                }
            }
        }
        assertThat(state.keyValues().writesSince(0)).isEmpty();
        assertThat(state.keyValues().writesSince(8_000)).isPresent();
    }

    @Test
    void restoringASnapshotDiscardsTheWriteHistory() {
        put("a", "1");
        state = StateCodec.decodeState(StateCodec.encode(state));
        assertThat(state.keyValues().writesSince(0)).isEmpty();
        assertThat(state.keyValues().writesSince(1).orElseThrow()).isEmpty();
        put("b", "2");
        assertThat(state.keyValues().writesSince(1).orElseThrow())
                .containsExactly(new KeyWrite(2, "b", Optional.of("2")));
    }

    @Test
    void behavesLikeATreeMapUnderRandomWrites() {
        long seed = 20_261_121L;
        Random random = new Random(seed);
        TreeMap<String, String> expectedPairs = new TreeMap<>();
        for (int i = 0; i < 20_000; i++) {
            String key = "k" + random.nextInt(500);
            if (random.nextInt(3) == 0) {
                expectedPairs.remove(key);
                apply(delete(key));
            } else {
                String value = "v" + i + "\u00e9".repeat(random.nextInt(3));
                expectedPairs.put(key, value);
                put(key, value);
            }
        }
        assertThat(state.keyValues().pairs()).as("seed %s", seed).isEqualTo(expectedPairs);
        assertThat(StateCodec.decodeState(StateCodec.encode(state)))
                .as("seed %s", seed)
                .isEqualTo(state);
    }

    @Test
    void earlierStatesAreImmutable() {
        List<ReplicatedState> earlierStates = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            put("k" + i, "v");
            earlierStates.add(state);
        }
        for (int i = 0; i < 100; i++) {
            assertThat(earlierStates.get(i).keyValues().pairs()).hasSize(i + 1);
        }
    }

    @Test
    void aTruncatedChangeIsRefusedWithAClearMessage() {
        byte[] encoded = StateCodec.encode(new PutKeyValues(new TreeMap<>(Map.of("key", "value"))));
        for (int length = 1; length < encoded.length; length++) {
            byte[] truncated = java.util.Arrays.copyOf(encoded, length);
            org.assertj.core.api.Assertions.assertThatThrownBy(() -> StateCodec.decodeChange(truncated))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("cannot decode " + length + " bytes");
        }
    }

    private static Condition hasValue(String key, String value) {
        return new Condition(key, Optional.empty(), Optional.of(value));
    }

    @Test
    void findsTheKeysOfAValueAfterAnyWritesAndAfterARestore() {
        List<String> keys = List.of("a", "m/", "m/a", "m/b", "m/b/port", "z");
        List<String> values = List.of("db1:3306", "db1:33060", "::1:3306", "3306", "");
        Random random = new Random(1);
        KeyValues written = KeyValues.EMPTY;
        for (int i = 0; i < 500; i++) {
            written = written.withWrites(
                    new TreeMap<>(
                            Map.of(keys.get(random.nextInt(keys.size())), values.get(random.nextInt(values.size())))),
                    List.of(keys.get(random.nextInt(keys.size()))));
            KeyValues restored = KeyValues.of(written.entries(), written.revision());

            assertThat(written.bytes()).isEqualTo(restored.bytes());
            for (String value : values) {
                List<String> expected = keys.stream()
                        .filter(key -> key.startsWith("m/") && restored.get(key).equals(Optional.of(value)))
                        .toList();
                assertThat(written.keysWithValue("m/", value)).isEqualTo(expected);
                assertThat(restored.keysWithValue("m/", value)).isEqualTo(expected);
            }
        }
    }
}
