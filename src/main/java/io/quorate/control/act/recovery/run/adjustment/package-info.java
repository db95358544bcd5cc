/**
 * The recovery that changes settings on a running primary or on its replicas.
 *
 * <p>{@link io.quorate.control.act.recovery.plan.adjustment} decides what to change; this package runs that plan.
 *
 * <p>Read {@link io.quorate.control.act.recovery.run.adjustment.SettingsAdjustment} first.
 */
@NullMarked
package io.quorate.control.act.recovery.run.adjustment;

import org.jspecify.annotations.NullMarked;
