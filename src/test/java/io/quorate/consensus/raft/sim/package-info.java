/**
 * A deterministic simulation of Raft clusters, on one thread in virtual time. It runs the real core, durable state and
 * log with simulated machines, disks, clocks, links, clients and operators, and a seed chooses the faults. Raft's
 * invariants are checked after every event. At the end the cluster must recover, and the clients' history must be
 * linearizable.
 *
 * <p>Nothing here sleeps, reads a real clock or starts a thread, so the same seed gives the same events.
 *
 * <p>Start with {@link io.quorate.consensus.raft.sim.Simulation}.
 */
@NullMarked
package io.quorate.consensus.raft.sim;

import org.jspecify.annotations.NullMarked;
