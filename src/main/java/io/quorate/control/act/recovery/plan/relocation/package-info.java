/**
 * Plans new sources for the replicas of a failed intermediate source or Group Replication member. No server is
 * promoted.
 *
 * <p>This package decides the targets, their order and the fallbacks; {@code control.act.operations.plan.move} decides how a
 * replica is moved. Does no I/O and reads no clock.
 *
 * <p>Start with {@link io.quorate.control.act.recovery.plan.relocation.IntermediatePlanner}.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.relocation;

import org.jspecify.annotations.NullMarked;
