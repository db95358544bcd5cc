/** Alerts, the receivers to which they are sent, and the state of their delivery. */
@NullMarked
package io.quorate.model.alerts;

import org.jspecify.annotations.NullMarked;
