/**
 * Decides whether a recovery may start. {@link io.quorate.control.act.recovery.plan.gate.Gate} lists the conditions,
 * and a {@link io.quorate.control.act.recovery.plan.gate.Check} is the result for one of them. A recovery stops at the
 * first failed check; the commands {@code health.readiness} and {@code why} show all checks.
 *
 * <p>{@link io.quorate.control.act.recovery.plan.gate.RecoveryGate} evaluates the conditions that depend on switches,
 * filters, downtimes and other recoveries. The {@code health.readiness} package evaluates the rest for display.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.gate;

import org.jspecify.annotations.NullMarked;
