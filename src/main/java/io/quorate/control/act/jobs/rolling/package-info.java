/** Runs the steps of rolling restarts and upgrades. Start with {@link io.quorate.control.act.jobs.rolling.RollingRestart}. */
@NullMarked
package io.quorate.control.act.jobs.rolling;

import org.jspecify.annotations.NullMarked;
