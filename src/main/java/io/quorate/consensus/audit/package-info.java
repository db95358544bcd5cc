/**
 * The audit log. Every requested change is recorded in the replicated log, and also in a file and in syslog if
 * configured.
 *
 * <p>Auditing never blocks a change. A record that cannot be written is reported in this node's log file, and the
 * change proceeds.
 *
 * <p>Start at {@link io.quorate.consensus.audit.Audit}, then {@link io.quorate.consensus.audit.AuditTrail}.
 */
@NullMarked
package io.quorate.consensus.audit;

import org.jspecify.annotations.NullMarked;
