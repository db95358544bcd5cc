package io.quorate.http.v2.resources;

import io.quorate.control.observe.readmodel.ProbeSample;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.service.FleetLookup;
import io.quorate.service.api.v2.NodeDocument;
import io.quorate.service.api.v2.QueryDocuments.ProbeDocument;
import io.quorate.service.port.Ports;
import java.util.List;

/** The status and probe timings of the responding node. */
final class NodeResource {

    private static final QueryParameter SECONDS =
            QueryParameter.number("seconds", "The time window in seconds; 60 by default.");
    private static final long DEFAULT_SECONDS = 60;
    private static final long MAX_SECONDS = 86_400;

    private final Ports ports;
    private final FleetLookup fleet;

    NodeResource(Ports ports, FleetLookup fleet) {
        this.ports = ports;
        this.fleet = fleet;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("node", "The responding node and the leader; 503 if the node is unhealthy")
                        .returns(NodeDocument.class)
                        .returns(503, NodeDocument.class)
                        .servedLocally()
                        .handledBy(call -> node()),
                Endpoint.get("probes", "How long this node's probes took, oldest first")
                        .takes(SECONDS)
                        .returnsPage(ProbeDocument.class)
                        .servedLocally()
                        .handledBy(this::probes));
    }

    private Reply probes(Call call) {
        long seconds = Math.min(call.numberParameter(SECONDS.name()).orElse(DEFAULT_SECONDS), MAX_SECONDS);
        return Paging.byTime(
                call,
                ports.readModel().probes().since(fleet.now().minusSeconds(seconds)),
                ProbeSample::endedAt,
                ProbeSample::key,
                ProbeDocument::of);
    }

    private Reply node() {
        NodeDocument node =
                NodeDocument.of(ports.readModel().node(), ports.readModel().leadership());
        return Reply.of(node).withStatus(node.isHealthy() ? 200 : 503);
    }
}
