package io.quorate.model;

import java.util.Set;

/** The names of the tags that Quorate sets itself. {@code apply} never changes them, and {@code export} omits them. */
public final class ReservedTags {

    private static final Set<String> NAMES = Set.of(
            "copy-pending",
            "forced-reconnect",
            "gtid-kept",
            "isolation-fence",
            "last-copy",
            Acknowledgers.TAG,
            LostTransactions.REUSED_TAG,
            OriginalNetTimeout.TAG,
            PendingRestart.TAG,
            PrimaryRole.TAG,
            RepairProgress.TAG,
            ReplicationGap.TAG,
            SemiSyncSettings.PENDING_TAG);

    private ReservedTags() {}

    public static boolean contains(String name) {
        return NAMES.contains(name);
    }
}
