package io.quorate.http.hraftd;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RemoteAddress;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.consensus.statemachine.KeyValueChange.PutKeyValues;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.http.BadRequest;
import io.quorate.http.Caller;
import io.quorate.http.RequestBodies;
import io.quorate.http.routing.CallerNames;
import io.quorate.http.v2.live.MembershipRoutes;
import io.quorate.model.WallTime;
import io.quorate.service.Failures;
import io.quorate.service.Members;
import io.quorate.service.api.HraftdJson;
import io.quorate.service.api.Json;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pcollections.TreePMap;

/** hraftd's Raft status and membership endpoints. Any member accepts joins and removals. */
final class HraftdMembership {

    private static final int MAX_BODY_BYTES = 16 * 1024;
    private static final String CLUSTER_KEY = "raft/cluster";
    private static final DateTimeFormatter LOCAL_TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);
    private static final HttpResponse HEALTHY_RESPONSE =
            HttpResponse.create().withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, "OK"));

    private final ActorSystem<?> system;
    private final Ports ports;

    HraftdMembership(ActorSystem<?> system, Ports ports) {
        this.system = system;
        this.ports = ports;
    }

    CompletionStage<HttpResponse> handle(HttpRequest request, HttpMethod method, String endpointName, Caller caller) {
        HttpMethod expectedMethod = switch (endpointName) {
            case "join" -> HttpMethods.POST;
            case "remove" -> HttpMethods.DELETE;
            default -> HttpMethods.GET;
        };
        boolean isKnown = List.of("health", "state", "stats", "cluster", "node", "join", "remove")
                .contains(endpointName);
        if (!isKnown || !method.equals(expectedMethod)) {
            RequestBodies.discard(request, system);
            return CompletableFuture.completedFuture(HraftdHandler.status(isKnown ? 405 : 404));
        }
        if (!method.equals(HttpMethods.GET)) {
            return changeMembership(request, endpointName, CallerNames.ofDirectRequest(request, caller));
        }
        RequestBodies.discard(request, system);
        return CompletableFuture.completedFuture(read(endpointName));
    }

    private HttpResponse read(String endpointName) {
        return switch (endpointName) {
            case "health" -> HEALTHY_RESPONSE;
            case "state" -> HraftdHandler.json(200, HraftdJson.ok(status().role()));
            case "stats" -> HraftdHandler.json(200, HraftdJson.stats(status()));
            case "cluster" -> HraftdHandler.json(200, HraftdJson.cluster(status()));
            default -> HraftdHandler.json(200, nodeJson());
        };
    }

    private NodeClusterStatus status() {
        return ports.localMember()
                .map(localMember -> localMember.nodeCluster().status())
                .orElseGet(this::singleNodeStatus);
    }

    /** Presents a single node as a Raft cluster with one member. */
    private NodeClusterStatus singleNodeStatus() {
        NodeFacts node = ports.readModel().node();
        Leadership leadership = ports.log().leadership();
        Optional<String> leader = leadership.isLeader() ? Optional.of(node.hostname()) : Optional.empty();
        MemberStatus self = new MemberStatus(
                node.hostname(),
                node.hostname(),
                Optional.empty(),
                true,
                true,
                true,
                Optional.empty(),
                Optional.empty(),
                0,
                Map.of());
        long revision = ports.log().state().keyValues().revision();
        return new NodeClusterStatus(
                Optional.empty(),
                node.hostname(),
                leadership.isLeader() ? "Leader" : "Candidate",
                1,
                leader,
                Optional.empty(),
                leadership.isLeader(),
                List.of(self),
                1,
                1,
                revision,
                1,
                revision,
                revision,
                0,
                0,
                Optional.of(Duration.ZERO),
                0,
                Optional.empty(),
                Optional.empty());
    }

    private Json.Body nodeJson() {
        NodeFacts node = ports.readModel().node();
        NodeClusterStatus status = status();
        String id = Members.byId(status, status.self()).map(HraftdJson::idOf).orElse(status.self());
        String address = Members.byId(status, status.self())
                .map(member -> hostOf(member.address()))
                .orElse("");
        return HraftdJson.node(
                LOCAL_TIME.format(WallTime.of(node.startedAt()).atZone(ZoneId.systemDefault())),
                id,
                node.hostname(),
                address);
    }

    private CompletionStage<HttpResponse> changeMembership(HttpRequest request, String endpointName, String auditUser) {
        return RequestBodies.read(request, MAX_BODY_BYTES, system)
                .thenCompose(body -> {
                    Map<String, String> fields = MembershipRoutes.parseStringFields(body.toArrayUnsafe());
                    LocalMember localMember = ports.localMember()
                            .orElseThrow(() -> new BadRequest("this node was not started with Raft"));
                    CompletionStage<Void> membershipChange = endpointName.equals("join")
                            ? join(request, fields, localMember)
                            : remove(fields, localMember);
                    return membershipChange.whenComplete((done, failure) -> ports.audit()
                            .record(
                                    "raft-" + endpointName,
                                    Optional.empty(),
                                    auditUser,
                                    (failure == null ? "" : "failed: " + Failures.messageOf(failure) + "; ") + "member "
                                            + fields.get("id")));
                })
                .handle((done, failure) -> HraftdHandler.json(
                        200, failure == null ? HraftdJson.ok("OK") : HraftdJson.failed(Failures.messageOf(failure))));
    }

    private CompletionStage<Void> remove(Map<String, String> fields, LocalMember localMember) {
        String id = fields.get("id");
        if (id == null) {
            throw new BadRequest("ID not found");
        }
        NodeClusterStatus status = localMember.nodeCluster().status();
        return findMember(status, id)
                .map(member -> localMember.nodeCluster().remove(member.id()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private static Optional<MemberStatus> findMember(NodeClusterStatus status, String id) {
        return status.members().stream()
                .filter(member -> member.id().equals(id)
                        || HraftdJson.idOf(member).equals(id)
                        || member.address().equals(id))
                .findFirst();
    }

    /**
     * Adds the node to the Raft cluster, unless it is already a member. If an existing member matches in ID or
     * address but not in both, the node has moved or was replaced, and the old member is removed first.
     */
    private CompletionStage<Void> join(HttpRequest request, Map<String, String> fields, LocalMember localMember) {
        String remoteHost = remoteHost(request);
        String address = withRemoteHost(remoteHost, requiredField(fields, "addr"));
        String[] idParts = requiredField(fields, "id").split(",", -1);
        String httpAddress = idParts.length == 2 ? withRemoteHost(remoteHost, idParts[0]) : "";
        String id = idParts.length == 2 ? httpAddress + "," + withRemoteHost(remoteHost, idParts[1]) : idParts[0];
        NodeClusterStatus status = localMember.nodeCluster().status();
        Optional<MemberStatus> existingMember = findMember(status, id).or(() -> findMember(status, address));
        if (existingMember
                .filter(member -> member.address().equals(address)
                        && (member.id().equals(id) || HraftdJson.idOf(member).equals(id)))
                .isPresent()) {
            return CompletableFuture.completedFuture(null);
        }
        String scheme = localMember.tls().isPresent() ? "https://" : "http://";
        Map<String, String> labels = httpAddress.isEmpty() ? Map.of() : Map.of("httpUri", scheme + httpAddress);
        return existingMember
                .map(member -> localMember.nodeCluster().remove(member.id()))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenCompose(done -> localMember.nodeCluster().add(id, address, labels))
                .thenCompose(done -> storeClusterDescription(localMember));
    }

    /** Stores the member list under {@code raft/cluster}, where hraftd's clients can read it. */
    private CompletionStage<Void> storeClusterDescription(LocalMember localMember) {
        String cluster = new String(
                Json.bytes(HraftdJson.cluster(localMember.nodeCluster().status())), StandardCharsets.UTF_8);
        return ports.log()
                .propose(new PutKeyValues(new TreeMap<>(TreePMap.singleton(CLUSTER_KEY, cluster))))
                .<Void>handle((done, failure) -> null);
    }

    private static String requiredField(Map<String, String> fields, String name) {
        return Optional.ofNullable(fields.get(name))
                .filter(text -> !text.isBlank())
                .orElseThrow(() -> new BadRequest("the body has no field '" + name
                        + "'; expected {\"addr\": \"host:raftPort\", \"id\": " + "\"host:httpPort,host:raftPort\"}"));
    }

    /** The client's host, as seen by the first node that received the request. */
    private static String remoteHost(HttpRequest request) {
        return request.getHeader("X-Origin-RemoteAddr")
                .map(HttpHeader::value)
                .map(HraftdMembership::hostOf)
                .or(() -> request.getAttribute(AttributeKeys.remoteAddress)
                        .flatMap(RemoteAddress::getAddress)
                        .map(address -> address.getHostAddress()))
                .orElse("");
    }

    /**
     * Replaces an empty, wildcard or loopback host in the address with the host that the request came from, because a
     * joining node may not know its own address.
     */
    private static String withRemoteHost(String remoteHost, String address) {
        String host = hostOf(address);
        boolean needsRemoteHost = host.isEmpty()
                || host.equals("0.0.0.0")
                || host.equals("[::]")
                || ((host.equals("localhost") || host.startsWith("127.")) && !remoteHost.startsWith("127."));
        return !needsRemoteHost || remoteHost.isEmpty() ? address : remoteHost + address.substring(host.length());
    }

    private static String hostOf(String address) {
        int colon = address.lastIndexOf(':');
        return colon < 0 || colon < address.lastIndexOf(']') ? address : address.substring(0, colon);
    }
}
