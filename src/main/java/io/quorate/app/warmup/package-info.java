/**
 * Runs simulated failovers on a temporary node, so that the first real failover does not wait for class loading. Start
 * with {@link io.quorate.app.warmup.WarmUpSchedule}.
 */
@NullMarked
package io.quorate.app.warmup;

import org.jspecify.annotations.NullMarked;
