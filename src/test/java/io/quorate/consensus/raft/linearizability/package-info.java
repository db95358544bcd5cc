/**
 * Checks whether a history of key-value operations is linearizable, that is, whether one total order explains all
 * results. The package contains the recorded operations, their file format, the register model and the search.
 *
 * <p>It does not depend on Raft, processes or clocks, so both the simulation and the tests with real processes use it.
 *
 * <p>Start with {@link io.quorate.consensus.raft.linearizability.LinearizabilityChecker}.
 */
@NullMarked
package io.quorate.consensus.raft.linearizability;

import org.jspecify.annotations.NullMarked;
