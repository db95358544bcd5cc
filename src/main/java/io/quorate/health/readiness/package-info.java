/** Answers the {@code health.readiness} and {@code why} commands from the current view of the fleet. */
@NullMarked
package io.quorate.health.readiness;

import org.jspecify.annotations.NullMarked;
