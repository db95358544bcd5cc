/**
 * Operations on single servers: replication threads, delay, semi-sync, read-only mode, binary logs and queries.
 *
 * <p>The planners are pure functions and do not connect to servers.
 */
@NullMarked
package io.quorate.control.act.operations.plan.server;

import org.jspecify.annotations.NullMarked;
