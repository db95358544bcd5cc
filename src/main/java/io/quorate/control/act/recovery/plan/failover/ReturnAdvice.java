package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.Acknowledgers;
import io.quorate.model.ApplierSettings;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Restarts;
import io.quorate.model.Topology;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The servers whose return would end the refusal of a failover that could lose acknowledged commits.
 *
 * @param replicas unreachable acknowledgers whose relay logs may still exist; empty if they would not be enough
 * @param mayRestart whether their relay logs survive a restart
 */
public record ReturnAdvice(InstanceKey primary, List<InstanceKey> replicas, boolean mayRestart) {

    public static ReturnAdvice of(Topology topology, Member primary) {
        Acknowledgers record = Acknowledgers.of(primary).orElse(Acknowledgers.NONE);
        List<Member> members = record.servers().stream()
                .flatMap(key -> topology.member(key).stream())
                .toList();
        long lostCount = members.stream()
                .filter(replica -> hasLostRelayLogs(replica, primary))
                .count();
        List<Member> awaited = members.stream()
                .filter(replica -> lostCount < record.count())
                .filter(replica -> !replica.isLastCheckValid() && !hasLostRelayLogs(replica, primary))
                .toList();
        return new ReturnAdvice(
                primary.key(),
                awaited.stream().map(Member::key).toList(),
                awaited.stream().allMatch(ReturnAdvice::hasDurableRelayLogs));
    }

    /** A server that refuses connections is down, and so can only return by a restart. */
    private static boolean hasLostRelayLogs(Member replica, Member primary) {
        boolean isDown = replica.observation()
                .failure()
                .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                .isPresent();
        boolean hasRestarted = primary.observation()
                .lastSeen()
                .filter(probedAt -> Restarts.mayHaveStartedAfter(replica.observation(), probedAt))
                .isPresent();
        return (isDown || hasRestarted) && !hasDurableRelayLogs(replica);
    }

    private static boolean hasDurableRelayLogs(Member replica) {
        return replica.instance().filter(ApplierSettings::hasDurableRelayLogs).isPresent();
    }

    /** The object of "bring". */
    public String describe() {
        return primary + " back"
                + (replicas.isEmpty()
                        ? ""
                        : ", or bring "
                                + replicas.stream().map(InstanceKey::toString).collect(Collectors.joining(" and "))
                                + (mayRestart ? " back" : " back without a restart"));
    }
}
