/**
 * Decides which background repair a server needs, by comparing what was observed with its replicated status and tags.
 *
 * <p>Pure: no clock, I/O or logging.
 *
 * <p>Read {@link io.quorate.control.act.reconcile.plan.RepairRules} first.
 */
@NullMarked
package io.quorate.control.act.reconcile.plan;

import org.jspecify.annotations.NullMarked;
