/**
 * Sends findings and recoveries to the configured receivers. {@code alerts.plan} decides what to send, and
 * {@code alerts.send} speaks the protocols. This package runs both on threads that no recovery uses.
 *
 * <p>Start at {@link io.quorate.alerts.AlertService}.
 */
@NullMarked
package io.quorate.alerts;

import org.jspecify.annotations.NullMarked;
