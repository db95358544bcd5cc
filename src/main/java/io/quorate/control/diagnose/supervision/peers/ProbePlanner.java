package io.quorate.control.diagnose.supervision.peers;

import io.quorate.model.nodes.PeerNode;
import io.quorate.model.nodes.ProbePlan;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Chooses the nodes among which the leader's {@link ProbePlan} divides the probing of servers. Not thread-safe. */
final class ProbePlanner {

    /**
     * How long a node that was dropped from the plan must be healthy before it is assigned servers again. Keeps a
     * flapping node from moving servers back and forth.
     */
    private static final Duration READMIT_AFTER = Duration.ofSeconds(10);

    /** For each node that was dropped from the plan, when it was last unable to take part. */
    private final Map<String, Instant> droppedNodes = new HashMap<>();

    /** @param isAvailable whether a node answers, shares its probe results with other nodes, and is not impaired */
    ProbePlan nextPlan(
            ProbePlan current,
            List<PeerNode> nodes,
            Predicate<String> isAvailable,
            PeerSettings settings,
            Instant now) {
        droppedNodes.values().removeIf(at -> now.isAfter(at.plus(READMIT_AFTER)));
        Map<String, String> dataCenterByNode = new HashMap<>();
        for (PeerNode node : nodes) {
            String id = node.id();
            boolean isEligible = isAvailable.test(id) && node.reachable().orElse(true);
            if (isEligible && !droppedNodes.containsKey(id)) {
                dataCenterByNode.put(id, node.dataCenter().orElse(""));
            } else if (!isEligible && (current.dataCenters().containsKey(id) || droppedNodes.containsKey(id))) {
                droppedNodes.put(id, now);
            }
        }
        return new ProbePlan(
                dataCenterByNode,
                settings.nodesPerSource(),
                settings.nodesPerReplica(),
                settings.fallbackDataCenters());
    }
}
