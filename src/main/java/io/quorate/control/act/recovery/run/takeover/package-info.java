/**
 * Replaces a primary on an operator's command. {@link io.quorate.control.act.recovery.run.takeover.TakeoverService} is
 * the entry point for graceful takeovers, forced failovers and their dry runs.
 *
 * <p>A graceful takeover is registered as a recovery of the kind {@code TAKEOVER}. This keeps other recoveries out of
 * the cluster, and lets the next leader finish the takeover with
 * {@link io.quorate.control.act.recovery.run.takeover.TakeoverConvergence}. The steps are planned in
 * {@code control.act.recovery.plan.takeover}.
 *
 * <p>Read {@link io.quorate.control.act.recovery.run.takeover.PlannedTakeover} first.
 */
@NullMarked
package io.quorate.control.act.recovery.run.takeover;

import org.jspecify.annotations.NullMarked;
