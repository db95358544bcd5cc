package io.quorate.service;

import io.quorate.publishing.PrimaryEntries;
import io.quorate.statemachine.KeyValues;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The limit on a cluster alias, which becomes part of the keys under which the primary is published. */
public final class Aliases {

    private Aliases() {}

    /** Why the alias cannot be set; empty if it can. */
    public static Optional<String> objection(String alias, String keyPrefix) {
        int limit = KeyValues.LONGEST_KEY_BYTES
                - PrimaryEntries.partsOf(keyPrefix).stream()
                        .mapToInt(Aliases::bytes)
                        .max()
                        .orElseThrow();
        return alias.isEmpty() || bytes(alias) <= limit
                ? Optional.empty()
                : Optional.of("the alias has " + bytes(alias) + " bytes, too many to publish the primary under "
                        + keyPrefix + "; use at most " + limit);
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
