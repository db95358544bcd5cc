package io.quorate.control.act.reconcile.plan;

import io.quorate.model.Instance;
import io.quorate.model.ReservedTags;

/**
 * The state of a primary that an isolated Quorate node set read-only. Stored as text in the server's
 * {@code isolation-fence} tag.
 *
 * @param binlogEnd where the server's binary log ended; any later write or restart makes this record obsolete
 * @param hadSemiSync whether the source side of semi-sync was enabled; fencing suspends it to release the
 *     commits that are waiting for an acknowledgement
 */
public record IsolationFence(String binlogEnd, boolean hadSemiSync) {
    public static final String TAG = ReservedTags.ISOLATION_FENCE;

    private static final String SEMI_SYNC_SUFFIX = " semi-sync";

    public static IsolationFence parse(String text) {
        boolean hadSemiSync = text.endsWith(SEMI_SYNC_SUFFIX);
        return new IsolationFence(
                hadSemiSync ? text.substring(0, text.length() - SEMI_SYNC_SUFFIX.length()) : text, hadSemiSync);
    }

    public String text() {
        return binlogEnd + (hadSemiSync ? SEMI_SYNC_SUFFIX : "");
    }

    public boolean isStillValidFor(Instance server) {
        return server.isReadOnly()
                && server.binaryLog().coordinates().toString().equals(binlogEnd);
    }
}
