/**
 * Plans rolling restarts and upgrades, without clock or I/O. Start with
 * {@link io.quorate.jobs.plan.rolling.RollingPlanner}.
 */
@NullMarked
package io.quorate.jobs.plan.rolling;

import org.jspecify.annotations.NullMarked;
