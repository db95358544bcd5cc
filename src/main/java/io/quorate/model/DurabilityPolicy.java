package io.quorate.model;

import java.time.Duration;
import java.util.Locale;

/**
 * What a cluster's commits must survive, as the operator has declared it.
 *
 * @param acknowledgements how many replicas must receive a commit before the client is told that it succeeded
 * @param blocksWrites whether commits wait while too few replicas are left. Otherwise Quorate lowers the count, or
 *     disables semi-sync.
 * @param prefersRemote whether commits wait for a replica in another data center, as long as a sound one exists
 * @param failoversPerHour how many failovers may follow each other within their block periods, each after the lossless
 *     cluster has become whole again; 0 for none
 */
public record DurabilityPolicy(
        Mode mode, int acknowledgements, boolean blocksWrites, boolean prefersRemote, int failoversPerHour) {

    public static final DurabilityPolicy UNMANAGED = new DurabilityPolicy(Mode.UNMANAGED, 1, true);

    /**
     * The documented maximum of {@code rpl_semi_sync_source_timeout}, 49 days. A primary must never fall back to
     * asynchronous replication by itself, because a failover could not know whether it had.
     */
    public static final Duration TIMEOUT = Duration.ofMillis(4_294_967_295L);

    public DurabilityPolicy(Mode mode, int acknowledgements, boolean blocksWrites) {
        this(mode, acknowledgements, blocksWrites, /* prefersRemote= */ false, /* failoversPerHour= */ 0);
    }

    public enum Mode {
        /** Semi-sync is left to the operator. */
        UNMANAGED,
        ASYNC,
        LOSSLESS,
        /** Only replicas outside the primary's data center acknowledge. */
        LOSSLESS_CROSS_DC;

        /** Parses a value of the setting, and throws {@link IllegalArgumentException} for any other word. */
        public static Mode of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
        }

        public boolean isLossless() {
            return this == LOSSLESS || this == LOSSLESS_CROSS_DC;
        }

        /** The value of the setting. */
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public boolean isManaged() {
        return mode != Mode.UNMANAGED;
    }

    public boolean isLossless() {
        return mode.isLossless();
    }

    /** Whether a primary that restarts read-only with all its transactions is made writable again. */
    public boolean reopensPrimary() {
        return isLossless();
    }

    /** The number of acknowledgements that this server can wait for. MariaDB always waits for one. */
    public int countFor(Instance primary) {
        return primary.version().isMariaDb() ? 1 : acknowledgements;
    }

    /** The source-side variables of a lossless primary that waits for this many replicas. */
    public static SemiSyncSettings sourceSettings(int count) {
        return new SemiSyncSettings(TIMEOUT, count, /* waitsAlone= */ true, /* isLossless= */ true);
    }
}
