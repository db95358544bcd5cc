package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingsReport;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.FindingsDocument;
import io.quorate.service.api.v2.NodesDocument;
import io.quorate.service.api.v2.PendingFailoverDocument;
import io.quorate.service.api.v2.ReadinessDocument;
import io.quorate.service.api.v2.ReadinessDocument.FleetReadiness;
import io.quorate.service.api.v2.ReadinessDocument.UnmatchedFilterDocument;
import io.quorate.service.api.v2.RecoveryExplanationDocument;
import io.quorate.service.api.v2.VotesDocument;
import io.quorate.service.port.Ports;
import io.quorate.service.port.ReadinessQueries;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Findings, failover readiness, node status and the nodes' votes. */
final class ReadinessResource {

    private static final QueryParameter ALIAS = QueryParameter.text("alias", "The new alias.");

    private final FleetLookup fleet;
    private final Ports ports;

    ReadinessResource(FleetLookup fleet, Ports ports) {
        this.fleet = fleet;
        this.ports = ports;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("findings", "The problems of the service and of every cluster, worst first")
                        .returns(FindingsDocument.class)
                        .handledBy(call ->
                                Reply.of(FindingsDocument.of(ports.findings().report()))),
                Endpoint.get("clusters/:cluster/findings", "The problems of the service and of one cluster")
                        .returns(FindingsDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::clusterFindings),
                Endpoint.get("pending-failovers", "The failovers that start as soon as an obstacle is removed")
                        .returnsPage(PendingFailoverDocument.class)
                        .handledBy(call -> Paging.byName(
                                call,
                                PendingFailoverDocument.listOf(ports.findings().report()),
                                PendingFailoverDocument::from,
                                failover -> failover)),
                Endpoint.get("readiness", "The failover readiness of every cluster, worst first")
                        .returns(FleetReadiness.class)
                        .handledBy(call -> Reply.of(ports.recovery()
                                .readinessQueries()
                                .readiness(fleet.view())
                                .withRemediesOf(name -> fleet.view()
                                        .cluster(name)
                                        .map(ports.findings()::ofCluster)
                                        .orElse(List.of())))),
                Endpoint.get("clusters/:cluster/readiness", "What would happen if a cluster's primary failed now")
                        .returns(ReadinessDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(call -> queryCluster(
                                call,
                                (queries, cluster) -> queries.readiness(cluster)
                                        .map(document -> document.withRemedyOf(
                                                        ports.findings().ofCluster(cluster))
                                                .withSurvival(queries.survival(cluster))))),
                Endpoint.get(
                                "clusters/:cluster/rename-effects",
                                "The configured entries that a cluster would lose with another alias")
                        .takes(ALIAS)
                        .returnsPage(UnmatchedFilterDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::renameEffects),
                Endpoint.get("clusters/:cluster/why", "Why a cluster is, or is not, being recovered")
                        .returns(RecoveryExplanationDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(call -> queryCluster(call, this::explain)),
                Endpoint.get("nodes", "Each node's status, and its share of the servers to probe")
                        .returns(NodesDocument.class)
                        .handledBy(call -> Reply.of(NodesDocument.of(
                                ports.recovery().readinessQueries().nodesReport()))),
                Endpoint.get("votes", "The nodes' votes on unreachable sources")
                        .returns(VotesDocument.class)
                        .handledBy(call -> Reply.of(VotesDocument.of(
                                ports.recovery().readinessQueries().nodesReport()))));
    }

    /** A former primary or lost replica stands for the cluster that it belongs to. */
    private Reply clusterFindings(Call call) {
        ClusterView topology = fleet.of(call).cluster(call.path("cluster"));
        ClusterView cluster =
                LeftBehindServers.owningCluster(fleet.view(), topology).orElse(topology);
        FindingsReport report = ports.findings().report();
        return Reply.of(FindingsDocument.of(new FindingsReport(
                report.at(),
                report.isComplete(),
                report.serviceWithoutSummary(),
                List.of(new FindingsReport.ClusterFindings(
                        cluster.name(), cluster.alias(), ports.findings().ofCluster(cluster))))));
    }

    private Reply renameEffects(Call call) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        String alias = call.query(ALIAS.name()).orElse(cluster.name());
        return Paging.byName(
                call,
                ports.recovery().readinessQueries().entriesLostByRename(cluster, alias),
                entry -> entry.key() + " " + entry.entry(),
                entry -> entry);
    }

    private Optional<RecoveryExplanationDocument> explain(ReadinessQueries queries, ClusterView cluster) {
        List<Finding> findings = Stream.concat(
                        ports.findings().ofServiceWithoutSummary().stream(),
                        ports.findings().ofCluster(cluster).stream())
                .sorted(Finding.WORST_FIRST)
                .toList();
        return queries.explainRecovery(cluster).map(document -> document.withFindings(findings));
    }

    private Reply queryCluster(Call call, BiFunction<ReadinessQueries, ClusterView, Optional<?>> query) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        return query.apply(ports.recovery().readinessQueries(), cluster)
                .map(Reply::of)
                .orElseThrow(
                        () -> new Rejected(UNKNOWN_CLUSTER, "this node runs as 'quorate kv' and monitors no servers"));
    }
}
