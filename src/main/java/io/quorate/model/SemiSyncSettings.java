package io.quorate.model;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of a semi-sync source that decide what an acknowledged commit guarantees.
 *
 * @param waitsAlone whether commits wait for acknowledgements even while too few replicas are connected
 *     ({@code rpl_semi_sync_source_wait_no_replica})
 * @param isLossless whether the wait point is {@code AFTER_SYNC}
 */
public record SemiSyncSettings(Duration timeout, int waitForReplicas, boolean waitsAlone, boolean isLossless) {

    /**
     * The tag that holds the semi-sync settings still to be applied to a new primary, which had too few semi-sync
     * replicas at its promotion. Its value is {@link #toTag}.
     */
    public static final String PENDING_TAG = "semi-sync-pending";

    private static final Pattern TAG_VALUE_PATTERN =
            Pattern.compile("(\\d{1,19})ms/(\\d{1,9})/(wait_no_replica|fall_back)/(AFTER_SYNC|AFTER_COMMIT)");

    /** Empty for a value that {@link #toTag} did not write. */
    public static Optional<SemiSyncSettings> parse(String text) {
        Matcher matcher = TAG_VALUE_PATTERN.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        BigInteger millis = new BigInteger(matcher.group(1)).min(BigInteger.valueOf(Long.MAX_VALUE));
        return Optional.of(new SemiSyncSettings(
                Duration.ofMillis(millis.longValue()),
                Integer.parseInt(matcher.group(2)),
                matcher.group(3).equals("wait_no_replica"),
                matcher.group(4).equals("AFTER_SYNC")));
    }

    /** The result is stored in tags, so its format must not change. */
    public String toTag() {
        return timeout.toMillis() + "ms/" + waitForReplicas + (waitsAlone ? "/wait_no_replica" : "/fall_back")
                + (isLossless ? "/AFTER_SYNC" : "/AFTER_COMMIT");
    }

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
