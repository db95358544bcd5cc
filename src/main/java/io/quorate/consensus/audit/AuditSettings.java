package io.quorate.consensus.audit;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where audit records are written.
 *
 * @param isReplicated whether to write to the replicated log, so that every node's API shows the records
 *     ({@code AuditToBackendDB})
 * @param file a file on the node that made the change ({@code AuditLogFile})
 * @param toSyslog whether to write to that node's syslog ({@code AuditToSyslog})
 */
public record AuditSettings(boolean isReplicated, Optional<Path> file, boolean toSyslog) {}
