package io.quorate.consensus.log;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The current leader, as known to this node.
 *
 * @param isLeader whether this node may act as the leader. It can be false while {@code leader} names this node, until
 *     other nodes confirm the leadership
 * @param epoch increases with each new leadership; a plan made in one epoch must not be resumed in another
 * @param leader the leader's name; empty while there is none
 */
public record Leadership(boolean isLeader, long epoch, Optional<String> leader) {

    /** No leader is known. */
    public static final Leadership NONE = new Leadership(false, 0, Optional.empty());

    /** Empty unless this node may act as the leader. */
    public OptionalLong ownEpoch() {
        return isLeader ? OptionalLong.of(epoch) : OptionalLong.empty();
    }
}
