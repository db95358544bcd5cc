package io.quorate.consensus.log;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * An attempt to set a primary read-only whose result this node has not seen yet.
 *
 * @param hadSemiSync whether semi-sync was enabled just before the attempt. The last probe may be too old to tell
 */
public record BegunFence(Instant at, boolean hadSemiSync) {

    static Optional<BegunFence> parse(String text) {
        String[] words = text.split(" ", -1);
        try {
            return words.length == 2
                    ? Optional.of(new BegunFence(Instant.parse(words[0]), Boolean.parseBoolean(words[1])))
                    : Optional.empty();
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    String text() {
        return at + " " + hadSemiSync;
    }
}
