/**
 * Code shared by the recovery procedures.
 *
 * <p>The subpackage {@code control} starts a recovery and runs its lifecycle. The subpackages {@code failover},
 * {@code takeover}, {@code relocation} and {@code adjustment} implement
 * {@link io.quorate.control.act.recovery.run.Procedure}. A procedure runs the plans of
 * {@code control.act.recovery.plan} on the servers, and records each step in the timeline.
 *
 * <p>This code ranks no candidates and contains no SQL. It blocks, and takes time and threads only from
 * {@link io.quorate.base.concurrent.Tasks}.
 *
 * <p>Start with {@link io.quorate.control.act.recovery.run.control.RecoveryLifecycle}.
 */
@NullMarked
package io.quorate.control.act.recovery.run;

import org.jspecify.annotations.NullMarked;
