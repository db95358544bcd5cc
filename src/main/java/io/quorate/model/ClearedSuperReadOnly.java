package io.quorate.model;

import java.time.Instant;

/** Quorate may have cleared the server's {@code super_read_only}. Stored from before that statement until the variable is seen set. */
public record ClearedSuperReadOnly(Instant since) implements RecordEntry {

    public static final String TAG = "cleared-super-read-only";
}
