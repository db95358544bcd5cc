/**
 * Runs simulated failovers on a temporary node, so that the first real failover does not wait for class loading. Start
 * with {@link io.quorate.app.rehearsal.WarmUpSchedule}.
 */
@NullMarked
package io.quorate.app.rehearsal;

import org.jspecify.annotations.NullMarked;
