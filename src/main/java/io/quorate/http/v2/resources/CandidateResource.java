package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.control.act.operations.plan.move.Candidates;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ControlReplicas;
import io.quorate.http.HttpSettings;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ChangeRequestDocuments.AdvertisedHostDocument;
import io.quorate.service.api.v2.ChangeRequestDocuments.CandidateDocument;
import io.quorate.service.api.v2.InstanceDocument;
import io.quorate.service.api.v2.MiscDocuments.BestCandidate;
import io.quorate.service.api.v2.MiscDocuments.ExecutedPosition;
import io.quorate.service.api.v2.OperationDocument.ServerReason;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Lists promotion candidates, promotion rules, advertised host names and control replicas (the replicas whose lag an
 * online schema change tool watches). Also waits until a replica has executed up to given binlog coordinates.
 */
final class CandidateResource {

    private static final QueryParameter PURPOSE = QueryParameter.oneOf(
            "purpose",
            "lag (the default): replicas for throttling an online schema change; rows: replicas to read row events from.",
            "lag",
            "rows");
    private static final QueryParameter FILE =
            QueryParameter.text("file", "A binary log file of the replica's source.");
    private static final QueryParameter POSITION =
            QueryParameter.number("position", "The position in the file given by 'file'.");
    private static final QueryParameter SECONDS =
            QueryParameter.number("seconds", "The timeout; 60 by default, at most 600.");

    private static final long DEFAULT_TIMEOUT_SECONDS = 60;
    private static final long MAX_TIMEOUT_SECONDS = 600;

    private final FleetLookup fleet;
    private final Ports ports;
    private final HttpSettings settings;

    CandidateResource(FleetLookup fleet, Ports ports, HttpSettings settings) {
        this.fleet = fleet;
        this.ports = ports;
        this.settings = settings;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("instances/:instance/best-candidate", "The best candidate among a server's replicas")
                        .returns(BestCandidate.class)
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::bestCandidate),
                Endpoint.get(
                                "instances/:instance/executed-position",
                                "Waits until a replica has executed up to the given coordinates")
                        .takes(FILE, POSITION, SECONDS)
                        .returns(ExecutedPosition.class)
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED)
                        .handledAsyncBy(this::awaitPosition),
                Endpoint.get("clusters/:cluster/control-replicas", "Control replicas for online schema changes")
                        .takes(PURPOSE)
                        .returnsPage(InstanceDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::controlReplicas),
                Endpoint.get("candidates", "All active promotion rules, by server")
                        .returnsPage(CandidateDocument.class)
                        .handledBy(this::promotionRules),
                Endpoint.get("advertised-hosts", "All advertised host names, by server")
                        .returnsPage(AdvertisedHostDocument.class)
                        .handledBy(this::advertisedHosts));
    }

    private CompletionStage<Reply> bestCandidate(Call call) {
        return fleet.of(call).instance(call.path("instance")).thenApply(knownServer -> {
            InstanceKey key = knownServer.member().key();
            Candidates candidates = Candidates.of(fleet.planContext(key), key);
            return Reply.of(new BestCandidate(
                    key.toString(),
                    candidates.best().map(best -> best.key().toString()),
                    candidates.ranked().stream().map(InstanceKey::toString).toList(),
                    ServerReason.of(candidates.unreachable())));
        });
    }

    private CompletionStage<Reply> awaitPosition(Call call) {
        String file = call.query(FILE.name())
                .orElseThrow(() -> Rejected.invalidParameter(FILE.name(), "", "the name of a file"));
        long position = call.numberParameter(POSITION.name())
                .orElseThrow(() -> Rejected.invalidParameter(POSITION.name(), "", "a whole number"));
        long seconds =
                Math.min(call.numberParameter(SECONDS.name()).orElse(DEFAULT_TIMEOUT_SECONDS), MAX_TIMEOUT_SECONDS);
        return fleet.of(call).instance(call.path("instance")).thenCompose(knownServer -> {
            InstanceKey key = knownServer.member().key();
            return ports.operations()
                    .queries()
                    .awaitPosition(key, BinlogCoordinates.binary(file, position), Duration.ofSeconds(seconds))
                    .thenApply(Rejected::unwrap)
                    .thenApply(coordinates ->
                            Reply.of(new ExecutedPosition(key.toString(), coordinates.file(), coordinates.position())));
        });
    }

    private Reply controlReplicas(Call call) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        ControlReplicas replicas =
                new ControlReplicas(cluster.topology(), settings.filters().isExcludedFromControlReplicas());
        boolean isForRowEvents =
                call.query(PURPOSE.name()).filter("rows"::equals).isPresent();
        List<InstanceKey> selectedKeys = (isForRowEvents ? replicas.rowLoggingReplicas() : replicas.selectedReplicas())
                .stream().map(Member::key).collect(Collectors.toUnmodifiableList());
        return InstanceResource.list(
                call,
                settings,
                fleet.now(),
                List.of(cluster),
                knownServer -> selectedKeys.contains(knownServer.member().key()));
    }

    private Reply promotionRules(Call call) {
        Instant now = fleet.now();
        Duration lifetime = settings.registration().candidateExpiry();
        List<CandidateDocument> promotionRules = ports.log().state().metadata().candidates().entrySet().stream()
                .map(entry -> CandidateDocument.of(entry.getKey(), entry.getValue(), lifetime))
                .filter(rule -> now.isBefore(rule.expiresAt()))
                .toList();
        return Paging.byName(call, promotionRules, CandidateDocument::instance, rule -> rule);
    }

    private Reply advertisedHosts(Call call) {
        List<AdvertisedHostDocument> advertisedHosts =
                ports.log().state().metadata().hostnameOverrides().entrySet().stream()
                        .map(entry -> new AdvertisedHostDocument(entry.getKey().toString(), entry.getValue()))
                        .toList();
        return Paging.byName(call, advertisedHosts, AdvertisedHostDocument::instance, host -> host);
    }
}
