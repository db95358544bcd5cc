package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Changes the membership: adds, promotes, removes and replaces nodes. It also follows a rule that Raft cannot enforce:
 * after a disk is lost, it allows no further disk loss and removes no voter until the wiped node is a voter again.
 */
final class Operator {

    private static final long CHANGE_TIMEOUT = 3 * Schedule.SECOND;
    private static final SortedMap<String, String> NO_LABELS = new TreeMap<>();

    private final World world;
    private final SeededRandom random;
    private long requestedAt = Long.MIN_VALUE / 2;
    private long completedChanges;

    Operator(World world) {
        this.world = world;
        this.random = new SeededRandom(world.plan().seed(), "operator");
    }

    /** The number of completed changes. */
    long completedChanges() {
        return completedChanges;
    }

    void scheduleNextAction() {
        world.schedule().runAfter(random.exponential(700 * Schedule.MILLI), "operator", "checks the membership", () -> {
            changeMembershipIfDue();
            scheduleNextAction();
        });
    }

    void onChangeAnswer(Output.ChangeAnswer answer) {
        requestedAt = Long.MIN_VALUE / 2;
        if (answer instanceof Output.ChangeAnswer.Done) {
            completedChanges++;
        }
    }

    private void changeMembershipIfDue() {
        if (world.schedule().now() - requestedAt < CHANGE_TIMEOUT) {
            return;
        }
        List<RaftProcess> leaders = world.machines().stream()
                .filter(SimulatedMachine::isRunning)
                .flatMap(machine -> machine.process().stream())
                .filter(RaftProcess::isLeader)
                .toList();
        if (!leaders.isEmpty()) {
            RaftProcess leader = random.pick(leaders);
            do {
                leader.state()
                        .configuration()
                        .flatMap(this::chooseChange)
                        .ifPresent(change -> requestChange(leader, change));
            } while (random.chance(0.2));
        }
    }

    private void requestChange(RaftProcess leader, MembershipChange change) {
        requestedAt = world.schedule().now();
        leader.requestMembershipChange(this, change);
    }

    private Optional<MembershipChange> chooseChange(Configuration configuration) {
        List<MembershipChange> choices = new ArrayList<>(automaticChanges(configuration));
        if (choices.isEmpty()
                && world.plan().has(Fault.MEMBERSHIP)
                && !world.isHealed()
                && !world.areFaultsSuspended()) {
            choices.addAll(optionalChanges(configuration));
        }
        return choices.isEmpty() ? Optional.empty() : Optional.of(random.pick(choices));
    }

    /**
     * The changes that real nodes request automatically: recording an unknown incarnation, replacing the
     * incarnation of a wiped node, and promoting a learner.
     */
    private List<MembershipChange> automaticChanges(Configuration configuration) {
        List<MembershipChange> choices = new ArrayList<>();
        for (Member member : configuration.members()) {
            SimulatedMachine machine = world.machine(member.id());
            if (member.incarnation().isEmpty() && machine.isUp()) {
                choices.add(new MembershipChange.BindIncarnation(member.id(), machine.incarnation()));
            } else if (!member.hasIdentity(member.id(), machine.incarnation())) {
                choices.add(new MembershipChange.ReplaceIncarnation(member.id(), machine.incarnation()));
            } else if (!member.isVoter()) {
                choices.add(new MembershipChange.Promote(member.id()));
            }
        }
        return choices;
    }

    private List<MembershipChange> optionalChanges(Configuration configuration) {
        List<MembershipChange> choices = new ArrayList<>();
        for (SimulatedMachine machine : world.machines()) {
            NodeId id = machine.id();
            Optional<Member> member = configuration.member(id);
            if (member.isEmpty() && machine.isUp()) {
                choices.add(new MembershipChange.AddLearner(new Member(
                        id, Optional.of(machine.incarnation()), Suffrage.LEARNER, random.nextInt(3), NO_LABELS)));
            } else if (member.isPresent()) {
                choices.add(new MembershipChange.SetPriority(id, random.nextInt(5)));
                if (configuration.voters().size() > 2) {
                    choices.add(new MembershipChange.Remove(id));
                }
            }
        }
        return choices;
    }

    /** Whether all nodes are running, agree on the configuration, and have no change pending. */
    boolean canTolerateDiskLoss() {
        Optional<Configuration> agreedConfiguration = Optional.empty();
        for (SimulatedMachine machine : world.machines()) {
            if (!machine.isRunning() || machine.process().isEmpty()) {
                return false;
            }
            RaftState state = machine.process().get().state();
            boolean isMember = state.configuration()
                    .flatMap(configuration -> configuration.member(machine.id()))
                    .isPresent();
            if (agreedConfiguration.isEmpty() && isMember) {
                agreedConfiguration = state.configuration();
            }
            boolean hasUncommittedChange = state.configurationIndex() > state.commitIndex();
            boolean isBootstrapped = state.configurationIndex() > 0;
            if (hasUncommittedChange
                    || (isMember && (!isBootstrapped || !agreedConfiguration.equals(state.configuration())))) {
                return false;
            }
        }
        return agreedConfiguration.filter(this::isStable).isPresent();
    }

    private boolean isStable(Configuration configuration) {
        return hasEnoughVotersAndNeedsNoChange(configuration)
                && world.schedule().now() - requestedAt >= CHANGE_TIMEOUT;
    }

    boolean hasEnoughVotersAndNeedsNoChange(Configuration configuration) {
        return configuration.voters().size() >= 3
                && automaticChanges(configuration).isEmpty();
    }
}
