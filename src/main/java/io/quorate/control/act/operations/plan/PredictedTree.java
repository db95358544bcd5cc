package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Draws the predicted topology in the console's format and marks the moved servers. In a replication ring, one server
 * is drawn as the root and labeled with its source.
 */
public final class PredictedTree {

    private final Map<InstanceKey, Optional<InstanceKey>> sources = new TreeMap<>();
    private final Prediction prediction;

    private PredictedTree(Topology topology, Prediction prediction) {
        this.prediction = prediction;
        for (Member member : topology.members()) {
            sources.put(member.key(), member.observation().upstream());
        }
        sources.putAll(prediction.sources());
    }

    public static String draw(Topology topology, Prediction prediction) {
        return new PredictedTree(topology, prediction).draw();
    }

    private String draw() {
        StringBuilder text = new StringBuilder();
        Set<InstanceKey> drawnServers = new TreeSet<>();
        sources.keySet().stream()
                .filter(key -> sourceOf(key).isEmpty())
                .forEach(root -> draw(root, 0, text, drawnServers));
        // A ring has no root. Start with a member of the ring, not with one of its replicas.
        sources.keySet().stream().filter(this::isOnRing).forEach(key -> draw(key, 0, text, drawnServers));
        return text.toString();
    }

    private boolean isOnRing(InstanceKey key) {
        Set<InstanceKey> visited = new TreeSet<>();
        Optional<InstanceKey> current = sourceOf(key);
        while (current.isPresent() && !current.get().equals(key) && visited.add(current.get())) {
            current = sourceOf(current.get());
        }
        return current.equals(Optional.of(key));
    }

    private Optional<InstanceKey> sourceOf(InstanceKey key) {
        return sources.getOrDefault(key, Optional.empty()).filter(sources::containsKey);
    }

    private void draw(InstanceKey key, int indent, StringBuilder text, Set<InstanceKey> drawnServers) {
        if (!drawnServers.add(key)) {
            return;
        }
        text.append("  ".repeat(Math.max(0, indent - 1)))
                .append(indent > 0 ? "+ " : "")
                .append(key)
                .append(prediction.sources().containsKey(key) ? "   (moved)" : "");
        if (indent == 0) {
            sourceOf(key).ifPresent(source -> text.append("   replicates from ").append(source));
        }
        text.append('\n');
        sources.keySet().stream()
                .filter(other -> sourceOf(other).equals(Optional.of(key)))
                .forEach(other -> draw(other, indent + 1, text, drawnServers));
    }
}
