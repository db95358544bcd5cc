/**
 * Predicts the recovery from a real or simulated server failure: which gates (precondition checks) it would pass, which
 * replica it would promote, its steps, and which transactions would be lost.
 *
 * <p>A simulated failure goes through the same analyzer, gates and planners as a real one, so the prediction follows
 * the same rules as the recovery. Start with {@link io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluator}.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.readiness;

import org.jspecify.annotations.NullMarked;
