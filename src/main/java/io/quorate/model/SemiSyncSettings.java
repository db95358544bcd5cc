package io.quorate.model;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a semi-sync source that decide what an acknowledged commit guarantees.
 *
 * @param waitsAlone {@code rpl_semi_sync_source_wait_no_replica}
 * @param isLossless whether the wait point is {@code AFTER_SYNC}
 */
public record SemiSyncSettings(Duration timeout, int waitForReplicas, boolean waitsAlone, boolean isLossless) {

    public static SemiSyncSettings of(SemiSync state) {
        return new SemiSyncSettings(
                state.sourceTimeout(), state.waitForReplicas(), state.waitsAlone(), state.isLossless());
    }

    /**
     * What a new primary needs to guarantee as much as the old one. Nothing is weakened, and nothing is raised beyond what
     * its replicas can acknowledge.
     *
     * @return empty if the successor's settings stay
     */
    public static Optional<SemiSyncSettings> inherited(SemiSync old, SemiSync successor, long acknowledgers) {
        if (!old.sourceEnabled()
                || !successor.isAvailable()
                || acknowledgers < Math.max(1, successor.waitForReplicas())) {
            return Optional.empty();
        }
        SemiSyncSettings wanted = new SemiSyncSettings(
                Collections.max(List.of(old.sourceTimeout(), successor.sourceTimeout())),
                (int) Math.max(successor.waitForReplicas(), Math.min(old.waitForReplicas(), acknowledgers)),
                old.waitsAlone() || successor.waitsAlone(),
                old.isLossless() || successor.isLossless());
        return wanted.equals(of(successor)) ? Optional.empty() : Optional.of(wanted);
    }
}
