/**
 * Plans a takeover, in which a replica (the "target") replaces a healthy primary with a minimal write outage (the
 * "window").
 *
 * <ol>
 *   <li>All servers are probed, and {@link io.quorate.control.act.recovery.plan.takeover.PreFlight} lists every obstacle.
 *   <li>The other replicas move below the target while the primary still takes writes.
 *   <li>The target catches up with a recent position of the primary. If it cannot, the window does not start.
 *   <li>The window: the primary is set read-only, the target executes the remaining transactions and is made writable.
 *       Any failure makes the primary writable again.
 *   <li>The target drops its source, the old primary becomes its replica, and the remaining replicas follow.
 * </ol>
 *
 * <p>The target drops its source only after it is writable. Writes by privileged accounts on the old primary therefore
 * still replicate, and the window needs only four round trips. Once the target is writable, the takeover cannot be
 * rolled back. A node that resumes an interrupted takeover completes it if the target is writable and otherwise rolls
 * it back; that node never makes the target writable itself.
 *
 * <p>Does no I/O and reads no clock. Start with {@link io.quorate.control.act.recovery.plan.takeover.TakeoverPlanner}.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.takeover;

import org.jspecify.annotations.NullMarked;
