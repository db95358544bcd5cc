package io.quorate.model.gtid;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The part of a MySQL GTID before the sequence number: the UUID of a server or replication group and, from MySQL 8.3,
 * an optional tag. The order is the server's: by UUID bytes, then by tag, with untagged first.
 *
 * @param tag 1 to 32 characters of {@code a-z0-9_}, not starting with a digit; empty if untagged
 */
public record GtidSource(UUID uuid, String tag) implements Comparable<GtidSource> {

    static final int MAX_TAG_LENGTH = 32;

    /** Recently used sources by hash code, so that the sets of successive probes share them. */
    private static final AtomicReferenceArray<@Nullable GtidSource> RECENT = new AtomicReferenceArray<>(16_381);

    private static final Comparator<UUID> BY_BYTES = (a, b) -> {
        int highBitsOrder = Long.compareUnsigned(a.getMostSignificantBits(), b.getMostSignificantBits());
        return highBitsOrder != 0
                ? highBitsOrder
                : Long.compareUnsigned(a.getLeastSignificantBits(), b.getLeastSignificantBits());
    };

    public GtidSource {
        tag = lowerCase(tag);
        if (!isEmptyOrValidTag(tag)) {
            throw new IllegalArgumentException(
                    "invalid GTID tag '%s': use at most 32 letters, digits or underscores, and do not start with a digit"
                            .formatted(tag));
        }
    }

    /** The untagged source. */
    public static GtidSource of(UUID uuid) {
        int slot = Math.floorMod(
                Long.hashCode(31 * uuid.getMostSignificantBits() + uuid.getLeastSignificantBits()), RECENT.length());
        GtidSource source = RECENT.get(slot);
        if (source == null || !source.uuid.equals(uuid)) {
            source = new GtidSource(uuid, "");
            RECENT.set(slot, source);
        }
        return source;
    }

    /** Parses a 36-character UUID; empty for any other text, such as {@code AUTOMATIC}. */
    public static Optional<UUID> parseUuid(String text) {
        // MariaDB has no server UUID. Return early, so that probing a MariaDB server does not throw an exception.
        if (text.isEmpty()) {
            return Optional.empty();
        }
        try {
            GtidScanner scanner = new GtidScanner(text);
            UUID uuid = scanner.readUuid();
            return scanner.isAtEnd() ? Optional.of(uuid) : Optional.empty();
        } catch (GtidSyntaxException e) {
            return Optional.empty();
        }
    }

    public boolean isTagged() {
        return !tag.isEmpty();
    }

    @Override
    public int compareTo(GtidSource other) {
        int uuidOrder = BY_BYTES.compare(uuid, other.uuid);
        return uuidOrder != 0 ? uuidOrder : tag.compareTo(other.tag);
    }

    /** {@code uuid} or {@code uuid:tag}. */
    @Override
    public String toString() {
        return isTagged() ? uuid + ":" + tag : uuid.toString();
    }

    static String lowerCase(String tag) {
        return tag.toLowerCase(Locale.ROOT);
    }

    private static boolean isEmptyOrValidTag(String tag) {
        if (tag.isEmpty()) {
            return true;
        }
        return GtidScanner.isTagStart(tag.charAt(0))
                && tag.length() <= MAX_TAG_LENGTH
                && tag.chars().allMatch(c -> GtidScanner.isTagStart((char) c) || GtidScanner.isDigit((char) c));
    }
}
