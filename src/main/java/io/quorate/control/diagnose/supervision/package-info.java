/**
 * Routes observations to one {@code Supervisor} per replication cluster, which analyses and publishes the topology,
 * requests emergency probes and decides when to start a recovery.
 *
 * <p>The rules of diagnosis and recovery are elsewhere. This code runs in mailboxes, and never blocks or calls a
 * server.
 *
 * <p>Start with {@link io.quorate.control.diagnose.supervision.Supervisors}.
 */
@NullMarked
package io.quorate.control.diagnose.supervision;

import org.jspecify.annotations.NullMarked;
