package io.quorate.control.act.jobs.plan.rolling;

import io.quorate.control.act.jobs.plan.ClusterPlan;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.SpareServerCheck;
import io.quorate.control.act.jobs.plan.SpareServerCheck.Risk;
import io.quorate.control.act.jobs.plan.TakeoverTargets;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.jobs.JobStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The plan for one cluster. A replica comes before its source, so that an upgrade never leaves a replica older than its
 * source. The future primary comes as early as possible, so that it has the longest time to warm up.
 */
final class RestartOrder {

    private final RollingOptions options;
    private final ClusterSnapshot cluster;
    private final Topology topology;
    private final Member primary;
    private final RestartCheck check;
    private final List<JobStep> steps = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();

    RestartOrder(RollingOptions options, ClusterSnapshot cluster) {
        this.options = options;
        this.cluster = cluster;
        this.topology = cluster.topology();
        this.primary = cluster.primary();
        this.check = new RestartCheck(options, cluster);
    }

    ClusterPlan plan() {
        if (topology.members().stream().noneMatch(this::needsRestart)) {
            return ClusterPlan.NOTHING_TO_DO;
        }
        obstacles.addAll(needsRestart(primary) ? check.ofServerInService(primary) : check.ofServer(primary));
        Optional<InstanceKey> target = needsRestart(primary) ? chooseTarget() : Optional.empty();
        topology.replicasOf(primary.key()).stream()
                .sorted(Comparator.comparing(replica -> !target.equals(Optional.of(replica.key()))))
                .flatMap(replica -> RollingSteps.withReplicas(topology, replica).stream())
                .forEach(this::planReplica);
        target.ifPresent(this::planPrimary);
        noteSuccessorWithoutReplicas();
        return new ClusterPlan(steps, notes, obstacles.stream().distinct().toList());
    }

    /** While one replica is down and another is promoted, the rest must acknowledge the successor's commits. */
    private void noteSuccessorWithoutReplicas() {
        List<Member> replicas = topology.replicasOf(primary.key());
        DurabilityPolicy policy = cluster.policy().recovery().durability();
        boolean mayWait = replicas.stream()
                .anyMatch(down -> replicas.stream()
                        .filter(other -> !other.key().equals(down.key()))
                        .flatMap(other -> other.instance().stream())
                        .map(next -> SemiSyncVerdict.afterFailover(topology, primary, next, policy, Set.of(down.key())))
                        .anyMatch(verdict -> !verdict.canCommit()));
        if (mayWait) {
            notes.add("if the primary fails while a replica is down, its successor has too few semi-sync replicas, and"
                    + " commits may wait until that replica has rejoined; one more replica would prevent that");
        }
    }

    private boolean needsRestart(Member server) {
        return options.version().isEmpty()
                || server.instance().filter(options::isReachedBy).isEmpty();
    }

    private Optional<InstanceKey> chooseTarget() {
        Optional<InstanceKey> target = options.target().or(() -> new TakeoverTargets(cluster).best(replica -> true));
        if (target.isEmpty()) {
            obstacles.add(
                    "no replica can take over from " + primary.key() + "; run readiness to see why, or name a target");
        }
        target.ifPresent(key -> obstacles.addAll(new TakeoverTargets(cluster).refusals(takeoverTo(key))));
        return target;
    }

    private void planReplica(Member replica) {
        InstanceKey key = replica.key();
        if (!needsRestart(replica)) {
            notes.add(key + " is skipped, because it runs " + options.version().orElseThrow() + " already");
            return;
        }
        if (replica.hasOwnDowntimeAt(cluster.now()) && options.version().isEmpty()) {
            notes.add(key + " is skipped, because it is in downtime");
            return;
        }
        obstacles.addAll(check.ofServerInService(replica));
        SpareServerCheck spare = new SpareServerCheck(cluster, key, Set.of());
        spare.check(addRestart(key, spare.unavoidableRisks())).objection().ifPresent(obstacles::add);
        if (!topology.replicasOf(key).isEmpty()) {
            notes.add("the replicas of " + key + " receive nothing while it restarts, so they are drained with it");
        }
    }

    /** Returns the step that takes the server out of service. */
    private JobStep addRestart(InstanceKey server, Set<Risk> risks) {
        risks.forEach(risk -> notes.add("while " + server + " is down, " + risk.effect));
        List<JobStep> restart = RollingSteps.restart(server, options.version(), risks);
        steps.addAll(restart);
        return restart.get(0);
    }

    private JobStep takeoverTo(InstanceKey target) {
        boolean changesSeries = options.version()
                .flatMap(version -> primary.instance().filter(server -> !version.isSeriesOf(server.version())))
                .isPresent();
        return changesSeries
                ? RollingSteps.takeoverByNewer(primary.key(), target)
                : JobStep.takeover(primary.key(), target);
    }

    private void planPrimary(InstanceKey target) {
        JobStep takeover = takeoverTo(target);
        // The old primary takes the target's place among the replicas.
        Set<Risk> risks = new SpareServerCheck(cluster, target, Set.of()).unavoidableRisks();
        steps.addAll(List.of(RollingSteps.warmUp(target), takeover));
        if (takeover.type().equals(RollingSteps.TAKEOVER_BY_NEWER)) {
            notes.add("after the takeover, " + primary.key() + " cannot become the primary again until it is upgraded");
            if (risks.contains(Risk.FEWER_ACKNOWLEDGEMENTS)) {
                obstacles.add(primary.key() + " could not acknowledge commits between the takeover and its upgrade;"
                        + " add a replica, or set durability=async until the upgrade has ended");
            }
            // That takeover accepts a missing account, but the old primary needs it after its upgrade.
            if (primary.instance().filter(server -> server.channels().isEmpty()).isPresent()
                    && topology.instance(target)
                            .filter(Instance::replicationCredentialsAvailable)
                            .isEmpty()) {
                obstacles.add("the replication account for " + primary.key() + " cannot be read from " + target
                        + "; set ReplicationUser and ReplicationPassword, or ReplicationCredentialsQuery");
            }
        }
        addRestart(primary.key(), risks);
        if (options.takesOverBack()) {
            obstacles.addAll(new TakeoverTargets(cluster).obstaclesToReturn());
            steps.add(RollingSteps.warmUp(primary.key()));
            steps.add(JobStep.takeover(target, primary.key()));
        }
    }
}
