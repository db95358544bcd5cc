package io.quorate.model.health;

import static io.quorate.model.health.SemiSyncCluster.semiSync;

import io.quorate.model.Downtime;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.ReplicaStall;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the replicas that acknowledge the commits of a lossless primary.
 *
 * @param primary the current primary, or the server that is about to be promoted
 */
public record AcknowledgerChoice(DurabilityPolicy policy, Topology topology, Instance primary) {

    /**
     * One more than a commit needs, so that the failure of one replica blocks no write. More would make a failover
     * depend on more servers, because it must hear from all acknowledging replicas but {@code count - 1}.
     */
    private int wantedReplicas() {
        return policy.countFor(primary) + 1;
    }

    /**
     * Returns at most {@link #wantedReplicas} suitable servers, best first. Replicas that already acknowledge keep that role unless another one is clearly better.
     *
     * @param candidates servers that are, or are about to be, running direct replicas of the primary
     */
    public List<Member> choose(Collection<Member> candidates) {
        return choose(candidates, List.of());
    }

    /** As {@link #choose(Collection)}, but takes a reserve only after all preferred servers. */
    public List<Member> choose(Collection<Member> preferred, Collection<Member> reserves) {
        List<Member> chosen = new ArrayList<>();
        for (Member replica : Stream.concat(ranked(preferred), ranked(reserves)).toList()) {
            if (!isSurplus(replica, chosen)) {
                chosen.add(replica);
            }
        }
        return List.copyOf(chosen);
    }

    private Stream<Member> ranked(Collection<Member> candidates) {
        return candidates.stream()
                .filter(this::isSuitable)
                .sorted(Comparator.comparing((Member replica) -> !replica.isReplicating())
                        .thenComparingInt(replica ->
                                verdict(replica).reasons(Use.ACKNOWLEDGE).size())
                        .thenComparing(replica -> policy.prefersRemote() && !isRemote(replica))
                        .thenComparingInt(replica -> -semiSync(replica).priority())
                        .thenComparing(replica -> !semiSync(replica).replicaActive())
                        .thenComparing(Member::promotionRule)
                        .thenComparing(Member::key));
    }

    /**
     * Whether a replica is not needed beside the chosen ones. A spare that is likely to fail together with the primary,
     * or to be shut down, or that cannot apply what it acknowledges, would only make a failover depend on it.
     */
    public boolean isSurplus(Member replica, List<Member> chosen) {
        int count = policy.countFor(primary);
        if (chosen.size() != count) {
            return chosen.size() >= wantedReplicas();
        }
        long localCount = chosen.stream().filter(other -> !isRemote(other)).count();
        boolean completesLocalQuorum = policy.prefersRemote() && !isRemote(replica) && localCount == count - 1;
        return completesLocalQuorum
                || (isStalled(replica) && chosen.stream().noneMatch(AcknowledgerChoice::isStalled))
                || (isOutOfService(replica) && chosen.stream().noneMatch(this::isOutOfService));
    }

    private static boolean isStalled(Member replica) {
        return ReplicaStall.of(replica).isPresent();
    }

    /** The downtime of a server that a recovery has lost announces no planned work. */
    private boolean isOutOfService(Member replica) {
        return verdict(replica).has(Condition.DOWNTIMED)
                && replica.observation()
                        .lastChecked()
                        .flatMap(replica.annotations()::ownDowntimeAt)
                        .filter(Downtime::isLostInRecovery)
                        .isEmpty();
    }

    /** Whether the replica is known to be in another data center than the primary. */
    public boolean isRemote(Member replica) {
        return replica.instance()
                .filter(server -> checkDataCenter(primary, server).isAllowed())
                .isPresent();
    }

    public boolean isSuitable(Member replica) {
        // The policy is much cheaper to check than the verdict.
        return checkPolicy(replica).isAllowed() && mayAcknowledge(replica).isAllowed();
    }

    /**
     * Whether the server may acknowledge. A reason is a clause about it. Does not depend on the
     * server's current source, or on whether it is running.
     */
    public Verdict mayAcknowledge(Member replica) {
        List<ServerVerdict.Reason> obstacles = verdict(replica).obstacles(Use.ACKNOWLEDGE);
        return obstacles.isEmpty()
                ? checkPolicy(replica)
                : Verdict.refused(obstacles.get(0).text());
    }

    private Verdict checkPolicy(Member replica) {
        return replica.instance()
                .map(server -> checkPolicy(policy, primary, server))
                .orElseGet(() -> Verdict.unknown("it has never been probed"));
    }

    private ServerVerdict verdict(Member replica) {
        return ServerVerdict.of(replica, topology);
    }

    /** Whether the policy lets the server acknowledge this primary's commits, however healthy the server is. */
    public static Verdict checkPolicy(DurabilityPolicy policy, Instance primary, Instance server) {
        // A priority on the primary shows that DetectSemiSyncEnforcedQuery is in use.
        if (primary.semiSync().priority() > 0 && server.semiSync().priority() <= 0) {
            return Verdict.refused("it has the semi-sync priority 0");
        }
        return policy.mode() == DurabilityPolicy.Mode.LOSSLESS_CROSS_DC
                ? checkDataCenter(primary, server)
                : Verdict.allowed();
    }

    private static Verdict checkDataCenter(Instance primary, Instance replica) {
        String primaryDataCenter = primary.location().dataCenter();
        String dataCenter = replica.location().dataCenter();
        if (dataCenter.isEmpty() || primaryDataCenter.isEmpty()) {
            return Verdict.unknown("it is not known to be in another data center");
        }
        return dataCenter.equals(primaryDataCenter)
                ? Verdict.refused("it is in the primary's data center")
                : Verdict.allowed();
    }
}
