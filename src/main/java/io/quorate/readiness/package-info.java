/** Answers {@code readiness} and {@code why} from the current view of the fleet. */
@NullMarked
package io.quorate.readiness;

import org.jspecify.annotations.NullMarked;
