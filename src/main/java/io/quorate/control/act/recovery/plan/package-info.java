/**
 * Plans recoveries. This package holds the types that the planners share with their callers: the operator's
 * {@link io.quorate.control.act.recovery.plan.RecoveryPolicy}, the replicas' positions, and the result, which is a
 * {@link io.quorate.control.act.recovery.plan.RecoveryPlan} or a {@link io.quorate.control.act.recovery.plan.Refusal}.
 *
 * <ul>
 *   <li>{@code gate}: whether a recovery may start
 *   <li>{@code failover}: replacing a failed primary
 *   <li>{@code takeover}: replacing a healthy primary
 *   <li>{@code relocation}: moving the replicas of a failed intermediate source or group member
 *   <li>{@code adjustment}: correcting the settings of a reachable primary
 *   <li>{@code retry}: repointing blocked and pending replicas
 *   <li>{@code health.readiness}: predicting a recovery
 * </ul>
 *
 * <p>Planners do no I/O, read no clock and record nothing. They check all constraints before the first step.
 */
@NullMarked
package io.quorate.control.act.recovery.plan;

import org.jspecify.annotations.NullMarked;
