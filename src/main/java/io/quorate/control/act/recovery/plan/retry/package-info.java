/**
 * Plans how to repoint a replica that is blocked, or that a recovery left pending.
 *
 * <p>Does no I/O and reads no clock. Start with {@link io.quorate.control.act.recovery.plan.retry.RetryPlanner}.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.retry;

import org.jspecify.annotations.NullMarked;
