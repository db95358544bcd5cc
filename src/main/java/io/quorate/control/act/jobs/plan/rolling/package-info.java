/**
 * Plans rolling restarts and upgrades, without clock or I/O. Start with
 * {@link io.quorate.control.act.jobs.plan.rolling.RollingPlanner}.
 */
@NullMarked
package io.quorate.control.act.jobs.plan.rolling;

import org.jspecify.annotations.NullMarked;
