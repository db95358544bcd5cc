package io.quorate.health.findings;

import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.readiness.Defect;
import io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluator;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Caches, for each cluster, why a failover of its healthy primary would not work. Finding that out plans the failover,
 * which costs far more than all other rules. An answer is computed again when the cluster's structure changes, and
 * otherwise when it has expired. Thread-safe.
 */
final class FailoverObstacles {

    /** An answer expires after this duration times the number of servers, so that the CPU use is constant. */
    private static final Duration LIFETIME_PER_SERVER = Duration.ofMillis(60);

    private static final int MIN_COUNTED_SERVERS = 30;
    private static final int MAX_COUNTED_SERVERS = 1_000;

    // Limit the time that one report spends on expired answers.
    private static final int RENEWALS_PER_SECOND = 5;
    private static final int MIN_RENEWALS = 20;
    private static final int MAX_RENEWALS = 100;

    /**
     * Other findings report these checks. Leaving them out also makes an answer independent of the other clusters, the
     * global switch and the nodes.
     */
    private static final Set<Gate> COVERED_GATES = EnumSet.of(
            Gate.IGNORED_HOST,
            Gate.RUNNING_RECOVERY,
            Gate.GLOBAL_SWITCH,
            Gate.CLUSTER_FILTER,
            Gate.DOWNTIME,
            Gate.MAINTENANCE,
            Gate.EARLIER_RECOVERY,
            Gate.LEADER,
            Gate.AGREEMENT);

    private record Answer(List<Object> structure, Instant computedAt, Optional<String> obstacle) {}

    private final Map<String, Answer> answersByCluster = new ConcurrentHashMap<>();
    private final Set<String> expiredClusters = ConcurrentHashMap.newKeySet();

    Optional<String> of(ClusterView cluster, Supplier<Optional<ReadinessEvaluator>> evaluator, Instant now) {
        List<Object> structure = structureOf(cluster);
        Answer answer = answersByCluster.get(cluster.name());
        if (answer != null && answer.structure().equals(structure)) {
            if (!expiredClusters.contains(cluster.name())) {
                return answer.obstacle();
            }
            // An answer lives long enough to reach the old generation, where a new copy each time would pile up.
            structure = answer.structure();
        }
        answer = new Answer(structure, now, evaluator.get().flatMap(FailoverObstacles::obstacle));
        answersByCluster.put(cluster.name(), answer);
        expiredClusters.remove(cluster.name());
        return answer.obstacle();
    }

    /** Drops the answers for clusters that are gone, and marks the oldest of the expired answers for renewal. */
    void expire(FleetView view, Instant now, long secondsSinceLastCall) {
        answersByCluster.keySet().removeIf(name -> view.cluster(name).isEmpty());
        expiredClusters.retainAll(answersByCluster.keySet());
        int servers = Math.max(MIN_COUNTED_SERVERS, Math.min(view.serverKeys().size(), MAX_COUNTED_SERVERS));
        Instant oldestValid = now.minus(LIFETIME_PER_SERVER.multipliedBy(servers));
        answersByCluster.entrySet().stream()
                .filter(entry -> entry.getValue().computedAt().isBefore(oldestValid)
                        && !expiredClusters.contains(entry.getKey()))
                .sorted(Comparator.comparing(entry -> entry.getValue().computedAt()))
                .limit(Math.max(MIN_RENEWALS, Math.min(secondsSinceLastCall * RENEWALS_PER_SECOND, MAX_RENEWALS)))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(expiredClusters::add);
    }

    /** The inputs of an answer that change with an incident or an operator's command, but not with every probe. */
    private static List<Object> structureOf(ClusterView cluster) {
        List<Object> structure = new ArrayList<>(List.of(cluster.alias(), cluster.settings()));
        cluster.diagnoses().forEach(diagnosis -> structure.add(diagnosis.code()));
        for (Member member : cluster.topology().members()) {
            structure.add(List.of(
                    member.key(),
                    member.observation().upstream(),
                    member.annotations(),
                    member.isLastCheckValid(),
                    member.isReplicating(),
                    member.instance().map(FailoverObstacles::structureOf)));
        }
        return structure;
    }

    private static List<Object> structureOf(Instance server) {
        return List.of(
                server.isReadOnly(),
                server.gtid().hasErrant(),
                server.gtid().mode(),
                server.binaryLog().isEnabled(),
                server.binaryLog().logsReplicaUpdates(),
                server.binaryLog().format(),
                server.version(),
                server.settings(),
                server.location(),
                server.promotionRule(),
                server.impairments().missingPrivileges());
    }

    private static Optional<String> obstacle(ReadinessEvaluator evaluator) {
        return evaluator.snapshot().topology().primary().flatMap(primary -> {
            ReadinessForecast forecast = evaluator.forecastSuccessionOf(primary);
            return forecast.checks().stream()
                    .filter(check -> check.hasFailed() && !COVERED_GATES.contains(check.gate()))
                    .findFirst()
                    .map(check -> describe(check, forecast))
                    .or(() -> Defect.of(evaluator.snapshot(), forecast).map(Defect::sentence));
        });
    }

    private static String describe(Check check, ReadinessForecast forecast) {
        if (check.gate() != Gate.KIND || forecast.diagnosis().facts().isGroupMember()) {
            return check.message();
        }
        return forecast.diagnosis().facts().replicaKeys().isEmpty()
                ? "no replica of " + forecast.server() + " is known"
                : "no replica of " + forecast.server() + " could confirm its failure and take over";
    }
}
