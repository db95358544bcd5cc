package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.NOT_SET;
import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.RequestFields;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.service.Clusters;
import io.quorate.service.FleetLookup;
import io.quorate.service.InstanceMetadata;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ChangeRequestDocuments.AdvertisedHostDocument;
import io.quorate.service.api.v2.ChangeRequestDocuments.AdvertisedHostRequest;
import io.quorate.service.api.v2.ChangeRequestDocuments.AliasDocument;
import io.quorate.service.api.v2.ChangeRequestDocuments.AliasRequest;
import io.quorate.service.api.v2.ChangeRequestDocuments.CandidateDocument;
import io.quorate.service.api.v2.ChangeRequestDocuments.CandidateRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Promotion rules, advertised host names and cluster aliases that operators set. */
record MetadataResource(FleetLookup fleet, InstanceMetadata instances, Clusters clusters, Duration ruleLifetime) {

    List<Endpoint> endpoints() {
        String candidatePath = "instances/:instance/candidate";
        String hostPath = "instances/:instance/advertised-host";
        String aliasPath = "clusters/:cluster/alias";
        return List.of(
                Endpoint.get(candidatePath, "A server's registered promotion rule")
                        .returns(CandidateDocument.class)
                        .mayFailWith(NOT_SET, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::candidate),
                Endpoint.put(candidatePath, "Registers or renews a promotion rule")
                        .takes(CandidateRequest.class)
                        .returns(CandidateDocument.class)
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::registerRule),
                Endpoint.delete(candidatePath, "Withdraws the registered rule; DetectPromotionRuleQuery applies again")
                        .returnsNoContent()
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::withdrawRule),
                Endpoint.get(hostPath, "The host name that replicas use for this source")
                        .returns(AdvertisedHostDocument.class)
                        .mayFailWith(NOT_SET, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::advertisedHost),
                Endpoint.put(hostPath, "Sets the host name that replicas use for this source")
                        .takes(AdvertisedHostRequest.class)
                        .returns(AdvertisedHostDocument.class)
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::setAdvertisedHost),
                Endpoint.delete(hostPath, "Removes the advertised host name")
                        .returnsNoContent()
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::removeAdvertisedHost),
                Endpoint.get(aliasPath, "A cluster's alias")
                        .returns(AliasDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(call ->
                                Reply.of(alias(fleet.state(), fleet.of(call).cluster(call.path("cluster"))))),
                Endpoint.put(aliasPath, "Overrides a cluster's detected alias")
                        .takes(AliasRequest.class)
                        .returns(AliasDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::setAlias),
                Endpoint.delete(aliasPath, "Removes the alias override")
                        .returnsNoContent()
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::removeAlias));
    }

    private Optional<CandidateDocument> candidate(InstanceKey key) {
        return Optional.ofNullable(fleet.state().metadata().candidates().get(key))
                .map(candidate -> CandidateDocument.of(key, candidate, ruleLifetime));
    }

    private CompletionStage<Reply> candidate(Call call) {
        return fleet.of(call)
                .resolveKey(call.path("instance"))
                .thenApply(key -> candidate(key)
                        .map(Reply::of)
                        .orElseThrow(() -> new Rejected(NOT_SET, "no rule is registered for " + key)));
    }

    private CompletionStage<Reply> registerRule(Call call) {
        PromotionRule rule = call.body(CandidateRequest.class).promotionRule();
        return call.resolveInstanceIfUnchanged(fleet, this::candidate)
                .thenCompose(key -> instances
                        .registerRule(call, key, rule)
                        .thenApply(registration -> Reply.of(CandidateDocument.of(key, registration, ruleLifetime))));
    }

    private CompletionStage<Reply> withdrawRule(Call call) {
        return call.resolveInstanceIfUnchanged(fleet, this::candidate)
                .thenCompose(key -> instances.withdrawRule(call, key))
                .thenApply(ignored -> Reply.noContent());
    }

    private Optional<AdvertisedHostDocument> advertisedHost(InstanceKey key) {
        return Optional.ofNullable(fleet.state().metadata().hostnameOverrides().get(key))
                .map(host -> new AdvertisedHostDocument(key.toString(), host));
    }

    private CompletionStage<Reply> advertisedHost(Call call) {
        return fleet.of(call)
                .resolveKey(call.path("instance"))
                .thenApply(key -> advertisedHost(key)
                        .map(Reply::of)
                        .orElseThrow(() -> new Rejected(NOT_SET, key + " has no advertised host name")));
    }

    private CompletionStage<Reply> setAdvertisedHost(Call call) {
        String host = RequestFields.required(
                "host", call.body(AdvertisedHostRequest.class).host());
        return call.resolveInstanceIfUnchanged(fleet, this::advertisedHost)
                .thenCompose(key -> instances
                        .setAdvertisedHost(call, key, host)
                        .thenApply(state -> Reply.of(new AdvertisedHostDocument(key.toString(), host))));
    }

    private CompletionStage<Reply> removeAdvertisedHost(Call call) {
        return call.resolveInstanceIfUnchanged(fleet, this::advertisedHost)
                .thenCompose(key -> instances.setAdvertisedHost(call, key, ""))
                .thenApply(ignored -> Reply.noContent());
    }

    private static AliasDocument alias(ReplicatedState state, ClusterView cluster) {
        String override = state.metadata().aliasOverrides().getOrDefault(cluster.name(), "");
        return override.isEmpty()
                ? new AliasDocument(cluster.name(), cluster.alias(), false)
                : new AliasDocument(cluster.name(), override, true);
    }

    private CompletionStage<Reply> setAlias(Call call) {
        String alias =
                RequestFields.required("alias", call.body(AliasRequest.class).alias());

        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        call.requireUnchanged(Optional.of(alias(fleet.state(), cluster)));
        return clusters.setAlias(call, cluster.name(), alias).thenApply(state -> Reply.of(alias(state, cluster)));
    }

    private CompletionStage<Reply> removeAlias(Call call) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        call.requireUnchanged(Optional.of(alias(fleet.state(), cluster)));
        return clusters.setAlias(call, cluster.name(), "").thenApply(state -> Reply.noContent());
    }
}
