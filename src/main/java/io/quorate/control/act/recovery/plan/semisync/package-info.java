/**
 * Decides the semi-sync settings of a running cluster, for the reconciler and for semi-sync recoveries. Does no I/O and
 * reads no clock.
 *
 * <p>A {@link io.quorate.control.act.recovery.plan.semisync.SemiSyncGoal} and the probes give the wanted state, and
 * {@link io.quorate.control.act.recovery.plan.semisync.SemiSyncPlanner} orders the steps to that state.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.semisync;

import org.jspecify.annotations.NullMarked;
