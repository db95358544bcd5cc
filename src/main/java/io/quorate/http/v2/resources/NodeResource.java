package io.quorate.http.v2.resources;

import io.quorate.config.keys.Key;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.config.keys.Values;
import io.quorate.control.observe.readmodel.ProbeSample;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.Secret;
import io.quorate.service.FleetLookup;
import io.quorate.service.api.v2.NodeDocument;
import io.quorate.service.api.v2.PasswordCheckDocument;
import io.quorate.service.api.v2.QueryDocuments.ProbeDocument;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.stream.Stream;

/** The status and probe timings of the responding node. */
final class NodeResource {

    private static final QueryParameter SECONDS =
            QueryParameter.number("seconds", "The time window in seconds; 60 by default.");
    private static final QueryParameter DIGEST =
            QueryParameter.text("digest", "The hexadecimal SHA-256 of 'quorate:' followed by a password.");
    private static final long DEFAULT_SECONDS = 60;
    private static final long MAX_SECONDS = 86_400;

    private final Ports ports;
    private final FleetLookup fleet;
    private final Values configuration;

    NodeResource(Ports ports, FleetLookup fleet, Values configuration) {
        this.configuration = configuration;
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
                Endpoint.get("password-check", "Whether the responding node uses a given MySQL password")
                        .takes(DIGEST)
                        .returns(PasswordCheckDocument.class)
                        .requiringWriteAccess()
                        .servedLocally()
                        .handledBy(this::checkPassword),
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

    private Reply checkPassword(Call call) {
        Secret digest = Secret.of(call.query(DIGEST.name()).orElse(""));
        return Reply.of(new PasswordCheckDocument(
                ports.recovery().readinessQueries().nodesReport().localNodeId(),
                Stream.of(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD, TopologyKeys.REPLICATION_PASSWORD)
                        .filter(key -> PasswordCheckDocument.digestOf(configuration.get(key))
                                .equals(digest))
                        .map(Key::name)
                        .toList()));
    }

    private Reply node() {
        NodeDocument node =
                NodeDocument.of(ports.readModel().node(), ports.readModel().leadership());
        return Reply.of(node).withStatus(node.isHealthy() ? 200 : 503);
    }
}
