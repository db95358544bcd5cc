package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.linearizability.Operation;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A write, compare-and-set or delete of one key, and its encoding in the Raft log. */
record RegisterCommand(Operation.Kind kind, String key, Optional<String> value, Optional<String> expected) {

    /**
     * The format is one letter for the kind, then key, value and expected value, separated by {@code |}. No part may
     * contain that character, and an empty part stands for an absent value.
     */
    Bytes encode() {
        String text = kind.name().charAt(0) + key + '|' + value.orElse("") + '|' + expected.orElse("");
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static RegisterCommand decode(Bytes bytes) {
        String text = new String(bytes.unsafeArray(), StandardCharsets.UTF_8);
        int firstSeparator = text.indexOf('|');
        int secondSeparator = text.indexOf('|', firstSeparator + 1);
        Operation.Kind kind = switch (text.charAt(0)) {
            case 'W' -> Operation.Kind.WRITE;
            case 'C' -> Operation.Kind.CAS;
            case 'D' -> Operation.Kind.DELETE;
            default -> throw new IllegalArgumentException("unknown command kind in: " + text);
        };
        return new RegisterCommand(
                kind,
                text.substring(1, firstSeparator),
                emptyAsAbsent(text.substring(firstSeparator + 1, secondSeparator)),
                emptyAsAbsent(text.substring(secondSeparator + 1)));
    }

    private static Optional<String> emptyAsAbsent(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
