/**
 * The recovery that gives the replicas of a failed server a new source when no primary has to be promoted.
 *
 * <p>{@link io.quorate.control.act.recovery.plan.relocation} decides which replica moves where; this package runs those
 * plans.
 *
 * <p>Read {@link io.quorate.control.act.recovery.run.relocation.Relocation} first.
 */
@NullMarked
package io.quorate.control.act.recovery.run.relocation;

import org.jspecify.annotations.NullMarked;
