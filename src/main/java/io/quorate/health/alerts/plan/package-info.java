/**
 * Decides which alerts to send, without I/O, clocks or threads.
 *
 * <p>Start at {@link io.quorate.health.alerts.plan.AlertEngine}.
 */
@NullMarked
package io.quorate.health.alerts.plan;

import org.jspecify.annotations.NullMarked;
