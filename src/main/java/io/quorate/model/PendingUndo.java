package io.quorate.model;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;

/**
 * A change that must be undone if a promotion fails. On the primary, the change is
 * {@code read_only}. On a candidate, it is the reset of its replication. Stored as a tag of that server.
 *
 * @param recoveryId the recovery that made the change
 * @param since a time before the change. A primary that has restarted since then may lack commits or settings
 * @param needsSemiSync whether the recovery may also have disabled the primary's semi-sync
 */
public record PendingUndo(long recoveryId, Instant since, boolean needsSemiSync) {

    public static final String TAG = "undo-pending";

    /** Long enough for a host to reboot. Later, an operator is probably at work, and must not be surprised. */
    public static final Duration TIME_LIMIT = Duration.ofMinutes(15);

    /** Uptimes are imprecise. With a shorter one, an undo could not prove that the primary has not restarted since it was writable. */
    public static final Duration MIN_UPTIME = Duration.ofSeconds(3);

    private static final String SEMI_SYNC = "semi-sync";

    /** Empty if Quorate has not written the value: earlier releases let operators set a tag of this name. */
    public static Optional<PendingUndo> parse(String tag) {
        String[] words = tag.split(" ", -1);
        boolean needsSemiSync = words.length == 3 && words[2].equals(SEMI_SYNC);
        try {
            return words.length == 2 || needsSemiSync
                    ? Optional.of(new PendingUndo(Long.parseLong(words[0]), Instant.parse(words[1]), needsSemiSync))
                    : Optional.empty();
        } catch (NumberFormatException | DateTimeParseException e) {
            return Optional.empty();
        }
    }

    public static Optional<PendingUndo> inTags(Map<String, String> tags) {
        return Optional.ofNullable(tags.get(TAG)).flatMap(PendingUndo::parse);
    }

    public String toTag() {
        return recoveryId + " " + since + (needsSemiSync ? " " + SEMI_SYNC : "");
    }
}
