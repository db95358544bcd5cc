/**
 * Decides which alerts to send, without I/O, clocks or threads.
 *
 * <p>Start at {@link io.quorate.alerts.plan.AlertEngine}.
 */
@NullMarked
package io.quorate.alerts.plan;

import org.jspecify.annotations.NullMarked;
