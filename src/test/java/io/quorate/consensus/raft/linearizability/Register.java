package io.quorate.consensus.raft.linearizability;

import java.util.Objects;
import java.util.Optional;

/** The sequential specification of one key. */
final class Register {

    private Register() {}

    /** The register's value after an operation; empty if it has none. */
    record State(Optional<String> value) {}

    /** Applies the operation. Returns empty if the recorded result is impossible in this state. */
    static Optional<State> apply(Optional<String> valueBefore, Operation operation) {
        return switch (operation.kind()) {
            case READ ->
                operation.isAnswered() && !operation.readValue().equals(valueBefore)
                        ? Optional.empty()
                        : Optional.of(new State(valueBefore));
            case WRITE -> Optional.of(new State(operation.value()));
            case DELETE -> Optional.of(new State(Optional.empty()));
            case CAS -> compareAndSet(valueBefore, operation);
        };
    }

    private static Optional<State> compareAndSet(Optional<String> valueBefore, Operation operation) {
        boolean matches = Objects.equals(operation.expected(), valueBefore);
        if (operation.isAnswered() && operation.applied() != matches) {
            return Optional.empty();
        }
        return Optional.of(new State(matches ? operation.value() : valueBefore));
    }
}
