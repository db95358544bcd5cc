/**
 * Plans the replacement of a failed primary: compares its replicas, selects the successor, and builds the steps that
 * stop, catch up, promote and repoint them. Takeovers, relocations and readiness reuse the candidate selection.
 *
 * <p>Does no I/O and reads no clock. Start with
 * {@link io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner}.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.failover;

import org.jspecify.annotations.NullMarked;
