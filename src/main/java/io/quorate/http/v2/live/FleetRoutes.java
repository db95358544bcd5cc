package io.quorate.http.v2.live;

import akka.http.javadsl.model.HttpMethods;
import io.quorate.api.FleetClusterJson;
import io.quorate.api.FleetJson;
import io.quorate.api.RecoveryProgressJson;
import io.quorate.api.v2.ProblemCode;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.Settings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Rendering;
import io.quorate.log.Leadership;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import io.quorate.service.Rejected;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.RecoveryHistory;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** The newer endpoints, in our own terms, that the web page uses. */
public final class FleetRoutes {

    private final Ports ports;
    private final Lookup lookup;
    private final Rendering rendering;
    private final Settings settings;

    public FleetRoutes(Ports ports, Lookup lookup, Rendering rendering, Settings settings) {
        this.ports = ports;
        this.lookup = lookup;
        this.rendering = rendering;
        this.settings = settings;
    }

    public void addTo(EndpointTable table) {
        // Tells of the node that is asked, too; the page is told by that node's events what comes to be known.
        read(table, "v2/fleet", EndpointTable.Place.HERE, this::fleet);
        read(table, "v2/cluster/:clusterHint", EndpointTable.Place.INFORMED, this::cluster);
        read(table, "v2/recovery/:uid", EndpointTable.Place.HERE, this::recovery);
    }

    private static void read(
            EndpointTable table, String pattern, EndpointTable.Place place, EndpointTable.Read handler) {
        table.described(
                HttpMethods.GET,
                pattern,
                EndpointTable.Effect.READS,
                place,
                request -> CompletableFuture.completedFuture(handler.answer(request)));
    }

    private Answer cluster(ApiRequest request) {
        String hint = lookup.hint(request);
        ClusterView cluster = lookup.find(hint)
                .orElseThrow(() -> new Rejected(
                        ProblemCode.UNKNOWN_CLUSTER, "no cluster, alias or known server is called '" + hint + "'"));
        return Answer.bare(clusterJson(settings, lookup.now()).of(cluster));
    }

    private FleetJson json() {
        Instant now = lookup.now();
        return new FleetJson(clusterJson(settings, now), now);
    }

    static FleetClusterJson clusterJson(Settings settings, Instant now) {
        return new FleetClusterJson(settings.thresholds(), settings::recoversPrimary, now);
    }

    private Answer fleet(ApiRequest request) {
        FleetView view = lookup.view();
        Leadership leadership = ports.readModel().leadership();
        return rendering.kept(
                view.memo(),
                "v2/fleet/" + leadership.epoch(),
                () -> json().fleet(view, ports.readModel().node(), leadership.isLeader(), leadership.leader()));
    }

    private Answer recovery(ApiRequest request) {
        RecoveryHistory history = ports.log().state().recoveries();
        return history.byUidOrNumber(request.path("uid"))
                .map(r -> Answer.bare(new RecoveryProgressJson().of(r, history.stepsOf(r.uid()))))
                .orElseThrow(() -> new Rejected(
                        ProblemCode.UNKNOWN_RECOVERY, "no recovery has the uid '" + request.path("uid") + "'"));
    }
}
