/** Runs drills: a takeover and back under a canary writer. Start with {@link io.quorate.jobs.drill.DrillJob}. */
@NullMarked
package io.quorate.jobs.drill;

import org.jspecify.annotations.NullMarked;
