package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.api.v2.NodesDocument;
import io.quorate.api.v2.ReadinessDocument;
import io.quorate.api.v2.ReadinessDocument.FleetReadiness;
import io.quorate.api.v2.RecoveryExplanationDocument;
import io.quorate.api.v2.VotesDocument;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.port.Ports;
import io.quorate.service.port.ReadinessQueries;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Failover readiness, node status and the nodes' votes. */
final class ReadinessResource {

    private final FleetLookup fleet;
    private final Ports ports;

    ReadinessResource(FleetLookup fleet, Ports ports) {
        this.fleet = fleet;
        this.ports = ports;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("readiness", "The failover readiness of every cluster, worst first")
                        .returns(FleetReadiness.class)
                        .handledBy(call ->
                                Reply.of(ports.recovery().readinessQueries().readiness(fleet.view()))),
                Endpoint.get("clusters/:cluster/readiness", "What would happen if a cluster's primary failed now")
                        .returns(ReadinessDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(call -> queryCluster(call, ReadinessQueries::readiness)),
                Endpoint.get("clusters/:cluster/why", "Why a cluster is, or is not, being recovered")
                        .returns(RecoveryExplanationDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(call -> queryCluster(call, ReadinessQueries::explainRecovery)),
                Endpoint.get("nodes", "Each node's status, and its share of the servers to probe")
                        .returns(NodesDocument.class)
                        .handledBy(call -> Reply.of(NodesDocument.of(
                                ports.recovery().readinessQueries().nodesReport()))),
                Endpoint.get("votes", "The nodes' votes on unreachable sources")
                        .returns(VotesDocument.class)
                        .handledBy(call -> Reply.of(VotesDocument.of(
                                ports.recovery().readinessQueries().nodesReport()))));
    }

    private Reply queryCluster(Call call, BiFunction<ReadinessQueries, ClusterView, Optional<?>> query) {
        ClusterView cluster = fleet.cluster(call.path("cluster"));
        return query.apply(ports.recovery().readinessQueries(), cluster)
                .map(Reply::of)
                .orElseThrow(
                        () -> new Rejected(UNKNOWN_CLUSTER, "this node runs as 'quorate kv' and monitors no servers"));
    }
}
