/** Plans drills, decides when they are due and judges their results. Start with {@link io.quorate.control.act.jobs.plan.drill.DrillPlanner}. */
@NullMarked
package io.quorate.control.act.jobs.plan.drill;

import org.jspecify.annotations.NullMarked;
