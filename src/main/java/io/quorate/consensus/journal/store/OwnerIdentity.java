package io.quorate.consensus.journal.store;

import io.quorate.base.dns.LocalHostName;
import java.time.Instant;

/** Describes this process in the error that another process gets when it tries to open the same journal. */
public final class OwnerIdentity {

    private OwnerIdentity() {}

    /** For example, {@code process 4711 on host db-a, started 2026-01-31T12:00:00Z}. */
    public static String describe() {
        Instant startedAt =
                ProcessHandle.current().info().startInstant().orElseGet(() -> Instant.ofEpochMilli(nowMillis()));
        return "process " + ProcessHandle.current().pid() + " on host "
                + LocalHostName.fromOperatingSystem().orElse("unknown") + ", started " + startedAt;
    }

    public static long nowMillis() {
        return System.currentTimeMillis();
    }
}
