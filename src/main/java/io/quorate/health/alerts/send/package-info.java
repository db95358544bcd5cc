/** Formats notifications for each type of receiver, and sends them. Every call that sends blocks. */
@NullMarked
package io.quorate.health.alerts.send;

import org.jspecify.annotations.NullMarked;
