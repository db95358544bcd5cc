/**
 * A node's continuous health checks of itself, and the transfer of leadership away from a node that fails them. No
 * check blocks on the resource that it tests. Time is counted in ticks, so a pause of the process or a step of the
 * clock is not mistaken for a failure.
 *
 * <p>Read {@link io.quorate.control.diagnose.supervision.health.HealthMonitor} first.
 */
@NullMarked
package io.quorate.control.diagnose.supervision.health;

import org.jspecify.annotations.NullMarked;
