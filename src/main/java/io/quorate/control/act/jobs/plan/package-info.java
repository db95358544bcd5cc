/**
 * Plans jobs and decides whether their next step is safe, without clock or I/O. Start with
 * {@link io.quorate.control.act.jobs.plan.JobPlanner}.
 */
@NullMarked
package io.quorate.control.act.jobs.plan;

import org.jspecify.annotations.NullMarked;
