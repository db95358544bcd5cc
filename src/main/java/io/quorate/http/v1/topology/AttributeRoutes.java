package io.quorate.http.v1.topology;

import io.quorate.api.Json;
import io.quorate.api.KeyJson;
import io.quorate.api.SubmissionJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Proposals;
import io.quorate.model.InstanceKey;
import io.quorate.publishing.Primaries;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.RegistrationChange.PutHostAttribute;
import io.quorate.statemachine.Registrations;
import io.quorate.statemachine.Registrations.HostAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * What scripts said of hosts, and which server stands behind a cluster's domain name. The old systems took host
 * attributes on the agents' port.
 */
public final class AttributeRoutes {

    private final Ports ports;
    private final Lookup lookup;
    private final Proposals proposals;

    public AttributeRoutes(Ports ports, Lookup lookup, Proposals proposals) {
        this.ports = ports;
        this.lookup = lookup;
        this.proposals = proposals;
    }

    public void addTo(EndpointTable table) {
        table.read("host-attribute/attr/:attr", this::withAttribute);
        table.change("host-attribute/:host/:attr/:value", this::put);
        table.change("set-heuristic-domain-instance/:clusterHint", this::setDomainInstance);
        table.read("heuristic-domain-instance/:clusterHint", this::domainInstance);
    }

    private CompletionStage<Answer> put(ApiRequest request) {
        return proposals.propose(
                request,
                new PutHostAttribute(
                        request.path("host").strip(),
                        request.path("attr").strip(),
                        request.path("value").strip(),
                        lookup.now()),
                id -> Answer.bare(json -> json.writeBoolean(true)));
    }

    /** {@code ?valueMatch=} is text that the value contains. */
    private Answer withAttribute(ApiRequest request) {
        String name = request.path("attr").strip();
        String contained = request.query("valueMatch");
        List<Map.Entry<String, HostAttribute>> found = new ArrayList<>();
        ports.log().state().registrations().hostAttributes().forEach((host, attributes) -> {
            HostAttribute attribute = attributes.get(name);
            if (attribute != null && attribute.value().contains(contained)) {
                found.add(Map.entry(host, attribute));
            }
        });
        return Answer.bare(Json.array(found, SubmissionJson.attributes(name)));
    }

    private CompletionStage<Answer> setDomainInstance(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        String domain = domain(cluster);
        List<InstanceKey> writable = Primaries.writable(cluster);
        if (writable.size() != 1) {
            throw new BadRequest("Cluster " + cluster.name() + " has " + writable.size()
                    + " writable masters, expected exactly one: " + writable);
        }
        InstanceKey head = writable.get(0);
        request.isAbout(head);
        return proposals.propose(
                request,
                new PutHostAttribute(Registrations.NO_HOST, domain, head.toString(), lookup.now()),
                id -> Answer.ok("Domain " + domain + " is associated with " + head, KeyJson.of(head)));
    }

    private Answer domainInstance(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        String domain = domain(cluster);
        return Optional.ofNullable(
                        ports.log().state().registrations().hostAttributes().get(Registrations.NO_HOST))
                .flatMap(attributes -> Optional.ofNullable(attributes.get(domain)))
                .flatMap(attribute -> InstanceKey.parse(attribute.value()))
                .map(key -> Answer.ok("Domain " + domain + " is associated with " + key, KeyJson.of(key)))
                .orElseThrow(() -> new BadRequest(
                        "No instance is associated with domain " + domain + "; use set-heuristic-domain-instance"));
    }

    private static String domain(ClusterView cluster) {
        if (cluster.domain().isEmpty()) {
            throw new BadRequest(
                    "Cluster " + cluster.name() + " has no known domain; DetectClusterDomainQuery tells it");
        }
        return cluster.domain();
    }
}
