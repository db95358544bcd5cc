package io.quorate.jobs.plan.rolling;

import io.quorate.jobs.plan.ClusterPlan;
import io.quorate.jobs.plan.ClusterSnapshot;
import io.quorate.jobs.plan.SpareServerCheck;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.jobs.JobStep;
import io.quorate.operations.plan.ReplicationCompatibility;
import io.quorate.recovery.plan.failover.TakeoverCandidates;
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
    private final List<JobStep> steps = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();

    RestartOrder(RollingOptions options, ClusterSnapshot cluster) {
        this.options = options;
        this.cluster = cluster;
        this.topology = cluster.topology();
        this.primary = cluster.primary();
    }

    ClusterPlan plan() {
        if (topology.members().stream().noneMatch(this::needsRestart)) {
            return ClusterPlan.NOTHING_TO_DO;
        }
        if (topology.members().stream()
                .anyMatch(server -> server.isCoPrimary()
                        || server.instance().flatMap(Instance::group).isPresent())) {
            return ClusterPlan.blocked(
                    "the job does not support co-primaries or Group Replication;" + " restart these servers by hand");
        }
        checkServer(primary);
        Optional<InstanceKey> target = needsRestart(primary) ? chooseTarget() : Optional.empty();
        topology.replicasOf(primary.key()).stream()
                .sorted(Comparator.comparing(replica -> !target.equals(Optional.of(replica.key()))))
                .flatMap(replica -> RollingSteps.withReplicas(topology, replica).stream())
                .forEach(this::planReplica);
        target.ifPresent(this::planPrimary);
        noteSuccessorWithoutReplicas();
        return new ClusterPlan(steps, notes, obstacles);
    }

    /** While one replica is down and another is promoted, the rest must acknowledge the successor's commits. */
    private void noteSuccessorWithoutReplicas() {
        int remaining = topology.replicasOf(primary.key()).size() - 2;
        SemiSync semiSync = SemiSyncCluster.semiSync(primary);
        if (semiSync.sourceEnabled() && remaining < semiSync.waitForReplicas()) {
            notes.add("if the primary fails while a replica is down, its successor has too few semi-sync replicas, and"
                    + " commits may wait until that replica has rejoined; one more replica would prevent that");
        }
    }

    private boolean needsRestart(Member server) {
        return options.version().isEmpty()
                || server.instance()
                        .filter(instance -> options.version().get().matches(instance.version()))
                        .isEmpty();
    }

    private Optional<InstanceKey> chooseTarget() {
        TakeoverCandidates candidates =
                new TakeoverCandidates(topology, primary.key(), cluster.policy().recovery());
        Optional<InstanceKey> target = options.target().or(candidates::bestCandidate);
        if (target.isEmpty()) {
            obstacles.add(
                    "no replica can take over from " + primary.key() + "; run readiness to see why, or name a target");
            return target;
        }
        InstanceKey key = target.get();
        Optional<Member> replica = topology.replicasOf(primary.key()).stream()
                .filter(candidate -> candidate.key().equals(key))
                .findFirst();
        if (replica.isEmpty()) {
            obstacles.add(key + " is not a direct replica of " + primary.key() + "; name another target");
            return Optional.empty();
        }
        candidates
                .blockingObjections(key)
                .forEach(objection ->
                        obstacles.add(key + " may not be promoted: " + objection.reason() + "; name another target"));
        if (replica.get().hasOwnDowntimeAt(cluster.now())) {
            obstacles.add(key + " is in downtime; end the downtime, or name another target");
        }
        if (replica.get()
                .instance()
                .filter(server -> !server.configuredDelay().isZero())
                .isPresent()) {
            obstacles.add(key + " is a delayed replica; name another target");
        }
        if (primary.instance().filter(server -> server.channels().isEmpty()).isPresent()
                && replica.get()
                        .instance()
                        .filter(Instance::replicationCredentialsAvailable)
                        .isEmpty()) {
            obstacles.add("the replication account for " + primary.key() + " cannot be read from " + key
                    + "; set ReplicationCredentialsQuery");
        }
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
        if (replica.hasOwnDowntimeAt(cluster.now())) {
            obstacles.add(key + " is in downtime, and would be older than its source; end the downtime, or upgrade "
                    + key + " by hand");
            return;
        }
        checkServer(replica);
        if (replica.isLastCheckValid() && !replica.isReplicating() && !isOlderThanSource(replica)) {
            obstacles.add(key + " does not replicate, and a restart would start its replication; run start-replica"
                    + (options.version().isEmpty() ? ", or begin a downtime to skip the server" : ""));
        }
        SpareServerCheck.obstacle(cluster, key, Set.of()).ifPresent(obstacles::add);
        if (!topology.replicasOf(key).isEmpty()) {
            notes.add("the replicas of " + key + " receive nothing while it restarts, so they are drained with it");
        }
        steps.addAll(RollingSteps.restart(key, options.version()));
    }

    /** True of the old primary of an upgrade that was cancelled after its takeover. */
    private boolean isOlderThanSource(Member replica) {
        Optional<Instance> source = topology.sourceOf(replica.key()).flatMap(Member::instance);
        return options.version().isPresent()
                && source.isPresent()
                && replica.instance()
                        .filter(server -> ReplicationCompatibility.isOlder(server, source.get()))
                        .isPresent();
    }

    private void checkServer(Member member) {
        InstanceKey key = member.key();
        if (!member.isLastCheckValid() || member.instance().isEmpty()) {
            obstacles.add(key + " is unreachable; start the server, or forget it");
            return;
        }
        Instance server = member.instance().get();
        if (member.annotations().isInMaintenanceAt(cluster.now())) {
            obstacles.add(key + " is in maintenance; run end-maintenance, or wait for the operation to finish");
        }
        if (server.isBinlogServer()
                || member.observation().multiSource().isPresent()
                || ClusterScope.isMultiSource(server)) {
            obstacles.add(key + (server.isBinlogServer() ? " is a binlog server" : " has several sources")
                    + "; restart it by hand, and begin a downtime to skip it");
        }
        if (!server.impairments().channelsWithoutAccount().isEmpty()) {
            obstacles.add(key + " would lose its replication account in a restart; store the account with"
                    + " CHANGE REPLICATION SOURCE, or set ReplicationCredentialsQuery");
        }
        options.version()
                .filter(version -> version.isOlderThan(server.version()))
                .ifPresent(version -> obstacles.add(key + " runs " + server.version() + ", which is newer than "
                        + version + "; the job does not downgrade servers"));
    }

    private void planPrimary(InstanceKey target) {
        boolean changesSeries = options.version()
                .flatMap(version -> primary.instance().filter(server -> !version.isSeriesOf(server.version())))
                .isPresent();
        steps.add(RollingSteps.warmUp(target));
        if (changesSeries) {
            steps.add(RollingSteps.takeoverByNewer(primary.key(), target));
            notes.add("after the takeover, " + primary.key() + " cannot become the primary again until it is upgraded");
        } else {
            steps.add(JobStep.takeover(primary.key(), target));
        }
        steps.addAll(RollingSteps.restart(primary.key(), options.version()));
        if (options.takesOverBack()) {
            steps.add(RollingSteps.warmUp(primary.key()));
            steps.add(JobStep.takeover(target, primary.key()));
        }
    }
}
