package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.control.act.recovery.plan.failover.RestartedReplicas;
import io.quorate.model.ApplierSettings;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.health.SemiSyncVerdict.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The most that a failover could lose, as a {@code MaxLoss} value and as a sentence for operators. */
record LossForecast(MaxLoss maxLoss, String sentence) {

    static LossForecast of(ReadinessEvaluator.ClusterSnapshot snapshot, ReadinessForecast primaryForecast) {
        Topology topology = snapshot.topology();
        SemiSync primarySemiSync =
                topology.primary().map(SemiSyncCluster::semiSync).orElse(SemiSync.NONE);
        Protection protection = SemiSyncVerdict.of(primarySemiSync).protection();
        boolean waitsForAcknowledgements = protection != Protection.ASYNCHRONOUS
                && primarySemiSync.sourceClients() >= primarySemiSync.waitForReplicas();
        SuccessorForecast successorForecast = primaryForecast.successorForecast();
        List<InstanceKey> unusableDonors = successorForecast.inFlightRisk().unusableDonors();
        List<Instance> acknowledgingReplicas = acknowledgingReplicas(topology, primaryForecast);
        List<String> exclusions = new ArrayList<>();
        List<Instance> usableReplicas = usableReplicas(snapshot, primaryForecast, acknowledgingReplicas, exclusions);
        // Count distinct server IDs, because a source keeps only one connection per server_id.
        long usableCount =
                usableReplicas.stream().map(Instance::serverId).distinct().count();
        List<String> unprotectedChanges = unprotectedChanges(topology, primaryForecast, acknowledgingReplicas);
        boolean hasEnoughUsableReplicas =
                primarySemiSync.sourceClients() - usableCount < primarySemiSync.waitForReplicas()
                        && successorForecast.losses().isEmpty();
        if (waitsForAcknowledgements && hasEnoughUsableReplicas && unprotectedChanges.isEmpty()) {
            boolean mayFallBack = protection == Protection.MAY_FALL_BACK;
            return new LossForecast(
                    mayFallBack ? MaxLoss.SEMI_SYNC_FALLBACK : MaxLoss.NONE,
                    "no acknowledged commit would be lost"
                            + (mayFallBack ? " while semi-sync is active, but it can fall back to asynchronous" : "")
                            + ": commits wait for " + primarySemiSync.waitForReplicas() + " of "
                            + primarySemiSync.sourceClients() + " semi-synchronous replicas"
                            + restartCaveat(usableReplicas));
        }
        List<String> parts = new ArrayList<>();
        if (!waitsForAcknowledgements) {
            parts.add("transactions that no replica has received: "
                    + (protection == Protection.ASYNCHRONOUS
                            ? "replication is asynchronous"
                            : "too few semi-sync replicas are connected"));
        } else if (!hasEnoughUsableReplicas) {
            parts.add("transactions that no reachable replica has received: only " + usableCount + " of "
                    + primarySemiSync.sourceClients()
                    + " semi-sync clients are reachable replicas that can pass transactions on"
                    + (exclusions.isEmpty() ? "" : " (" + String.join("; ", exclusions) + ")"));
        }
        parts.addAll(unprotectedChanges);
        parts.addAll(successorForecast.losses());
        if (!unusableDonors.isEmpty()) {
            parts.add("also transactions that only " + ReadinessWarnings.joinWithOr(unusableDonors) + " received");
        }
        boolean canCopyFromAllReplicas = successorForecast.losses().isEmpty() && unusableDonors.isEmpty();
        return new LossForecast(
                canCopyFromAllReplicas ? MaxLoss.UNRECEIVED : MaxLoss.UNRECEIVED_BY_DONORS, String.join("; ", parts));
    }

    private static List<Instance> acknowledgingReplicas(Topology topology, ReadinessForecast primaryForecast) {
        return topology.replicasOf(primaryForecast.server()).stream()
                .filter(Member::isLastCheckValid)
                .flatMap(replica -> replica.instance().stream())
                .filter(replica -> replica.semiSync().replicaActive())
                .filter(replica -> replica.channel()
                        .filter(channel -> !primaryForecast.isSimulated()
                                || channel.ioThread().isRunning())
                        .isPresent())
                .toList();
    }

