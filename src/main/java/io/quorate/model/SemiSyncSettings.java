package io.quorate.model;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a semi-sync source that decide what an acknowledged commit guarantees.
 *
 * @param waitsAlone whether commits wait for acknowledgements even while too few replicas are connected
 *     ({@code rpl_semi_sync_source_wait_no_replica})
 * @param isLossless whether the wait point is {@code AFTER_SYNC}
 */
public record SemiSyncSettings(Duration timeout, int waitForReplicas, boolean waitsAlone, boolean isLossless) {

    public static SemiSyncSettings of(SemiSync state) {
        return new SemiSyncSettings(
                state.sourceTimeout(), state.waitForReplicas(), state.waitsWithoutReplicas(), state.isLossless());
    }

    /**
     * Returns the settings that give a new primary the old primary's guarantee. No setting is weakened, and the
     * acknowledgement count is not raised above the number of semi-sync replicas.
     *
     * @return empty if the successor's settings should not change
     */
    public static Optional<SemiSyncSettings> forNewPrimary(
            SemiSync oldPrimary, SemiSync successor, long semiSyncReplicas) {
        return oldPrimary.sourceEnabled() && canEnableWithoutBlocking(successor, semiSyncReplicas)
                ? Optional.of(of(oldPrimary).mergedWith(successor, semiSyncReplicas))
                        .filter(mergedSettings -> !mergedSettings.equals(of(successor)))
                : Optional.empty();
    }

    /** Whether the server could enable semi-sync without blocking its commits. */
    public static boolean canEnableWithoutBlocking(SemiSync server, long semiSyncReplicas) {
        return server.isAvailable() && semiSyncReplicas >= Math.max(1, server.waitForReplicas());
    }

    /**
     * Merges these settings with the successor's, taking the stricter value of each setting. The acknowledgement count
     * is not raised above the number of semi-sync replicas.
     */
    public SemiSyncSettings mergedWith(SemiSync successor, long semiSyncReplicas) {
        return new SemiSyncSettings(
                Collections.max(List.of(timeout, successor.sourceTimeout())),
                (int) Math.max(successor.waitForReplicas(), Math.min(waitForReplicas, semiSyncReplicas)),
                waitsAlone || successor.waitsWithoutReplicas(),
                isLossless || successor.isLossless());
    }
}
