package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.model.FailureSummary;
import io.quorate.model.Instance;
import io.quorate.model.WriteOutage;
import java.util.List;

/**
 * Records whether the primary was read-only before a takeover, as a sentence in {@link FailureSummary#evidence}. The
 * next leader reads that sentence from the Raft log, so its wording is part of the stored format.
 */
public final class TakeoverEvidence {

    private static final String WRITABLE = "the primary was writable before the takeover";
    private static final String READ_ONLY = WriteOutage.PRIMARY_WAS_READ_ONLY;

    private TakeoverEvidence() {}

    public static List<String> of(Instance primary) {
        return List.of(primary.isReadOnly() ? READ_ONLY : WRITABLE);
    }

    public static boolean wasPrimaryReadOnly(FailureSummary takeover) {
        return takeover.evidence().contains(READ_ONLY);
    }

    /** Whether the takeover was begun by an older release, which records neither sentence. */
    public static boolean isFromOlderRelease(FailureSummary takeover) {
        return !takeover.evidence().contains(WRITABLE) && !wasPrimaryReadOnly(takeover);
    }
}
