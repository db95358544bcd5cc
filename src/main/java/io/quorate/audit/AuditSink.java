package io.quorate.audit;

import io.quorate.model.Printable;
import io.quorate.statemachine.AuditChange.Entry;
import java.io.IOException;

/** A place of this node where audit records are written. Called by one thread at a time; may block. */
interface AuditSink {

    /** @param clusterName of the server the record is about; empty when not known */
    void write(Entry entry, String clusterName) throws IOException;

    /** What an operator calls it. */
    String name();

    /** In one line: what people type may contain anything. */
    static String oneLine(String text) {
        return Printable.line(text.replaceAll("[\\t\\r\\n]+", " "));
    }
}
