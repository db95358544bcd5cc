/**
 * Plans the steps from a server's state to its cluster's intent, both during a recovery and after it. Start at
 * {@link io.quorate.control.act.recovery.plan.converge.Convergence}, or for a primary that was left read-only at
 * {@link io.quorate.control.act.recovery.plan.converge.PrimaryWrites}.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.converge;

import org.jspecify.annotations.NullMarked;
