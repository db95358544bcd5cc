package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.MembershipChange.AddLearner;
import io.quorate.consensus.raft.core.membership.MembershipChange.BindIncarnation;
import io.quorate.consensus.raft.core.membership.MembershipChange.Promote;
import io.quorate.consensus.raft.core.membership.MembershipChange.Remove;
import io.quorate.consensus.raft.core.membership.MembershipChange.ReplaceIncarnation;
import io.quorate.consensus.raft.core.membership.MembershipChange.SetPriority;

/** Describes membership changes for the node's log file. */
final class MembershipChangeText {

    private MembershipChangeText() {}

    static String of(MembershipChange change) {
        return "node " + change.node() + " " + describe(change);
    }

    private static String describe(MembershipChange change) {
        if (change instanceof AddLearner add) {
            return "at " + add.learner().labels().get(RaftNodeSettings.ADDRESS)
                    + " is added as a learner, and becomes a voter once it has caught up";
        }
        if (change instanceof Promote) {
            return "has caught up and is now a voter";
        }
        if (change instanceof Remove) {
            return "is removed";
        }
        if (change instanceof ReplaceIncarnation) {
            return "has new storage, and becomes a voter again once it has caught up";
        }
        if (change instanceof BindIncarnation) {
            return "has made first contact and now counts towards the quorum";
        }
        return change instanceof SetPriority setPriority
                ? "is given priority " + setPriority.priority()
                : "has reported its address and version";
    }
}
