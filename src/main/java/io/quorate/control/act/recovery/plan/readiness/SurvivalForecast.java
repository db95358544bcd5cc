package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.readiness.Survival.Loss;
import io.quorate.control.act.recovery.plan.readiness.Survival.Outcome;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.PeerNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Runs the failover planner for the loss of the primary, of the primary with each replica, and of each data center. */
public final class SurvivalForecast {

    /** Each pair costs a whole plan. Replicas that acknowledge commits come first, because a failover depends on them. */
    private static final int MAX_PAIRS = 16;

    private static final String NODES_REMEDY = "run Raft nodes in three data centers, and set DataCenter on each";

    private final ReadinessEvaluator evaluator;
    private final UnaryOperator<Readiness> withLeaderHealth;
    private final SemiSyncCluster cluster;
    private final Topology topology;
    private final DurabilityPolicy durability;
    private final InstanceKey primary;

    private SurvivalForecast(
            ReadinessEvaluator evaluator, UnaryOperator<Readiness> withLeaderHealth, SemiSyncCluster cluster) {
        this.evaluator = evaluator;
        this.withLeaderHealth = withLeaderHealth;
        this.cluster = cluster;
        this.topology = cluster.topology();
        this.durability = cluster.policy();
        this.primary = cluster.primary().key();
    }

    /**
     * Empty while the primary is unreachable, and for co-primaries and replication groups.
     *
     * @param withLeaderHealth marks a cluster as not ready while the leader cannot run a failover
     */
    public static List<Survival> of(ReadinessEvaluator evaluator, UnaryOperator<Readiness> withLeaderHealth) {
        return SemiSyncCluster.of(
                        evaluator.snapshot().topology(),
                        evaluator.rules().policy().durability())
                .map(cluster -> new SurvivalForecast(evaluator, withLeaderHealth, cluster))
                .map(forecast -> forecast.losses().stream().map(forecast::judge).toList())
                .orElse(List.of());
    }

    private List<Loss> losses() {
        List<Loss> losses = new ArrayList<>();
        losses.add(new Loss(Optional.empty(), List.of(primary), List.of()));
        topology.members().stream()
                .filter(member -> !member.key().equals(primary) && member.isLastCheckValid())
                .sorted(Comparator.comparing((Member member) -> !SemiSyncCluster.isAcknowledging(member))
                        .thenComparing(Member::key))
                .limit(MAX_PAIRS)
                .map(Member::key)
                .sorted()
                .forEach(replica -> losses.add(new Loss(Optional.empty(), List.of(primary, replica), List.of())));
        dataCenters().forEach(dataCenter -> losses.add(lossOf(dataCenter)));
        return losses;
    }

    /** Empty unless the place of every server is known, because the others could be in any data center. */
    private NavigableSet<String> dataCenters() {
        NavigableSet<String> names = new TreeSet<>();
        topology.members().forEach(member -> names.add(member.location().dataCenter()));
        voters().forEach(entry -> entry.node().dataCenter().ifPresent(names::add));
        return names.contains("") ? new TreeSet<>() : names;
    }

    private Loss lossOf(String dataCenter) {
        return new Loss(
                Optional.of(dataCenter),
                topology.members().stream()
                        .filter(member -> member.location().dataCenter().equals(dataCenter))
                        .map(Member::key)
                        .toList(),
                voters().stream()
                        .map(NodesReport.Entry::node)
                        .filter(node ->
                                node.dataCenter().map(dataCenter::equals).orElse(true))
                        .map(PeerNode::id)
                        .toList());
    }

    private List<NodesReport.Entry> voters() {
        return evaluator.snapshot().nodes().nodes().stream()
                .filter(entry -> entry.node().isVoter())
                .toList();
    }

    private boolean keepsQuorum(Loss loss) {
        long remaining = voters().stream()
                .filter(entry -> entry.node().isActive()
                        && !loss.nodes().contains(entry.node().id()))
                .count();
        return loss.nodes().isEmpty() || remaining > voters().size() / 2;
    }

