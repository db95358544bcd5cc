/** Jobs: durable plans of work on one cluster or many. Start with {@link io.quorate.model.jobs.Job}. */
@NullMarked
package io.quorate.model.jobs;

import org.jspecify.annotations.NullMarked;
