package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.Role;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that each change adds or removes at most one voter, so that majorities overlap (Raft thesis §4.1). */
final class MembershipRules {

    void onStep(SimulatedMachine machine, RaftState before, RaftState after, Output output) {
        for (Write write : output.writes()) {
            if (write instanceof Write.Splice splice) {
                checkSplice(machine, before, after, splice);
            }
        }
    }

    private static void checkSplice(SimulatedMachine machine, RaftState before, RaftState after, Write.Splice splice) {
        for (Entry entry : splice.entries()) {
            if (entry.content() instanceof Entry.Membership membership) {
                SimulationFailure.check(
                        after.configurationIndex() >= entry.index(),
                        "a configuration is in force once it is in the log",
                        () -> machine.id() + " has " + entry + " in its log, but uses the configuration at index "
                                + after.configurationIndex());
                if (entry.term() == after.term() && after.role() == Role.LEADER && entry.index() > 1) {
                    checkNewChange(machine, before, membership.configuration());
                }
            }
        }
        if (after.configurationIndex() > 0 && after.log().contains(after.configurationIndex())) {
            SimulationFailure.check(
                    after.log().entry(after.configurationIndex()).content() instanceof Entry.Membership membership
                            && membership.configuration().equals(activeConfiguration(after)),
                    "a truncated configuration is no longer in force",
                    () -> machine.id() + " uses a configuration at index " + after.configurationIndex()
                            + " that is not in its log");
        }
    }

    private static void checkNewChange(SimulatedMachine machine, RaftState before, Configuration newConfiguration) {
        SimulationFailure.check(
                before.configurationIndex() <= before.commitIndex(),
                "one change at a time",
                () -> machine.id() + " changes the membership while the change at index " + before.configurationIndex()
                        + " is not committed");
        SimulationFailure.check(
                before.log().termAt(before.commitIndex()).orElse(0) == before.term(),
                "no change before an entry of the leader's term is committed",
                () -> machine.id() + " changes the membership in term " + before.term()
                        + " before it has committed an entry of that term");
        Set<NodeId> removedVoters = new HashSet<>(voters(activeConfiguration(before)));
        Set<NodeId> addedVoters = new HashSet<>(voters(newConfiguration));
        Set<NodeId> oldVoters = voters(activeConfiguration(before));
        removedVoters.removeAll(addedVoters);
        addedVoters.removeAll(oldVoters);
        SimulationFailure.check(
                removedVoters.size() + addedVoters.size() <= 1,
                "majorities overlap",
                () -> machine.id() + " goes from " + activeConfiguration(before) + " to " + newConfiguration
                        + " in one step");
    }

    private static Set<NodeId> voters(Configuration configuration) {
        return configuration.voters().stream().map(Member::id).collect(Collectors.toSet());
    }

    private static Configuration activeConfiguration(RaftState state) {
        return state.configuration().orElseThrow();
    }
}
