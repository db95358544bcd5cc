package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.text;
import static io.quorate.config.catalogue.Draft.texts;

import java.util.List;

/** Matching of servers without GTID, by markers in the binary log. */
final class PseudoGtidKeys {

    static final List<Key> KEYS = List.of(
            flag("AutoPseudoGTID", false)
                    .restart()
                    .says("Inject Pseudo-GTID entries on the writable primary of each cluster that has a"
                            + " position-based replica. Also sets the four keys below."),
            text("PseudoGTIDPattern").says("Regular expression that matches a Pseudo-GTID entry; empty = off."),
            flag("PseudoGTIDPatternIsFixedSubstring", false).says("Treat `PseudoGTIDPattern` as a literal substring."),
            text("PseudoGTIDMonotonicHint").says("Substring that marks Pseudo-GTID entries as ascending."),
            text("DetectPseudoGTIDQuery")
                    .restart()
                    .says("Query that returns 1 if Pseudo-GTID entries are being injected."),
            count("BinlogEventsChunkSize", 10_000).atLeast(1).says("Events read from a binary log at a time."),
            texts("SkipBinlogEventsContaining")
                    .says("Events that contain any of these strings are skipped when logs are matched."));

    private PseudoGtidKeys() {}
}
