package io.quorate.adapters.mysql.probe;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps a part of a probe's result for as long as its inputs are unchanged. Used by one thread at a time. */
final class Memo<T> {

    private List<Object> lastInputs = List.of();
    private @Nullable T lastValue;

    T get(List<Object> inputs, Supplier<T> compute) {
        T value = lastValue;
        if (value == null || !areLastInputs(inputs)) {
            value = compute.get();
            lastValue = value;
            lastInputs = inputs;
        }
        return value;
    }

    /** Unlike {@code List.equals}, compares identities first. */
    private boolean areLastInputs(List<Object> inputs) {
        return Arrays.equals(inputs.toArray(), lastInputs.toArray());
    }
}
