/**
 * Sends findings and recoveries to the configured receivers. {@code health.alerts.plan} decides what to send, and
 * {@code health.alerts.send} speaks the protocols. This package runs both on threads that no recovery uses.
 *
 * <p>Start at {@link io.quorate.health.alerts.AlertService}.
 */
@NullMarked
package io.quorate.health.alerts;

import org.jspecify.annotations.NullMarked;
