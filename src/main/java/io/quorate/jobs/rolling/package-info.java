/** Runs the steps of rolling restarts and upgrades. Start with {@link io.quorate.jobs.rolling.RollingRestart}. */
@NullMarked
package io.quorate.jobs.rolling;

import org.jspecify.annotations.NullMarked;
