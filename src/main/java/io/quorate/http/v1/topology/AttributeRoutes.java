package io.quorate.http.v1.topology;

import io.quorate.consensus.statemachine.Registrations.HostAttribute;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.InstanceKey;
import io.quorate.service.Clusters;
import io.quorate.service.InstanceMetadata;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import io.quorate.service.api.v1.RegistrationJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Routes for host attributes, and for the server that is associated with a cluster's domain name. Orchestrator serves
 * the host attribute routes on its separate agent port.
 */
public record AttributeRoutes(PathLookup lookup, InstanceMetadata instances, Clusters clusters) {

    public void addTo(EndpointTable table) {
        table.read("host-attribute/attr/:attr", this::listHostsWithAttribute);
        table.change("host-attribute/:host/:attr/:value", this::putAttribute);
        table.change("set-heuristic-domain-instance/:clusterHint", this::setDomainInstance);
        table.read("heuristic-domain-instance/:clusterHint", this::domainInstance);
    }

    private CompletionStage<ApiResponse> putAttribute(ApiRequest request) {
        return instances
                .putAttribute(request, request.path("host"), request.path("attr"), request.path("value"))
                .thenApply(done -> ApiResponse.withoutEnvelope(json -> json.writeBoolean(true)));
    }

    /** Lists the hosts that have the attribute. With {@code ?valueMatch=}, its value must contain that text. */
    private ApiResponse listHostsWithAttribute(ApiRequest request) {
        String name = request.path("attr").strip();
        String valueSubstring = request.query("valueMatch");
        List<Map.Entry<String, HostAttribute>> matchingAttributes = new ArrayList<>();
        lookup.fleet().state().registrations().hostAttributes().forEach((host, attributes) -> {
            HostAttribute attribute = attributes.get(name);
            if (attribute != null && attribute.value().contains(valueSubstring)) {
                matchingAttributes.add(Map.entry(host, attribute));
            }
        });
        return ApiResponse.withoutEnvelope(Json.array(matchingAttributes, RegistrationJson.attributeWriter(name)));
    }

    private CompletionStage<ApiResponse> setDomainInstance(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return clusters.setDomainInstance(request, cluster).thenApply(primary -> {
            request.setSubject(primary);
            return ApiResponse.ok("Domain " + cluster.domain() + " is associated with " + primary, KeyJson.of(primary));
        });
    }

    private ApiResponse domainInstance(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        String domain = cluster.domain();
        return clusters.domainInstance(cluster)
                .flatMap(InstanceKey::parse)
                .map(key -> ApiResponse.ok("Domain " + domain + " is associated with " + key, KeyJson.of(key)))
                .orElseThrow(() -> new BadRequest(
                        "No instance is associated with domain " + domain + "; use set-heuristic-domain-instance"));
    }
}