    /**
     * The semi-sync replicas from which the successor could get every commit that they acknowledged. For the other
     * replicas, adds the reason to {@code exclusions}.
     */
    private static List<Instance> usableReplicas(
            ReadinessEvaluator.ClusterSnapshot snapshot,
            ReadinessForecast primaryForecast,
            List<Instance> acknowledgingReplicas,
            List<String> exclusions) {
        List<InstanceKey> restartedReplicas = RestartedReplicas.of(snapshot.topology(), primaryForecast.server())
                .replicaKeys();
        List<Instance> usableReplicas = new ArrayList<>();
        for (Instance replica : acknowledgingReplicas) {
            InstanceKey key = replica.key();
            if (restartedReplicas.contains(key)) {
                exclusions.add(key + " restarted after the primary's last probe and may have lost its relay logs");
            } else if (replica.usesMariaDbGtid() && !keepsRelayLogs(replica)) {
                exclusions.add(key + " discards its relay logs when its stopped SQL thread is started in a failover");
            } else if (ReplicaHealth.findLastingStall(key, snapshot).isPresent()) {
                exclusions.add(key + " does not apply what it acknowledges");
            } else if (!primaryForecast
                    .successorForecast()
                    .inFlightRisk()
                    .unusableDonors()
                    .contains(key)) {
                usableReplicas.add(replica);
            }
        }
        return usableReplicas;
    }

    /** A failover starts a stopped SQL thread before it stops the I/O thread, so that MariaDB keeps the relay logs. */
    private static boolean keepsRelayLogs(Instance replica) {
        return replica.channel()
                .filter(channel -> channel.sqlThread().isRunning() || channel.isOnlySqlThreadStopped())
                .isPresent();
    }

    /** Changes that can be missing on the successor, regardless of how many replicas acknowledge each commit. */
    private static List<String> unprotectedChanges(
            Topology topology, ReadinessForecast primaryForecast, List<Instance> acknowledgingReplicas) {
        List<String> changes = new ArrayList<>();
        topology.instance(primaryForecast.server()).ifPresent(server -> {
            if (!server.binaryLog().isEnabled()) {
                changes.add("all changes, because " + server.key() + " has no binary log");
            } else if (!server.binaryLog().filter().isEmpty()) {
                changes.add("changes that " + server.key() + " leaves out of its binary log ("
                        + server.binaryLog().filter() + ")");
            } else if (server.binaryLog().coordinates().isEmpty()) {
                changes.add("changes that a binary log filter may leave out, because " + server.key()
                        + " did not report its binary log status");
            }
        });
        Optional<Instance> successor = primaryForecast
                .successorForecast()
                .successor()
                .flatMap(topology::member)
                .flatMap(Member::instance);
        Stream.concat(successor.stream(), acknowledgingReplicas.stream())
                .flatMap(replica -> ApplierSettings.errorSkippingSetting(replica)
                        .map(setting -> "changes that the applier of " + replica.key() + " skips (" + setting + ")")
                        .stream())
                .distinct()
                .forEach(changes::add);
        successor
                .flatMap(server -> topology.member(server.key()))
                .filter(server -> server.record().has(DataError.class))
                .ifPresent(server -> changes.add("rows that " + server.key() + " may lack after its data error"));
        return changes;
    }

    private static String restartCaveat(List<Instance> usableReplicas) {
        String discardingSettings = usableReplicas.stream()
                .flatMap(replica -> ApplierSettings.relayLogDiscardReason(replica).stream())
                .distinct()
                .collect(Collectors.joining(", "));
        return discardingSettings.isEmpty()
                ? ""
                : ", provided that a replica that acknowledged a commit does not restart before it has applied it ("
                        + discardingSettings + " discards relay logs)";
    }
}
