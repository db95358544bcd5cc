package io.quorate.control.act.recovery.plan.relocation;

import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Moves the asynchronous replicas of a dead Group Replication member below another member that is reachable and online.
 * Targets are ordered by data center (the dead member's first), then by role (secondaries first), then by name. The
 * group elects its own primary.
 */
public final class GroupMemberPlanner implements RelocationPlanner {

    @Override
    public Optional<RelocationRound> next(
            RelocationState state, List<RelocationRound> previousRounds, List<InstanceKey> replicas) {
        RelocationAttempts attempts = new RelocationAttempts(state, previousRounds);
        return eligibleTargets(state).stream()
                .flatMap(target -> attempts
                        .moveTo(
                                target,
                                replicas,
                                "an online member of the same replication group",
                                /* movesReplacement= */ false)
                        .stream())
                .findFirst();
    }

    private static Optional<GroupMembership> groupOf(Member member) {
        return member.instance().flatMap(Instance::group);
    }

    /** The other members of the failed server's replication group that are in the topology. */
    private static List<Member> otherGroupMembers(RelocationState state) {
        Optional<GroupMembership> group =
                state.topology().member(state.failed()).flatMap(GroupMemberPlanner::groupOf);
        return state.topology().members().stream()
                .filter(m -> !m.key().equals(state.failed()))
                .filter(m -> groupOf(m)
                        .filter(membership -> group.map(GroupMembership::groupName)
                                .filter(membership.groupName()::equals)
                                .isPresent())
                        .isPresent())
                .toList();
    }

    private static List<InstanceKey> eligibleTargets(RelocationState state) {
        String failedDataCenter = state.topology()
                .member(state.failed())
                .map(m -> m.location().dataCenter())
                .orElse("");
        return otherGroupMembers(state).stream()
                .filter(Member::isLastCheckValid)
                .filter(m -> groupOf(m).map(g -> g.state().equals("ONLINE")).orElse(false))
                .sorted(Comparator.comparing(
                                (Member m) -> !m.location().dataCenter().equals(failedDataCenter))
                        .thenComparing(
                                m -> groupOf(m).map(GroupMembership::isPrimary).orElse(false))
                        .thenComparing(Member::key))
                .map(Member::key)
                .toList();
    }

    @Override
    public Map<InstanceKey, String> reasonsNotMoved(RelocationState state, List<RelocationRound> previousRounds) {
        return new RelocationAttempts(state, previousRounds)
                .reasonsNotMovable(
                        eligibleTargets(state),
                        "no other member of the replication group of " + state.failed() + " is reachable and online");
    }

    @Override
    public List<InstanceKey> serversToProbe(RelocationState state) {
        List<InstanceKey> servers = new ArrayList<>(state.pendingReplicas());
        otherGroupMembers(state).stream()
                .filter(Member::isLastCheckValid)
                .map(Member::key)
                .forEach(servers::add);
        return servers;
    }
}
