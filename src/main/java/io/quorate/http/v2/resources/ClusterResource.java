package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.NOT_RECORDED;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.http.HttpSettings;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.InstanceFilter;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.WallTime;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.TopologyText;
import io.quorate.service.api.v2.ClusterDocument;
import io.quorate.service.api.v2.DiagnosisDocument;
import io.quorate.service.api.v2.InstanceDocument;
import io.quorate.service.api.v2.QueryDocuments.DiagnosisChange;
import io.quorate.service.api.v2.QueryDocuments.RecoveryFilters;
import io.quorate.service.api.v2.TopologyDocument;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.function.Predicate;

/** Replication clusters. */
final class ClusterResource {

    private static final QueryParameter HEALTH =
            QueryParameter.oneOf("health", "Only clusters with this health.", "healthy", "degraded", "failing");

    private static final QueryParameter SNAPSHOT_TIME = QueryParameter.text(
            "at",
            "Returns the latest snapshot up to this time, such as 2026-05-01T10:00:00Z, instead of the live topology.");

    private final FleetLookup fleet;
    private final HttpSettings settings;

    ClusterResource(FleetLookup fleet, HttpSettings settings) {
        this.fleet = fleet;
        this.settings = settings;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("clusters", "All clusters, by name")
                        .takes(HEALTH)
                        .returnsPage(ClusterDocument.class)
                        .handledBy(this::clusters),
                Endpoint.get("clusters/:cluster", "One cluster with its diagnoses")
                        .returns(ClusterDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(call -> Reply.of(document(fleet.of(call).cluster(call.path("cluster"))))),
                Endpoint.get("clusters/:cluster/instances", "A cluster's servers, sorted by host and port")
                        .takes(InstanceFilter.TAG, InstanceFilter.STATE, InstanceFilter.TEXT)
                        .returnsPage(InstanceDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::instances),
                Endpoint.get(
                                "clusters/:cluster/topology",
                                "A cluster's live or recorded topology, as text and as replication links")
                        .takes(SNAPSHOT_TIME)
                        .returns(TopologyDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER, NOT_RECORDED)
                        .handledBy(call -> Reply.of(topologyDocument(call))),
                Endpoint.get("clusters/:cluster/problems", "A cluster's servers that have a problem and no downtime")
                        .returnsPage(InstanceDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::problems),
                Endpoint.get("clusters/:cluster/analysis", "A cluster's diagnoses")
                        .returnsPage(DiagnosisDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(
                                call -> diagnoses(call, List.of(fleet.of(call).cluster(call.path("cluster"))))),
                Endpoint.get("analysis", "The diagnoses of all clusters")
                        .returnsPage(DiagnosisDocument.class)
                        .handledBy(
                                call -> diagnoses(call, List.copyOf(fleet.view().clusters()))),
                Endpoint.get("analysis/changes", "This node's history of diagnoses")
                        .returnsPage(DiagnosisChange.class)
                        .handledBy(this::diagnosisChanges),
                Endpoint.get("recoveries/filters", "The automatic recovery filters")
                        .returns(RecoveryFilters.class)
                        .handledBy(call -> Reply.of(filters())));
    }

    private ClusterDocument document(ClusterView cluster) {
        return ClusterDocument.of(
                cluster,
                FindingSeverity.worstOf(fleet.ports().findings().ofCluster(cluster)),
                new ClusterDocument.AutoRecovery(
                        settings.recoversPrimary(cluster), settings.recoversIntermediate(cluster)),
                settings.thresholds(),
                fleet.now());
    }

    private Reply clusters(Call call) {
        Predicate<ClusterDocument> healthFilter = call.query(HEALTH.name())
                .<Predicate<ClusterDocument>>map(
                        health -> cluster -> cluster.health().equals(health))
                .orElse(cluster -> true);
        List<ClusterDocument> documents = LeftBehindServers.clusters(fleet.view()).stream()
                .map(this::document)
                .filter(healthFilter)
                .toList();
        return Paging.byName(call, documents, ClusterDocument::name, cluster -> cluster);
    }

    private Reply instances(Call call) {
        return InstanceResource.list(
                call,
                settings,
                fleet.now(),
                List.of(fleet.of(call).cluster(call.path("cluster"))),
                new InstanceFilter(settings, fleet.now()).predicateFor(call));
    }

    private Reply problems(Call call) {
        return InstanceResource.list(
                call,
                settings,
                fleet.now(),
                List.of(fleet.of(call).cluster(call.path("cluster"))),
                knownServer -> ClusterDocument.hasProblem(knownServer.member(), settings.thresholds(), fleet.now())
                        && !settings.filters()
                                .isExcludedFromProblems()
                                .test(knownServer.member().key()));
    }

    private Reply diagnosisChanges(Call call) {
        List<AnalysisChangelog.Entry> entries = fleet.view().clusters().stream()
                .flatMap(cluster -> cluster.changelog().entries().stream())
                .toList();
        return Paging.byTime(
                call, entries, AnalysisChangelog.Entry::at, AnalysisChangelog.Entry::key, DiagnosisChange::of);
    }

    private RecoveryFilters filters() {
        HttpSettings.Filters filters = settings.filters();
        return new RecoveryFilters(
                filters.recoverPrimary().entries(),
                filters.recoverIntermediate().entries(),
                filters.recoveryIgnoreHosts());
    }

    private TopologyDocument topologyDocument(Call call) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        return call.query(SNAPSHOT_TIME.name())
                .map(text -> recordedTopology(cluster, parseTime(text)))
                .orElseGet(() -> topologyDocument(cluster));
    }

    private static Instant parseTime(String text) {
        try {
            return WallTime.toNodeTime(OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeParseException e) {
            throw Rejected.invalidParameter(SNAPSHOT_TIME.name(), text, "a time such as 2026-05-01T10:00:00Z");
        }
    }

    private TopologyDocument recordedTopology(ClusterView cluster, Instant time) {
        return fleet.view().state().topologies().at(time).stream()
                .map(snapshot -> TopologyDocument.ofSnapshot(
                        cluster.name(), snapshot.at(), snapshot.cluster(cluster.topology())))
                .filter(document -> !document.links().isEmpty())
                .findFirst()
                .orElseThrow(() -> new Rejected(
                        NOT_RECORDED, "no topology of " + cluster.name() + " was recorded at or before " + time));
    }

    private TopologyDocument topologyDocument(ClusterView cluster) {
        String text = new TopologyText(cluster.topology(), settings.thresholds(), fleet.now()).renderPlain();
        return TopologyDocument.of(cluster, text.lines().toList());
    }

    private static Reply diagnoses(Call call, List<ClusterView> clusters) {
        List<DiagnosisDocument> documents = clusters.stream()
                .flatMap(cluster ->
                        ClusterDocument.visibleDiagnoses(cluster).stream().map(d -> DiagnosisDocument.of(cluster, d)))
                .toList();
        return Paging.byName(call, documents, DiagnosisDocument::instance, diagnosis -> diagnosis);
    }
}
