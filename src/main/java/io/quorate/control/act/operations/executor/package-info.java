/**
 * Executes a plan stage by stage, with the servers of a stage in parallel. Leadership is checked before each step that
 * changes a server. The plan's failure policies decide whether execution continues after a failed step.
 *
 * <p>Read {@link io.quorate.control.act.operations.executor.PlanExecutor} first.
 */
@NullMarked
package io.quorate.control.act.operations.executor;

import org.jspecify.annotations.NullMarked;
