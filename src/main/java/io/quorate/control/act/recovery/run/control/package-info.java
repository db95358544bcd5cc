/**
 * Starts recoveries of every kind, takes each from the detection of the failure to its last hook, and resumes those
 * that were interrupted. The work on servers is done by a {@link io.quorate.control.act.recovery.run.Procedure}.
 *
 * <p>Start with {@link io.quorate.control.act.recovery.run.control.RecoveryLifecycle}.
 */
@NullMarked
package io.quorate.control.act.recovery.run.control;

import org.jspecify.annotations.NullMarked;
