package io.quorate.service.port;

import io.quorate.model.findings.FindingsReport;
import java.time.Instant;
import java.util.List;

/** The source of the findings that every interface shows. */
public interface FindingQueries {

    /** Reports no findings, and marks the report as incomplete. */
    FindingQueries NONE = () -> new FindingsReport(Instant.EPOCH, false, List.of(), List.of());

    /** Returns the current findings without waiting for I/O. */
    FindingsReport report();
}
