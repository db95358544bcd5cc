/** Plans drills, decides when they are due and judges their results. Start with {@link io.quorate.jobs.plan.drill.DrillPlanner}. */
@NullMarked
package io.quorate.jobs.plan.drill;

import org.jspecify.annotations.NullMarked;
