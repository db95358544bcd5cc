package io.quorate.control.act.operations.run;

import io.quorate.control.act.gate.erase.ErasurePreview;
import io.quorate.control.act.operations.executor.PlanPreview;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PredictedTree;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the previews of dry runs, and checks a later request against the previewed plan. A plan ID is a hash of the
 * plan and of the server states that the plan depends on, so every node computes the same ID. The server states of
 * recent previews are kept in memory to explain a mismatch. Thread-safe.
 */
final class Previews {

    private static final int MAX_PREVIEWS = 200;

    private final Map<String, StoredPreview> recentPreviews = new LinkedHashMap<>();

    private record StoredPreview(String operation, List<String> serverStates) {}

    /** A preview, with one line for the state of each server that it depends on. */
    record PreviewWithStates(Preview preview, List<String> serverStates) {}

    PreviewWithStates create(
            Operation operation,
            PlanningResult.Ready ready,
            Optional<ErasurePreview> erasure,
            Topology topology,
            OperationScope operationScope) {
        List<String> serverStates = serverStates(topology, operationScope);
        erasure.map(ErasurePreview::state).ifPresent(serverStates::add);
        List<String> risks = new ArrayList<>(erasure.map(ErasurePreview::risks).orElse(List.of()));
        risks.addAll(ready.prediction().risks());
        Preview preview = new Preview(
                computePlanId(operation, ready, serverStates),
                operation.describe(),
                PlanPreview.lines(ready.plan(), topology),
                PredictedTree.draw(topology, ready.prediction()),
                ready.prediction().skipped(),
                risks);
        return new PreviewWithStates(preview, serverStates);
    }

    /** Returns one line for each probed server, with its source, positioning mode and replication thread states. */
    private static List<String> serverStates(Topology topology, OperationScope operationScope) {
        List<String> lines = new ArrayList<>();
        for (InstanceKey key : operationScope.serversToProbe()) {
            lines.add(topology.member(key).map(Previews::describeState).orElse(key + " is not known"));
        }
        return lines;
    }

    private static String describeState(Member member) {
        if (!member.isLastCheckValid()) {
            return member.key() + " is unreachable";
        }
        return member.channel()
                .map(c -> member.key() + " replicates from " + c.source() + " by " + c.gtidMode() + ", threads "
                        + c.ioThread() + " and " + c.sqlThread())
                .orElse(member.key() + " has no source");
    }

    private static String computePlanId(Operation operation, PlanningResult.Ready ready, List<String> serverStates) {
        String text = operation.describe() + '\n' + ready.plan() + String.join("\n", serverStates);
        return PlanPreview.id(text);
    }

    synchronized void store(PreviewWithStates previewWithStates) {
        recentPreviews.put(
                previewWithStates.preview().planId(),
                new StoredPreview(previewWithStates.preview().operation(), previewWithStates.serverStates()));
        if (recentPreviews.size() > MAX_PREVIEWS) {
            recentPreviews.remove(recentPreviews.keySet().iterator().next());
        }
    }

    /** Explains why the current plan differs from the previewed plan with this ID. */
    synchronized String describeMismatch(String planId, PreviewWithStates current) {
        StoredPreview storedPreview = recentPreviews.get(planId);
        if (storedPreview == null) {
            return "plan '" + planId + "' is unknown on this node or has expired; the current plan is "
                    + current.preview().planId();
        }
        if (!storedPreview.operation().equals(current.preview().operation())) {
            return "plan " + planId + " is for a different operation: " + storedPreview.operation();
        }
        List<String> currentStates = new ArrayList<>(current.serverStates());
        currentStates.removeAll(storedPreview.serverStates());
        List<String> previousStates = new ArrayList<>(storedPreview.serverStates());
        previousStates.removeAll(current.serverStates());
        String prefix = "the topology has changed since plan " + planId + " was shown: ";
        return currentStates.isEmpty() && previousStates.isEmpty()
                ? prefix + "the operation now needs different steps"
                : prefix + "previously: " + String.join("; ", previousStates) + "; now: "
                        + String.join("; ", currentStates);
    }
}
