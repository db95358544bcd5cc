/**
 * Plans recoveries for a reachable primary that is read-only.
 * These recoveries change settings and promote no server.
 *
 * <p>Does no I/O and reads no clock. If no setting would change, there is no plan, so no needless recovery starts.
 *
 * <p>Start with {@link io.quorate.control.act.recovery.plan.adjustment.Adjustment}.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.adjustment;

import org.jspecify.annotations.NullMarked;
