package io.quorate.app.migration;

import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * Parses the values that have the same format in orchestrator's backend and in its API. The methods throw
 * {@link IllegalArgumentException} for an invalid value.
 */
final class SourceValues {

    /**
     * The maximum number of recoveries to import. It is half the capacity of the recovery history, so that an import
     * leaves room for Quorate's own recoveries.
     */
    static final int MAX_RECOVERIES = 1000;

    /** Steps are read for this many of the newest recoveries. */
    static final int MAX_RECOVERIES_WITH_STEPS = 100;

    private SourceValues() {}

    static String server(String host, String port) {
        if (host.isEmpty() || !port.matches("[0-9]{1,5}")) {
            throw new IllegalArgumentException("'" + host + ":" + port + "' is not a host and port");
        }
        return new InstanceKey(host, Integer.parseInt(port)).toUriAuthority();
    }

    /**
     * Returns empty for empty text or a zero date.
     *
     * @param offset the UTC offset to assume if the text has none
     */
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

    static PromotionRule rule(String ruleName) {
        return ruleName.isEmpty()
                ? PromotionRule.NEUTRAL
                : PromotionRule.parse(ruleName)
                        .orElseThrow(() -> new IllegalArgumentException("'" + ruleName + "' is not a promotion rule"));
    }

    /** Returns the recovery's UID, or makes one from its ID: early orchestrator versions did not assign UIDs. */
    static String uid(String uid, String id) {
        return uid.isEmpty() ? "imported-" + id : uid;
    }
}
