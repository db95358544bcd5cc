/**
 * Runs jobs on the leader. The code blocks, and uses time and threads only through {@code Tasks}. Start with
 * {@link io.quorate.control.act.jobs.JobDefinition}.
 */
@NullMarked
package io.quorate.control.act.jobs;

import org.jspecify.annotations.NullMarked;