    private Survival judge(Loss loss) {
        if (!loss.servers().contains(primary)) {
            return withSurvivingPrimary(loss);
        }
        if (!keepsQuorum(loss)) {
            return needsOperator(
                    loss, "no majority of Quorate's nodes is known to be elsewhere", Optional.of(NODES_REMEDY));
        }
        List<InstanceKey> replicas =
                loss.servers().stream().filter(key -> !key.equals(primary)).toList();
        Readiness readiness = withLeaderHealth.apply(Readiness.of(evaluator.withoutServers(replicas)));
        Optional<ReadinessForecast> forecast = readiness.primaryForecast();
        if (forecast.flatMap(ReadinessForecast::blockingCheck).isPresent()
                || readiness.defect().isPresent()) {
            return needsOperator(
                    loss,
                    readiness.sentence(),
                    remedyForLostReplicas(replicas)
                            .or(() -> forecast.flatMap(ReadinessForecast::blockingCheck)
                                    .map(Check::remedy)
                                    .filter(remedy -> !remedy.isEmpty()))
                            .or(() -> readiness.defect().map(Defect::remedy)));
        }
        Optional<InstanceKey> successor =
                forecast.flatMap(found -> found.successorForecast().successor());
        return readiness.maxLoss().equals(Optional.of(MaxLoss.NONE))
                ? new Survival(loss, Outcome.AUTOMATIC, successor, readiness.sentence(), Optional.empty())
                : new Survival(
                        loss,
                        Outcome.LOSES_COMMITS,
                        successor,
                        readiness.sentence() + "; at risk: " + readiness.risk(),
                        Optional.of(
                                durability.isLossless()
                                        ? "restore lossless semi-sync; quorate-client status shows what is missing"
                                        : setPolicy("durability=lossless")));
    }

    /** Empty if the primary's own failure already needs an operator, or if these replicas are not the obstacle. */
    private Optional<String> remedyForLostReplicas(List<InstanceKey> lost) {
        if (lost.isEmpty() || Readiness.of(evaluator).state() != Readiness.State.READY) {
            return Optional.empty();
        }
        List<Member> others = cluster.directReplicas().stream()
                .filter(replica -> !lost.contains(replica.key()))
                .toList();
        if (others.isEmpty()) {
            return Optional.of("add a replica that does not fail together with these servers");
        }
        List<Member> acknowledgers = cluster.acknowledging().stream()
                .filter(replica -> lost.contains(replica.key()))
                .toList();
        if (!durability.isLossless() || acknowledgers.isEmpty()) {
            return Optional.empty();
        }
        if (!durability.prefersRemote()
                && acknowledgers.stream().noneMatch(cluster.choice()::isRemote)
                && others.stream().anyMatch(cluster.choice()::isRemote)) {
            return Optional.of(setPolicy("preferRemote=true"));
        }
        return Optional.of(
                cluster.primary().version().isMariaDb()
                        ? "keep these servers on separate hardware; MariaDB cannot wait for two replicas"
                        : "with " + (acknowledgers.size() + 2) + " or more replicas: "
                                + setPolicy("acknowledgements=" + (acknowledgers.size() + 1)));
    }

    private Survival withSurvivingPrimary(Loss loss) {
        boolean hasQuorum = keepsQuorum(loss);
        if (!hasQuorum && evaluator.rules().isolation() == IsolationFencing.ON) {
            return needsOperator(
                    loss, "Quorate would have no quorum, and may fence " + primary, Optional.of(NODES_REMEDY));
        }
        Member source = topology.member(primary).orElseThrow();
        SemiSyncVerdict verdict = SemiSyncVerdict.without(
                Set.copyOf(loss.servers()),
                source,
                cluster.directReplicas(),
                durability.isLossless() && durability.blocksWrites());
        long spares = cluster.directReplicas().stream()
                .filter(replica -> !loss.servers().contains(replica.key()) && replica.isLastCheckValid())
                .filter(replica -> replica.isReplicating() && cluster.choice().isSuitable(replica))
                .count();
        boolean isRestored =
                hasQuorum && durability.isLossless() && (!durability.blocksWrites() || spares >= verdict.neededCount());
        if (!verdict.canCommit() && !isRestored) {
            return needsOperator(
                    loss,
                    "the commits of " + primary + " would wait for a replica",
                    Optional.of(hasQuorum ? "add a replica in another data center" : NODES_REMEDY));
        }
        return new Survival(
                loss,
                Outcome.AUTOMATIC,
                Optional.empty(),
                primary + " stays the primary" + (hasQuorum ? "" : ", but Quorate may have no quorum"),
                hasQuorum ? Optional.empty() : Optional.of(NODES_REMEDY));
    }

    private static Survival needsOperator(Loss loss, String reason, Optional<String> remedy) {
        return new Survival(loss, Outcome.NEEDS_OPERATOR, Optional.empty(), reason, remedy);
    }

    private String setPolicy(String assignment) {
        return "quorate-client policy " + ShellWord.of(topology.name()) + " set " + assignment;
    }
}
