package io.quorate.model;

/**
 * Records that a failover has promoted a server without commits that clients may have seen succeed. An entry of that
 * server.
 */
public record LostCommits(Certainty certainty, String recoveryUid) implements RecordEntry {

    public static final String TAG = "lost-commits";

    public enum Certainty {
        /** Quorate cannot prove that the server has every acknowledged commit. */
        POSSIBLE,
        /** Quorate has seen transactions that the server lacks. */
        KNOWN
    }
}
