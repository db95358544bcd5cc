package io.quorate.http.v2.live;

import akka.http.javadsl.model.HttpMethods;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.http.v1.TopologyRenderer;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.FleetDocuments;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.ProgressDocument;
import io.quorate.service.port.Ports;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The API v2 endpoints that provide the web UI's fleet, cluster and recovery documents. */
public final class FleetRoutes {

    private final Ports ports;
    private final PathLookup lookup;
    private final TopologyRenderer topologyRenderer;
    private final HttpSettings settings;

    public FleetRoutes(Ports ports, PathLookup lookup, TopologyRenderer topologyRenderer, HttpSettings settings) {
        this.ports = ports;
        this.lookup = lookup;
        this.topologyRenderer = topologyRenderer;
        this.settings = settings;
    }

    public void addTo(EndpointTable table) {
        // Never forwarded: the fleet document describes the receiving node, and the web UI gets its later updates from
        // the same node's event stream.
        addGetRoute(table, "v2/fleet", EndpointTable.Routing.LOCAL, this::fleet);
        addGetRoute(table, "v2/cluster/:clusterHint", EndpointTable.Routing.LOCAL_AFTER_STARTUP, this::cluster);
        addGetRoute(table, "v2/recovery/:uid", EndpointTable.Routing.LOCAL, this::recovery);
    }

    private static void addGetRoute(
            EndpointTable table, String pattern, EndpointTable.Routing routing, EndpointTable.SyncHandler handler) {
        table.addV2(
                HttpMethods.GET,
                pattern,
                EndpointTable.Effect.READ,
                routing,
                request -> CompletableFuture.completedFuture(handler.handle(request)));
    }

    private ApiResponse cluster(ApiRequest request) {
        String hint = lookup.clusterHint(request);
        ClusterView cluster = lookup.findCluster(request, hint)
                .orElseThrow(() -> new Rejected(
                        ProblemCode.UNKNOWN_CLUSTER, "no cluster, alias or known server is called '" + hint + "'"));
        return ApiResponse.withoutEnvelope(DocumentCodec.toBody(documents(settings, ports, lookup.now())
                .cluster(ports.readModel().view(), cluster)));
    }

    static FleetDocuments documents(HttpSettings settings, Ports ports, Instant now) {
        return new FleetDocuments(settings.thresholds(), settings::recoversPrimary, ports.findings()::ofCluster, now);
    }

    private ApiResponse fleet(ApiRequest request) {
        FleetView view = lookup.view();
        Leadership leadership = ports.readModel().leadership();
        List<Finding> serviceFindings = ports.findings().ofService();
        return topologyRenderer.cached(
                view.renderCache(),
                "v2/fleet/" + leadership.epoch() + "/" + FindingSeverity.worstOf(serviceFindings),
                () -> DocumentCodec.toBody(documents(settings, ports, lookup.now())
                        .fleet(
                                view,
                                ports.readModel().node(),
                                leadership.isLeader(),
                                leadership.leader(),
                                serviceFindings)));
    }

    private ApiResponse recovery(ApiRequest request) {
        RecoveryHistory history = ports.log().state().recoveries();
        return history.byUidOrNumber(request.path("uid"))
                .map(r -> ApiResponse.withoutEnvelope(
                        DocumentCodec.toBody(ProgressDocument.of(r, history.stepsOf(r.uid())))))
                .orElseThrow(() -> new Rejected(
                        ProblemCode.UNKNOWN_RECOVERY, "no recovery has the uid '" + request.path("uid") + "'"));
    }
}
