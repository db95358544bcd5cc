/**
 * A node's continuous checks of its own abilities, and the transfer of leadership away from a node that fails them.
 * Nothing here waits for what it checks. Time is counted in ticks, so a pause of the process or a step of the clock is
 * not mistaken for a failure.
 *
 * <p>Read {@link io.quorate.supervision.health.HealthMonitor} first.
 */
@NullMarked
package io.quorate.supervision.health;

import org.jspecify.annotations.NullMarked;
