/**
 * What the recovery procedures share. {@code control} starts a recovery and runs its lifecycle. The work on servers is
 * a {@link io.quorate.recovery.run.Procedure} in {@code failover}, {@code takeover}, {@code relocation} or
 * {@code adjustment}, which runs the plans of {@code recovery.plan} and records each step in the timeline.
 *
 * <p>This code ranks no candidates and contains no SQL. It blocks, and takes time and threads only from
 * {@link io.quorate.concurrent.Tasks}.
 *
 * <p>Start with {@link io.quorate.recovery.run.control.RecoveryLifecycle}.
 */
@NullMarked
package io.quorate.recovery.run;

import org.jspecify.annotations.NullMarked;
