package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The expected topology after a plan has run.
 *
 * @param sources maps each server whose source changes to its new source, or to an empty value if it will have none
 * @param skipped the requested servers that the plan does not move, each with the reason
 * @param risks one sentence for each thing that may go wrong or be lost
 * @param selectedServer the server that the planner selected, if the operation selects one
 */
public record Prediction(
        SortedMap<InstanceKey, Optional<InstanceKey>> sources,
        SortedMap<InstanceKey, String> skipped,
        List<String> risks,
        Optional<InstanceKey> selectedServer) {

    public static final Prediction UNCHANGED =
            new Prediction(new TreeMap<>(), new TreeMap<>(), List.of(), Optional.empty());

    public Prediction {
        sources = Collections.unmodifiableSortedMap(new TreeMap<>(sources));
        skipped = Collections.unmodifiableSortedMap(new TreeMap<>(skipped));
        risks = List.copyOf(risks);
    }

    public static Prediction of(InstanceKey replica, InstanceKey source) {
        return UNCHANGED.withSource(replica, source);
    }

    public Prediction withSource(InstanceKey replica, InstanceKey source) {
        return withEntry(replica, Optional.of(source));
    }

    /** Predicts that the replica has no source, or is detached from it. */
    public Prediction withoutSource(InstanceKey replica) {
        return withEntry(replica, Optional.empty());
    }

    private Prediction withEntry(InstanceKey replica, Optional<InstanceKey> source) {
        SortedMap<InstanceKey, Optional<InstanceKey>> newSources = new TreeMap<>(sources);
        newSources.put(replica, source);
        return new Prediction(newSources, skipped, risks, selectedServer);
    }

    public Prediction withSkipped(Map<InstanceKey, String> additionalServers) {
        SortedMap<InstanceKey, String> newSkipped = new TreeMap<>(skipped);
        newSkipped.putAll(additionalServers);
        return new Prediction(sources, newSkipped, risks, selectedServer);
    }

    public Prediction withRisks(List<String> additionalRisks) {
        List<String> newRisks = new ArrayList<>(risks);
        newRisks.addAll(additionalRisks);
        return new Prediction(sources, skipped, newRisks, selectedServer);
    }

    public Prediction withChosen(InstanceKey key) {
        return new Prediction(sources, skipped, risks, Optional.of(key));
    }
}
