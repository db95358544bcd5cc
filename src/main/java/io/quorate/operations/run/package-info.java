/**
 * Runs an operation from request to report: idempotency, server locks, planning and dry runs.
 *
 * <p>Read {@link io.quorate.operations.run.OperationRun} first.
 */
@NullMarked
package io.quorate.operations.run;

import org.jspecify.annotations.NullMarked;
