/** Returns all servers that have dropped out of a cluster. Start with {@link io.quorate.control.act.jobs.rejoin.RejoinJob}. */
@NullMarked
package io.quorate.control.act.jobs.rejoin;

import org.jspecify.annotations.NullMarked;
