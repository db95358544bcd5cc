package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.Optional;

/**
 * Remembers a leader's notice that this node was removed from the Raft cluster, until a later configuration includes
 * the node again. A removed node receives no entries, so it may never see its removal in the log. Not thread-safe.
 */
final class RemovalTracker {

    /**
     * A leader's removal notice.
     *
     * @param index the committed configuration entry that omits this node
     */
    record Notice(NodeId leader, long index) {}

    private Optional<Notice> notice = Optional.empty();

    /**
     * Stores the notice. The notice is ignored if a newer configuration includes this node.
     *
     * @param configurationIndex the log index of this node's newest configuration
     * @param isInConfiguration whether that configuration includes this node
     * @return whether this is the first notice of the removal
     */
    boolean accept(Notice removalNotice, long configurationIndex, boolean isInConfiguration) {
        if (isInConfiguration && configurationIndex > removalNotice.index()) {
            return false;
        }
        boolean isFirstNotice = notice.isEmpty();
        notice = Optional.of(removalNotice);
        return isFirstNotice;
    }

    /** Clears the notice and returns true if a newer configuration includes this node again. */
    boolean clearIfReadded(long configurationIndex, boolean isInConfiguration) {
        boolean isReadded = notice.filter(
                        removalNotice -> isInConfiguration && configurationIndex > removalNotice.index())
                .isPresent();
        if (isReadded) {
            notice = Optional.empty();
        }
        return isReadded;
    }

    boolean isRemoved() {
        return notice.isPresent();
    }

    /** A message that reports the removal and tells the operator what to do; empty if this node was not removed. */
    Optional<String> message(RaftNodeSettings settings) {
        return notice.map(removalNotice -> "This node, " + settings.node()
                + ", was removed from the Raft cluster (reported by leader " + removalNotice.leader() + ", entry "
                + removalNotice.index()
                + "). It no longer votes or receives entries. Stop it, or add it again: quorate raft add "
                + settings.address()
                + (settings.node().text().equals(settings.address()) ? "" : " --id " + settings.node()));
    }
}
