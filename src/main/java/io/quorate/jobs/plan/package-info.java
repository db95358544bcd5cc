/**
 * Plans jobs and decides whether their next step is safe, without clock or I/O. Start with
 * {@link io.quorate.jobs.plan.JobPlanner}.
 */
@NullMarked
package io.quorate.jobs.plan;

import org.jspecify.annotations.NullMarked;
