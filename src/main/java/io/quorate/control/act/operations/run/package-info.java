/**
 * Runs an operation from request to report: idempotency, server locks, planning and dry runs.
 *
 * <p>Read {@link io.quorate.control.act.operations.run.OperationRun} first.
 */
@NullMarked
package io.quorate.control.act.operations.run;

import org.jspecify.annotations.NullMarked;
