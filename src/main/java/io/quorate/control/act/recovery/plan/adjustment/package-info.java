/**
 * Plans recoveries for a reachable primary that does not take writes, because it is read-only or waits for semi-sync
 * acknowledgements that no replica sends. These recoveries change settings and promote no server.
 *
 * <p>Does no I/O and reads no clock. If no setting would change, there is no plan, so no needless recovery starts.
 *
 * <p>Start with {@link io.quorate.control.act.recovery.plan.adjustment.Adjustment}.
 */
@NullMarked
package io.quorate.control.act.recovery.plan.adjustment;

import org.jspecify.annotations.NullMarked;
