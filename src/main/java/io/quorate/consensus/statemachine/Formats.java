package io.quorate.consensus.statemachine;

import io.quorate.model.RecoveryRecord;
import java.util.Optional;

/**
 * Versions of the format of log entries and snapshots. Each node advertises the newest format that it supports, and a
 * format is used only when every member of the Raft cluster supports it.
 *
 * <p>A new {@link Change} type needs a new format, declared by {@link Change#format()}. A new format is also needed
 * when an existing type gains a field or enum constant, or when applying it gives a different result than before.
 */
public final class Formats {

    /** The format of the first release. Nodes of that release do not advertise a format. */
    public static final int V1 = 1;

    public static final int V2 = 2;

    public static final int V3 = 3;

    public static final int V4 = 4;

    public static final int V5 = 5;

    public static final int V6 = 6;

    public static final int V7 = 7;

    public static final int V8 = 8;

    public static final int V9 = 9;

    public static final int V10 = 10;

    public static final int V11 = 11;

    /** Every running node must support this format. Stores and backups of older formats still open. */
    public static final int MINIMUM = V7;

    /** What to do about a running node that lacks {@link #MINIMUM}. */
    public static final String UPGRADE_REMEDY =
            "Stop that node and upgrade it. A rolling upgrade must pass through release a77984fd8 on all nodes";

    /** The newest format that this build reads and writes. */
    public static final int CURRENT = V11;

    private Formats() {}

    /** The oldest format that can store the result. */
    static int neededBy(RecoveryRecord.Result result) {
        if (result.writeOutageMillis().isPresent()) {
            return V11;
        }
        return result.needsFormat8() ? V8 : V1;
    }

    /** The result without the fields that the format lacks. */
    public static RecoveryRecord.Result storedIn(int format, RecoveryRecord.Result result) {
        RecoveryRecord.Result stored = format < V11 ? result.withWriteOutage(Optional.empty()) : result;
        return format < V8 ? stored.withoutFormat8() : stored;
    }

    /** The data is intact, but was written by a newer build. */
    public static final class Unsupported extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private Unsupported(int format) {
            super("the Raft cluster uses log format " + format + " and this build supports up to " + CURRENT
                    + ": upgrade this node");
        }
    }

    static void requireSupported(int format) {
        if (format > CURRENT) {
            throw new Unsupported(format);
        }
    }
}
