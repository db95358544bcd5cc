/**
 * Immutable plans, and the rules for which server can replicate from which. A plan is a sequence of stages. Each stage
 * runs {@link io.quorate.control.act.operations.plan.Step}s on several servers in parallel. A plan can be printed,
 * tested and compared before it is executed.
 *
 * <p>This package does not connect to servers, read a clock or analyze failures. Start at
 * {@link io.quorate.control.act.operations.plan.Plan}.
 */
@NullMarked
package io.quorate.control.act.operations.plan;

import org.jspecify.annotations.NullMarked;
