package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.service.Clusters;
import io.quorate.service.FleetLookup;
import io.quorate.service.api.v2.PolicyDocument;
import io.quorate.service.api.v2.PolicyDocument.PolicyChange;
import io.quorate.service.api.v2.PolicyDocument.PolicyRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** The settings that a cluster overrides. */
record PolicyResource(FleetLookup fleet, Clusters clusters) {

    List<Endpoint> endpoints() {
        String policyPath = "clusters/:cluster/policy";
        return List.of(
                Endpoint.get(policyPath, "A cluster's effective settings and their origins")
                        .returns(PolicyDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(call ->
                                Reply.of(document(fleet.state(), fleet.of(call).cluster(call.path("cluster"))))),
                Endpoint.put(policyPath, "Replaces a cluster's overrides")
                        .takes(PolicyRequest.class)
                        .returns(PolicyDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(call -> setOverrides(
                                call,
                                /* replaceAll= */ true,
                                call.body(PolicyRequest.class).settings())),
                Endpoint.patch(policyPath, "Changes some of a cluster's overrides")
                        .takes(PolicyChange.class)
                        .returns(PolicyDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(call -> setOverrides(
                                call, /* replaceAll= */ false, requestedSettings(call.body(PolicyChange.class)))),
                Endpoint.delete(policyPath, "Removes all of a cluster's overrides")
                        .returnsNoContent()
                        .mayFailWith(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(call -> setOverrides(call, /* replaceAll= */ true, Map.of())
                                .thenApply(ignored -> Reply.noContent())));
    }

    private PolicyDocument document(ReplicatedState state, ClusterView cluster) {
        return PolicyDocument.of(
                cluster,
                clusters.configuredPolicy(),
                state.clusters()
                        .findByNameOrMember(cluster.name())
                        .map(ClusterRegistry.Entry::settings)
                        .orElse(new TreeMap<>()));
    }

    /** Returns the requested settings. A JSON null becomes an empty string, which removes the override. */
    private static Map<String, String> requestedSettings(PolicyChange change) {
        Map<String, String> requestedSettings = new TreeMap<>();
        change.settings().forEach((name, value) -> requestedSettings.put(name, value.orElse("")));
        return requestedSettings;
    }

    private CompletionStage<Reply> setOverrides(Call call, boolean replaceAll, Map<String, String> settings) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        call.requireUnchanged(Optional.of(document(fleet.state(), cluster)));
        call.audit(
                "changes",
                settings.entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue())
                        .collect(Collectors.joining(" ")));
        return clusters.setPolicy(call, cluster, replaceAll, settings)
                .thenApply(state -> Reply.of(document(state, cluster)));
    }
}
