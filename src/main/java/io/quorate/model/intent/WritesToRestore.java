package io.quorate.model.intent;

import io.quorate.model.RecordEntry;
import java.time.Duration;
import java.time.Instant;

/**
 * A failover or takeover sets this primary read-only, and its writes must resume unless another server replaces it.
 *
 * @param recoveryId the recovery that has set it read-only
 * @param since a time before the change. A primary that has restarted since then may lack commits or settings
 * @param needsSemiSync whether the recovery may also have disabled the primary's semi-sync
 */
public record WritesToRestore(long recoveryId, Instant since, boolean needsSemiSync) implements RecordEntry {

    public static final String TAG = "undo-pending";

    /** Long enough for a host to reboot. Later, an operator is probably at work, and must not be surprised. */
    public static final Duration TIME_LIMIT = Duration.ofMinutes(15);

    /** Uptimes are imprecise. With a shorter one, an undo could not prove that the primary has not restarted since it was writable. */
    public static final Duration MIN_UPTIME = Duration.ofSeconds(3);
}
