package io.quorate.config.keys;

import java.util.List;

/** Keys for matching servers without GTIDs by Pseudo-GTID entries in the binary log. */
public final class PseudoGtidKeys {

    static final Area AREA = new Area("Pseudo-GTID");

    public static final Key<Boolean> AUTO_PSEUDO_GTID = AREA.flag("AutoPseudoGTID", false)
            .requiresRestart()
            .doc("Inject Pseudo-GTID entries on a cluster's writable primary if any of the cluster's replicas"
                    + " replicates by file and position. Also sets `PseudoGTIDPattern`,"
                    + " `PseudoGTIDPatternIsFixedSubstring`, `PseudoGTIDMonotonicHint` and"
                    + " `DetectPseudoGTIDQuery`.");
    public static final Key<String> PSEUDO_GTID_PATTERN =
            AREA.text("PseudoGTIDPattern").doc("Regular expression that matches a Pseudo-GTID entry; empty = off.");
    public static final Key<Boolean> PSEUDO_GTID_PATTERN_IS_FIXED_SUBSTRING = AREA.flag(
                    "PseudoGTIDPatternIsFixedSubstring", false)
            .doc("Treat `PseudoGTIDPattern` as a literal substring.");
    public static final Key<String> PSEUDO_GTID_MONOTONIC_HINT = AREA.text("PseudoGTIDMonotonicHint")
            .doc("Substring that identifies the Pseudo-GTID entries whose values are in ascending order.");
    public static final Key<String> DETECT_PSEUDO_GTID_QUERY =
            AREA.text("DetectPseudoGTIDQuery").doc("Query that returns 1 if Pseudo-GTID entries are being injected.");
    public static final Key<Integer> BINLOG_EVENTS_CHUNK_SIZE = AREA.nonNegativeInteger("BinlogEventsChunkSize", 10_000)
            .atLeast(1)
            .doc("Events read from a binary log at a time.");
    public static final Key<List<String>> SKIP_BINLOG_EVENTS_CONTAINING = AREA.textList("SkipBinlogEventsContaining")
            .doc("Events that contain any of these strings are skipped when Quorate compares the binary logs"
                    + " of two servers.");

    private PseudoGtidKeys() {}
}
