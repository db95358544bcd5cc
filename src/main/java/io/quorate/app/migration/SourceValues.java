package io.quorate.app.migration;

import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/** Parses values that the backend and the API write alike. Invalid ones throw {@link IllegalArgumentException}. */
final class SourceValues {

    /** Half of what the history holds, so that an import leaves room for Quorate's own recoveries. */
    static final int MAX_RECOVERIES = 1000;

    /** Steps are read for this many of the newest recoveries. */
    static final int MAX_TIMELINES = 100;

    private SourceValues() {}

    static String server(String host, String port) {
        if (host.isEmpty() || !port.matches("[0-9]{1,5}")) {
            throw new IllegalArgumentException("'" + host + ":" + port + "' is not a host and port");
        }
        return new InstanceKey(host, Integer.parseInt(port)).toUriAuthority();
    }

    /** @param offset applies unless the text has its own */
    static Optional<Instant> optionalTime(String text, ZoneOffset offset) {
        return text.isEmpty() || text.startsWith("000") ? Optional.empty() : Optional.of(time(text, offset));
    }

    static Instant time(String text, ZoneOffset offset) {
        String iso = text.replace(' ', 'T');
        try {
            return iso.matches(".*T.*[Z+-].*")
                    ? OffsetDateTime.parse(iso).toInstant()
                    : LocalDateTime.parse(iso).toInstant(offset);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("'" + text + "' is not a timestamp", e);
        }
    }

    static PromotionRule rule(String word) {
        return word.isEmpty()
                ? PromotionRule.NEUTRAL
                : PromotionRule.parse(word)
                        .orElseThrow(() -> new IllegalArgumentException("'" + word + "' is not a promotion rule"));
    }

    /** Recoveries of early orchestrator versions have no UID. */
    static String uid(String uid, String id) {
        return uid.isEmpty() ? "imported-" + id : uid;
    }
}
