/** Runs drills: a takeover and back under a canary writer. Start with {@link io.quorate.control.act.jobs.drill.DrillJob}. */
@NullMarked
package io.quorate.control.act.jobs.drill;

import org.jspecify.annotations.NullMarked;
