package io.quorate.control.act.operations.plan.pseudogtid;

import java.util.List;

/**
 * The configuration of Pseudo-GTID matching.
 *
 * @param pattern built from {@code PseudoGTIDPattern} and its related keys
 * @param skipTexts events that contain one of these texts are not compared ({@code SkipBinlogEventsContaining})
 * @param chunkSize how many events are read at a time ({@code BinlogEventsChunkSize})
 */
public record PseudoGtidSettings(PseudoGtidPattern pattern, List<String> skipTexts, int chunkSize) {

    /** Pseudo-GTID is not configured. */
    public static final PseudoGtidSettings NONE = new PseudoGtidSettings(PseudoGtidPattern.NONE, List.of(), 10_000);

    public PseudoGtidSettings {
        skipTexts = List.copyOf(skipTexts);
        if (chunkSize < 1) {
            throw new IllegalArgumentException("BinlogEventsChunkSize must be at least 1, but is " + chunkSize);
        }
    }
}
