package io.quorate.http.v2.resources;

import io.quorate.control.observe.readmodel.ProxyStatuses;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.model.proxies.ProxyStatus;
import io.quorate.service.FleetLookup;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.ProxyDocument;
import java.util.List;

/** The state of the proxies that Quorate controls. */
record ProxyResource(FleetLookup fleet, ProxyStatuses proxies) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("proxies", "The proxies of all clusters, and where they send connections")
                        .returnsPage(ProxyDocument.class)
                        .handledBy(call -> page(call, proxies.all())),
                Endpoint.get("clusters/:cluster/proxies", "A cluster's proxies, and where they send connections")
                        .returnsPage(ProxyDocument.class)
                        .mayFailWith(ProblemCode.UNKNOWN_CLUSTER)
                        .handledBy(call -> page(
                                call,
                                proxies.ofCluster(fleet.of(call)
                                        .cluster(call.path("cluster"))
                                        .alias()))));
    }

    private static Reply page(Call call, List<ProxyStatus> statuses) {
        return Paging.byName(call, statuses, status -> status.cluster() + " " + status.name(), ProxyDocument::of);
    }
}
