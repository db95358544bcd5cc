/**
 * The failover of a primary: promotes one replica and repoints the others, as blocking code on the recovery's thread.
 *
 * <p>{@link io.quorate.control.act.recovery.plan} chooses the candidate and plans the steps; this package runs them in
 * order and checks their results. It contains no SQL, and takes time and threads only from
 * {@link io.quorate.base.concurrent.Tasks}.
 *
 * <p>Read {@link io.quorate.control.act.recovery.run.failover.PrimaryFailover} first, then {@code FailedPrimary} and
 * {@code Repointing}.
 */
@NullMarked
package io.quorate.control.act.recovery.run.failover;

import org.jspecify.annotations.NullMarked;
