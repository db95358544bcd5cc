package io.quorate.consensus.audit;

import io.quorate.consensus.statemachine.AuditChange.Entry;
import io.quorate.model.Printable;
import java.io.IOException;

/** A local destination for audit records. Called by one thread at a time; may block. */
interface AuditSink {

    /**
     * Writes one record.
     *
     * @param clusterName the cluster of the affected server; empty if unknown
     */
    void write(Entry entry, String clusterName) throws IOException;

    /** The name used in error messages. */
    String name();

    /** Removes line breaks and tabs and escapes control characters, because the text may contain user input. */
    static String oneLine(String text) {
        return Printable.escapeLine(text.replaceAll("[\\t\\r\\n]+", " "));
    }
}
