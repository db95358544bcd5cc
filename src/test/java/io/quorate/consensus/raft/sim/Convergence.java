package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.membership.Configuration;
import java.util.List;
import java.util.Optional;

/** Checks whether all members have applied the leader's whole log and have the same state. */
final class Convergence {

    private final World world;

    Convergence(World world) {
        this.world = world;
    }

    boolean isReached() {
        Optional<RaftProcess> leader = world.machines().stream()
                .flatMap(machine -> machine.process().stream())
                .filter(RaftProcess::holdsLease)
                .findFirst();
        return leader.isPresent()
                && leader.get().state().configuration().stream()
                        .flatMap(configuration -> members(configuration).stream())
                        .allMatch(node -> matchesLeader(node, leader.get()));
    }

    private List<SimulatedMachine> members(Configuration configuration) {
        return world.machines().stream()
                .filter(machine -> configuration
                        .member(machine.id())
                        .filter(member -> member.hasIdentity(machine.id(), machine.incarnation()))
                        .isPresent())
                .toList();
    }

    private static boolean matchesLeader(SimulatedMachine machine, RaftProcess leader) {
        return machine.process()
                .filter(raftProcess -> raftProcess.applier().appliedIndex()
                                == leader.state().log().lastIndex()
                        && raftProcess.applier().store().hash()
                                == leader.applier().store().hash())
                .isPresent();
    }

    /** Describes each node's state, for failure reports. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (SimulatedMachine machine : world.machines()) {
            text.append('\n').append(machine.id());
            machine.process()
                    .ifPresentOrElse(raftProcess -> text.append(describe(raftProcess)), () -> text.append(" down"));
        }
        return text.toString();
    }

    private static String describe(RaftProcess raftProcess) {
        RaftState state = raftProcess.state();
        return " " + state.role() + " term " + state.term() + " leader " + state.leader() + " commit "
                + state.commitIndex() + " applied " + raftProcess.applier().appliedIndex() + " " + state.log()
                + " snapshot "
                + state.snapshot() + " configuration at index " + state.configurationIndex() + ": "
                + state.configuration().stream()
                        .flatMap(configuration -> configuration.members().stream())
                        .map(member -> member.id()
                                + (member.isVoter() ? "" : " learner")
                                + (member.incarnation().isEmpty() ? " (incarnation unknown)" : ""))
                        .toList();
    }
}
