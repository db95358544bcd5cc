/**
 * The RPCs of the Raft paper, as one-way messages.
 *
 * <p>Any message may be lost, duplicated, reordered or delayed. The transport serializes them.
 *
 * <p>Read {@link io.quorate.consensus.raft.core.message.Message} first.
 */
@NullMarked
package io.quorate.consensus.raft.core.message;

import org.jspecify.annotations.NullMarked;
