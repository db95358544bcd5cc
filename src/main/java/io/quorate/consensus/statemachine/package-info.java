/**
 * The replicated state of the Quorate nodes: the immutable {@link io.quorate.consensus.statemachine.ReplicatedState},
 * the sealed set of {@link io.quorate.consensus.statemachine.Change}s that modify it, and their encoding.
 *
 * <p>Applying a change always returns a result and is deterministic. It uses no I/O, clock or randomness; times and IDs
 * are part of the change. This package does not depend on how changes are replicated.
 *
 * <p>A change is stored under the name of orchestrator's equivalent command, if there is one. Some orchestrator
 * commands have no change of their own. {@code forget-cluster} is a change that forgets the cluster's servers.
 * {@code enable-global-recoveries} and {@code disable-global-recoveries} share one change. {@code leader-uri},
 * {@code heartbeat}, {@code register-node}, {@code request-health-report}, {@code yield}, {@code yield-hint} and
 * {@code async-snapshot} concern the Raft cluster itself, and Quorate's Raft implementation does not need them.
 * Values that each node
 * discovers for itself (suggested aliases, domain names, resolved host names) are not replicated.
 *
 * <p>Read {@link io.quorate.consensus.statemachine.ReplicatedState} first.
 */
@NullMarked
package io.quorate.consensus.statemachine;

import org.jspecify.annotations.NullMarked;
