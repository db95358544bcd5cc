package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.NOT_SET;
import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.RequestFields;
import io.quorate.service.Downtimes;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.DowntimeRequest;
import io.quorate.service.api.v2.ServerMetadataDocument.ClusterDowntimeDocument;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Cluster downtimes. A cluster downtime survives a change of primary, and covers servers that join later. */
record ClusterDowntimeResource(FleetLookup fleet, Downtimes downtimes) {

    List<Endpoint> endpoints() {
        String downtimePath = "clusters/:cluster/downtime";
        return List.of(
                Endpoint.get(downtimePath, "A cluster's downtime")
                        .returns(ClusterDowntimeDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER, NOT_SET)
                        .handledBy(this::get),
                Endpoint.put(downtimePath, "Begins a cluster downtime, which suppresses automatic recoveries")
                        .takes(DowntimeRequest.class)
                        .returns(ClusterDowntimeDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(call -> set(call, Optional.of(RequestFields.period(call, fleet)))),
                Endpoint.delete(downtimePath, "Ends a cluster downtime; server downtimes are kept")
                        .returnsNoContent()
                        .mayFailWith(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(call -> set(call, Optional.empty())));
    }

    private Optional<ClusterDowntimeDocument> document(ReplicatedState state, ClusterView cluster) {
        return state.clusters()
                .findByNameOrMember(cluster.name())
                .flatMap(ClusterRegistry.Entry::downtime)
                .filter(downtime -> downtime.isActiveAt(fleet.now()))
                .map(ClusterDowntimeDocument::of);
    }

    private Reply get(Call call) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        return document(fleet.state(), cluster)
                .map(Reply::of)
                .orElseThrow(() -> new Rejected(NOT_SET, "the cluster " + cluster.alias() + " has no downtime"));
    }

    private CompletionStage<Reply> set(Call call, Optional<Downtimes.Period> downtime) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        call.requireUnchanged(document(fleet.state(), cluster));
        return downtimes
                .setForCluster(call, cluster, downtime)
                .thenApply(state -> document(state, cluster).map(Reply::of).orElseGet(Reply::noContent));
    }
}
