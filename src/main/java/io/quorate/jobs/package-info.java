/**
 * Runs jobs on the leader. The code blocks, and uses time and threads only through {@code Tasks}. Start with
 * {@link io.quorate.jobs.JobDefinition}.
 */
@NullMarked
package io.quorate.jobs;

import org.jspecify.annotations.NullMarked;
