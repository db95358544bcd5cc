package io.quorate.consensus.raft.core.membership;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The members of a Raft cluster, sorted by ID. */
public record Configuration(RaftClusterId clusterId, List<Member> members) {

    public Configuration {
        NavigableMap<NodeId, Member> membersById = new TreeMap<>();
        for (Member member : members) {
            if (membersById.put(member.id(), member) != null) {
                throw new IllegalArgumentException("node " + member.id() + " appears twice in the Raft configuration");
            }
        }
        members = List.copyOf(membersById.values());
    }

    // Called several times per message. Uses a loop, because streams would cause a tenth of a leader's allocations.

    public Optional<Member> member(NodeId id) {
        for (Member member : members) {
            if (member.id().equals(id)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    public List<Member> voters() {
        return members.stream().filter(Member::isVoter).toList();
    }

    public boolean isVoter(NodeId id) {
        return member(id).filter(Member::isVoter).isPresent();
    }

    /** The number of voters in a majority; 1 if there are no voters. */
    public int majority() {
        return count(Member::isVoter) / 2 + 1;
    }

    /** Whether more than half of the voters fulfil the condition. */
    public boolean isMajority(Predicate<Member> condition) {
        return count(member -> member.isVoter() && condition.test(member)) >= majority();
    }

    private int count(Predicate<Member> condition) {
        int count = 0;
        for (Member member : members) {
            if (condition.test(member)) {
                count++;
            }
        }
        return count;
    }

    /** Adds the member, or replaces the member with the same ID. */
    public Configuration with(Member newMember) {
        return new Configuration(
                clusterId,
                Stream.concat(
                                members.stream().filter(member -> !member.id().equals(newMember.id())),
                                Stream.of(newMember))
                        .toList());
    }

    public Configuration without(NodeId id) {
        return new Configuration(
                clusterId,
                members.stream().filter(member -> !member.id().equals(id)).toList());
    }
}
