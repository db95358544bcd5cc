/**
 * Executes a plan stage by stage, the servers of a stage in parallel. Leadership is checked before each step that
 * changes a server. The plan decides what a failed step means.
 *
 * <p>Read {@link io.quorate.operations.executor.PlanExecutor} first.
 */
@NullMarked
package io.quorate.operations.executor;

import org.jspecify.annotations.NullMarked;
