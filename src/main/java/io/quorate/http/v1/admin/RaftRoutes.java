package io.quorate.http.v1.admin;

import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.service.Failures;
import io.quorate.service.Members;
import io.quorate.service.Membership;
import io.quorate.service.Rejected;
import io.quorate.service.api.Json;
import io.quorate.service.api.RaftStatusJson;
import io.quorate.service.port.LocalMember;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Orchestrator's Raft status and membership endpoints. Any node serves them, because the Raft layer forwards changes
 * to the leader.
 */
public record RaftRoutes(Optional<LocalMember> localMember, ReadModel readModel) {

    public void addTo(EndpointTable table) {
        if (localMember.filter(LocalMember::isRaft).isPresent()) {
            addTo(table, localMember.get());
        } else {
            addWithoutRaft(table);
            table.changeLocal("reelect", request -> transferLeadership(Optional.empty(), "Set re-elections"));
            table.changeLocal(
                    "grab-election",
                    request -> transferLeadership(
                            localMember.map(
                                    member -> member.nodeCluster().status().self()),
                            "Node elected as leader"));
        }
    }

    private CompletionStage<ApiResponse> transferLeadership(Optional<String> node, String message) {
        return localMember
                .map(member -> member.nodeCluster()
                        .transferLeadership(node)
                        .thenApply(leader -> ApiResponse.ok(message, Json.nullValue())))
                .orElseGet(() ->
                        completed(ApiResponse.ok("This node is the only node and is the leader", Json.nullValue())));
    }

    /** Without Raft, these paths respond with orchestrator's error. */
    private static void addWithoutRaft(EndpointTable table) {
        for (String path : List.of(
                "raft-peers",
                "raft-state",
                "raft-leader",
                "raft-health",
                "raft-status",
                "raft-follower-health-report/:token/:raftBind/:raftAdvertise")) {
            table.readLocal(path, request -> notRaftError(path));
        }
        for (String path : List.of(
                "raft-snapshot",
                "raft-add-peer/:addr",
                "raft-remove-peer/:addr",
                "raft-yield/:node",
                "raft-yield-hint/:hint")) {
            table.changeLocal(path, request -> CompletableFuture.completedFuture(notRaftError(path)));
        }
    }

    private static ApiResponse notRaftError(String path) {
        String name = path.contains("/") ? path.substring(0, path.indexOf('/')) : path;
        return ApiResponse.error(name + ": not running with raft setup");
    }

    private static CompletionStage<ApiResponse> completed(ApiResponse apiResponse) {
        return CompletableFuture.completedFuture(apiResponse);
    }

    private void addTo(EndpointTable table, LocalMember localMember) {
        NodeCluster nodeCluster = localMember.nodeCluster();
        table.readLocal(
                "raft-state",
                request -> ApiResponse.withoutEnvelope(
                        Json.string(nodeCluster.status().role())));
        table.readLocal(
                "raft-leader",
                request -> ApiResponse.withoutEnvelope(Json.string(Members.leaderAddress(nodeCluster.status()))));
        table.readLocal("raft-health", request -> health(nodeCluster.status()));
        table.readLocal(
                "raft-peers", request -> ApiResponse.withoutEnvelope(Json.strings(addresses(nodeCluster.status()))));
        table.readLocal("raft-status", request -> status(localMember));
        table.changeLocal(
                "raft-snapshot",
                request -> nodeCluster
                        .takeSnapshot()
                        .thenApply(index -> ApiResponse.withoutEnvelope(Json.string("snapshot created"))));
        table.changeLocal(
                "raft-yield/:node",
                request -> yieldTo(localMember, request.path("node").strip()));
        table.changeLocal(
                "raft-yield-hint/:hint",
                request -> yieldToHint(localMember, request.path("hint").strip()));
        table.changeLocal(
                "raft-add-peer/:addr",
                request -> withErrorPrefix(
                        "Cannot add raft peer",
                        () -> addPeer(localMember, request.path("addr").strip())));
        table.changeLocal(
                "raft-remove-peer/:addr",
                request -> withErrorPrefix(
                        "Cannot remove raft peer",
                        () -> removePeer(localMember, request.path("addr").strip())));
        // Accepted for compatibility and ignored: members report their health in their replies to the leader.
        table.readLocal(
                "raft-follower-health-report/:token/:raftBind/:raftAdvertise",
                request -> ApiResponse.withoutEnvelope(Json.string("health reported")));
        table.changeLocal(
                "reelect",
                request -> new Membership(localMember)
                        .transferLeadership(Optional.empty())
                        .thenApply(newLeader -> ApiResponse.ok("Leadership handed to " + newLeader, Json.nullValue())));
        table.changeLocal(
                "grab-election",
                request -> completed(ApiResponse.error(
                        "Unable to grab election: a Raft node cannot seize leadership; use raft-yield")));
    }

