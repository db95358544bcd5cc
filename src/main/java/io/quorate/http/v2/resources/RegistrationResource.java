package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.NOT_SET;
import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.consensus.statemachine.RegistrationChange.GenerateAccessToken;
import io.quorate.consensus.statemachine.Registrations.HostAttribute;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.auth.TokenGenerator;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.RequestFields;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.Services;
import io.quorate.service.api.v2.MiscDocuments.AccessTokenDocument;
import io.quorate.service.api.v2.MiscDocuments.AccessTokenRequest;
import io.quorate.service.api.v2.MiscDocuments.DomainInstance;
import io.quorate.service.api.v2.MiscDocuments.HostAttributeDocument;
import io.quorate.service.api.v2.MiscDocuments.HostAttributeRequest;
import io.quorate.service.api.v2.MiscDocuments.TopologySnapshotDocument;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Host attributes, cluster domains, access tokens and topology snapshots. */
record RegistrationResource(FleetLookup fleet, Services services, TokenGenerator tokenGenerator) {

    private static final QueryParameter NAME = QueryParameter.text("name", "Only attributes with this name.");
    private static final QueryParameter CONTAINS =
            QueryParameter.text("contains", "Only attributes whose value contains this text.");

    List<Endpoint> endpoints() {
        String domainPath = "clusters/:cluster/domain-instance";
        return List.of(
                Endpoint.get("host-attributes", "All host attributes, by host and name")
                        .takes(NAME, CONTAINS)
                        .returnsPage(HostAttributeDocument.class)
                        .handledBy(call -> attributes(call, host -> true)),
                Endpoint.get("hosts/:host/attributes", "A host's attributes, by name")
                        .returnsPage(HostAttributeDocument.class)
                        .handledBy(call -> attributes(call, call.path("host")::equals)),
                Endpoint.put("hosts/:host/attributes/:attribute", "Sets a host attribute")
                        .takes(HostAttributeRequest.class)
                        .returns(HostAttributeDocument.class)
                        .supportsDryRun()
                        .handledAsyncBy(this::putAttribute),
                Endpoint.get(domainPath, "The server recorded for a cluster's domain")
                        .returns(DomainInstance.class)
                        .mayFailWith(UNKNOWN_CLUSTER, NOT_SET, REFUSED)
                        .handledBy(this::domainInstance),
                Endpoint.put(domainPath, "Records the writable primary for a cluster's domain")
                        .returns(DomainInstance.class)
                        .mayFailWith(UNKNOWN_CLUSTER, REFUSED, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .handledAsyncBy(this::setDomainInstance),
                Endpoint.post("access-tokens", "Creates an access token for the web UI")
                        .takes(AccessTokenRequest.class)
                        .returns(201, AccessTokenDocument.class)
                        .supportsDryRun()
                        .handledAsyncBy(this::createToken),
                Endpoint.post("topology-snapshots", "Records all topologies as they are now")
                        .returns(201, TopologySnapshotDocument.class)
                        .supportsDryRun()
                        .handledAsyncBy(this::takeSnapshot));
    }

    private Reply attributes(Call call, Predicate<String> hostFilter) {
        Optional<String> name = call.query(NAME.name());
        String valueSubstring = call.query(CONTAINS.name()).orElse("");
        List<HostAttributeDocument> documents = new ArrayList<>();
        fleet.state().registrations().hostAttributes().forEach((host, hostAttributes) -> {
            if (hostFilter.test(host)) {
                hostAttributes.forEach((attribute, value) -> documents.add(document(host, attribute, value)));
            }
        });
        documents.removeIf(item ->
                name.filter(requestedName -> !requestedName.equals(item.name())).isPresent()
                        || !item.value().contains(valueSubstring));
        return Paging.byName(call, documents, item -> item.host() + " " + item.name(), item -> item);
    }

    private static HostAttributeDocument document(String host, String name, HostAttribute attribute) {
        return new HostAttributeDocument(host, name, attribute.value(), attribute.submittedAt());
    }

    private CompletionStage<Reply> putAttribute(Call call) {
        String host = RequestFields.required("host", call.path("host"));
        String name = RequestFields.required("attribute", call.path("attribute"));
        String value = RequestFields.required(
                "value", call.body(HostAttributeRequest.class).value());
        return services.instances()
                .putAttribute(call, host, name, value)
                .thenApply(attribute -> Reply.of(document(host, name, attribute)));
    }

    private Reply domainInstance(Call call) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        return services.clusters()
                .domainInstance(cluster)
                .map(server -> Reply.of(new DomainInstance(cluster.name(), cluster.domain(), server)))
                .orElseThrow(() -> new Rejected(NOT_SET, "no server is recorded for " + cluster.domain()));
    }

    private CompletionStage<Reply> setDomainInstance(Call call) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        return services.clusters()
                .setDomainInstance(call, cluster)
                .thenApply(key -> Reply.of(new DomainInstance(cluster.name(), cluster.domain(), key.toString())));
    }

    private CompletionStage<Reply> createToken(Call call) {
        AccessTokenRequest request = call.body(AccessTokenRequest.class);
        String owner = RequestFields.required("owner", request.owner());
        if (owner.length() > TokenGenerator.MAX_OWNER_LENGTH) {
            throw Rejected.invalidField(
                    "owner", "has " + owner.length() + " characters; expected 1 to " + TokenGenerator.MAX_OWNER_LENGTH);
        }
        GenerateAccessToken token =
                tokenGenerator.newToken(owner, request.isReentrant().orElse(false), fleet.now());
        return services.changes()
                .proposeWithoutRequestId(call, token)
                .thenApply(id -> Reply.of(new AccessTokenDocument(
                                token.publicToken(),
                                owner,
                                token.usableUntil(),
                                token.isReentrant() ? Optional.empty() : Optional.of(token.expiresAt())))
                        .withStatus(201));
    }

    private CompletionStage<Reply> takeSnapshot(Call call) {
        Instant now = fleet.now();
        return services.clusters()
                .recordSnapshot(call, now)
                .thenApply(serverCount ->
                        Reply.of(new TopologySnapshotDocument(now, serverCount)).withStatus(201));
    }
}
