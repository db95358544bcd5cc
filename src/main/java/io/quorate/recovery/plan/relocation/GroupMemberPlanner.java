package io.quorate.recovery.plan.relocation;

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
 * Where the asynchronous replicas of a dead member of a replication group go: below another member of the same group that
 * answers and is online; in the same data center before others, secondaries before the primary, then by name. Who is the
 * group's primary is the group's own business.
 */
public final class GroupMemberPlanner implements RelocationPlanner {

    @Override
    public Optional<Round> next(Stranded left, List<Round> before) {
        return next(left, before, left.prompt()).or(() -> next(left, before, left.postponed()));
    }

    private static Optional<Round> next(Stranded left, List<Round> before, List<InstanceKey> who) {
        if (who.isEmpty()) {
            return Optional.empty();
        }
        Attempts attempts = new Attempts(left, before);
        return fit(left).stream()
                .flatMap(target ->
                        attempts.below(target, who, "an online member of the same replication group", false).stream())
                .findFirst();
    }

    private static Optional<GroupMembership> groupOf(Member member) {
        return member.instance().flatMap(Instance::group);
    }

    /** The other members that this node knows. */
    private static List<Member> members(Stranded left) {
        Optional<GroupMembership> group = left.topology().member(left.failed()).flatMap(GroupMemberPlanner::groupOf);
        return left.topology().members().stream()
                .filter(m -> !m.key().equals(left.failed()))
                .filter(m -> groupOf(m)
                        .filter(other -> group.map(GroupMembership::groupName)
                                .filter(other.groupName()::equals)
                                .isPresent())
                        .isPresent())
                .toList();
    }

    private static List<InstanceKey> fit(Stranded left) {
        String here = left.topology()
                .member(left.failed())
                .map(m -> m.place().dataCenter())
                .orElse("");
        return members(left).stream()
                .filter(Member::isLastCheckValid)
                .filter(m -> groupOf(m).map(g -> g.state().equals("ONLINE")).orElse(false))
                .sorted(Comparator.comparing(
                                (Member m) -> !m.place().dataCenter().equals(here))
                        .thenComparing(
                                m -> groupOf(m).map(GroupMembership::isPrimary).orElse(false))
                        .thenComparing(Member::key))
                .map(Member::key)
                .toList();
    }

    @Override
    public Map<InstanceKey, String> reasons(Stranded left, List<Round> before) {
        return new Attempts(left, before)
                .reasons(
                        fit(left),
                        "no other member of the replication group of " + left.failed() + " is reachable and online");
    }

    @Override
    public List<InstanceKey> concerned(Stranded left) {
        List<InstanceKey> all = new ArrayList<>(left.waiting());
        members(left).stream().filter(Member::isLastCheckValid).map(Member::key).forEach(all::add);
        return all;
    }
}
