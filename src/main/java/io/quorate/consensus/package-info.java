/**
 * Replicates and stores the state on which the nodes agree.
 *
 * <p>Read {@link io.quorate.consensus.log.ReplicatedLog} first.
 */
@NullMarked
package io.quorate.consensus;

import org.jspecify.annotations.NullMarked;
