/**
 * Operations on single servers: replication threads, delay, semi-sync, read-only mode, binary logs and queries.
 *
 * <p>The planners are pure functions and do not connect to servers.
 * {@link io.quorate.control.act.operations.plan.server.SemiSyncBalance} has the rules for semi-sync.
 */
@NullMarked
package io.quorate.control.act.operations.plan.server;

import org.jspecify.annotations.NullMarked;
