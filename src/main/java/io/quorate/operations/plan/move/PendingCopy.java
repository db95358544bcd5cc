package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The record of an unfinished {@link Provisioning}, stored as a tag of the server so that the next leader can finish
 * the work.
 *
 * @param previousClone the start time of the server's last clone before this one; empty text if there was none
 */
public record PendingCopy(Phase phase, InstanceKey below, String previousClone) {

    public static final String TAG = "copy-pending";

    public enum Phase {
        /** The server's clone status tells whether the copy is complete. */
        CLONING,
        /** Only the node that started the hooks can tell whether the copy is complete. */
        HOOKS,
        COPIED
    }

    public String toTag() {
        return (nameOf(phase) + " " + below + " " + previousClone).strip();
    }

    /** Empty if the text is not a valid record. */
    public static Optional<PendingCopy> parse(String tag) {
        String[] parts = tag.split(" ", 3);
        if (parts.length < 2) {
            return Optional.empty();
        }
        return Arrays.stream(Phase.values())
                .filter(phase -> nameOf(phase).equals(parts[0]))
                .findFirst()
                .flatMap(phase -> InstanceKey.parse(parts[1])
                        .map(below -> new PendingCopy(phase, below, parts.length == 3 ? parts[2] : "")));
    }

    private static String nameOf(Phase phase) {
        return phase.name().toLowerCase(Locale.ROOT);
    }
}
