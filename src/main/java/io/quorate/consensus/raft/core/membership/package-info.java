/**
 * The membership of a Raft cluster as its log records it: identities, voting rights, labels and single-node changes
 * (thesis §4.1).
 *
 * <p>This package holds only values. A member's address is one of its labels, which the core does not read.
 *
 * <p>Read {@link io.quorate.consensus.raft.core.membership.Configuration} first.
 */
@NullMarked
package io.quorate.consensus.raft.core.membership;

import org.jspecify.annotations.NullMarked;