    /** A follower is unhealthy if it has had no contact with a leader for longer than an election takes. */
    private ApiResponse health(NodeClusterStatus status) {
        return isHealthy(status) ? ApiResponse.withoutEnvelope(Json.string("healthy")) : ApiResponse.error("unhealthy");
    }

    private boolean isHealthy(NodeClusterStatus status) {
        return status.healthy() && readModel.node().isHealthy();
    }

    private static List<String> addresses(NodeClusterStatus status) {
        return status.members().stream().map(MemberStatus::address).toList();
    }

    private ApiResponse status(LocalMember localMember) {
        NodeClusterStatus status = localMember.nodeCluster().status();
        return ApiResponse.withoutEnvelope(RaftStatusJson.v1(
                status,
                isHealthy(status),
                localMember.bindAddress(),
                localMember.advertisedAddress(),
                Members.leaderAddress(status),
                addresses(status)));
    }

    private static CompletionStage<ApiResponse> yieldTo(LocalMember localMember, String node) {
        MemberStatus member = Members.byIdOrAddress(localMember.nodeCluster().status(), node, localMember.defaultPort())
                .orElseThrow(() -> unknownMember(localMember.nodeCluster(), node));
        return new Membership(localMember)
                .transferLeadership(Optional.of(member.id()))
                .thenApply(newLeader -> ApiResponse.ok("Leader is " + newLeader, Json.nullValue()));
    }

    private static CompletionStage<ApiResponse> yieldToHint(LocalMember localMember, String hint) {
        NodeCluster nodeCluster = localMember.nodeCluster();
        MemberStatus member =
                Members.byHint(nodeCluster.status(), hint).orElseThrow(() -> unknownMember(nodeCluster, hint));
        return new Membership(localMember)
                .transferLeadership(Optional.of(member.id()))
                .thenApply(newLeader -> ApiResponse.ok("Leader is " + newLeader, Json.string(hint)));
    }

    /**
     * Makes the change. If it is refused, the error message starts with the given phrase, as it does in orchestrator.
     */
    private static CompletionStage<ApiResponse> withErrorPrefix(
            String phrase, Supplier<CompletionStage<ApiResponse>> change) {
        return CompletableFuture.completedFuture(change)
                .thenCompose(Supplier::get)
                .exceptionally(thrown -> {
                    Throwable cause = Failures.cause(thrown);
                    throw cause instanceof Rejected || cause instanceof BadRequest
                            ? new BadRequest(phrase + ": " + Failures.messageOf(cause))
                            : new CompletionException(cause);
                });
    }

    private static BadRequest unknownMember(NodeCluster nodeCluster, String name) {
        return new BadRequest("No Raft member is called '" + name + "'; the members are "
                + String.join(", ", addresses(nodeCluster.status())));
    }

    private static CompletionStage<ApiResponse> addPeer(LocalMember localMember, String peerAddress) {
        return new Membership(localMember)
                .add(Optional.empty(), peerAddress, Map.of())
                .thenApply(id -> ApiResponse.withoutEnvelope(Json.string(id)));
    }

    private static CompletionStage<ApiResponse> removePeer(LocalMember localMember, String peerAddress) {
        MemberStatus member = Members.byIdOrAddress(
                        localMember.nodeCluster().status(), peerAddress, localMember.defaultPort())
                .orElseThrow(() -> unknownMember(localMember.nodeCluster(), peerAddress));
        return new Membership(localMember)
                .remove(member.id())
                .thenApply(done -> ApiResponse.withoutEnvelope(
                        Json.string(Members.withPort(peerAddress, localMember.defaultPort()))));
    }
}
