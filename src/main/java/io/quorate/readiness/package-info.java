/** Answers the {@code readiness} and {@code why} commands from the current view of the fleet. */
@NullMarked
package io.quorate.readiness;

import org.jspecify.annotations.NullMarked;
