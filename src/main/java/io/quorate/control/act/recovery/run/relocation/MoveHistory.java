package io.quorate.control.act.recovery.run.relocation;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.recovery.plan.relocation.RelocationRound;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The rounds of a relocation so far, and the new source of each replica that has moved. */
final class MoveHistory {

    private final List<RelocationRound> rounds = new ArrayList<>();
    private final List<InstanceKey> replacements = new ArrayList<>();
    private final Map<InstanceKey, InstanceKey> newSourceByReplica = new TreeMap<>();

    List<RelocationRound> rounds() {
        return rounds;
    }

    int movedCount() {
        return newSourceByReplica.size();
    }

    void add(RelocationRound round, PlanReport report) {
        rounds.add(round);
        movedReplicas(report).forEach(key -> newSourceByReplica.put(key, round.target()));
        if (round.movesReplacement()) {
            replacements.addAll(movedReplicas(report));
        }
    }

    /** Adds a replica that was already moved by the interrupted recovery that is now being resumed. */
    void addAlreadyMoved(InstanceKey replica, Topology topology) {
        topology.sourceOf(replica).ifPresent(source -> newSourceByReplica.put(replica, source.key()));
    }

    /** The replicas whose steps all succeeded. They have the new source, even if they do not replicate yet. */
    static List<InstanceKey> movedReplicas(PlanReport report) {
        return report.servers().stream()
                .filter(ServerStepsReport::isSuccessful)
                .map(ServerStepsReport::key)
                .toList();
    }

    /** The replicas whose move failed and was not rolled back. */
    static List<InstanceKey> replicasWithUnknownSource(PlanReport report) {
        return report.failures().stream()
                .filter(replica -> !replica.isRolledBack())
                .map(ServerStepsReport::key)
                .toList();
    }

    /** The replica that replaced the failed server, or else the source that gained the most replicas. */
    Optional<InstanceKey> successor() {
        Map<InstanceKey, Long> counts = newSourceByReplica.values().stream()
                .collect(Collectors.groupingBy(key -> key, TreeMap::new, Collectors.counting()));
        return replacements.stream()
                .filter(counts::containsKey)
                .findFirst()
                .or(() -> counts.entrySet().stream()
                        .max(Map.Entry.<InstanceKey, Long>comparingByValue()
                                .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder())))
                        .map(Map.Entry::getKey));
    }
}
