package io.quorate.http.v1.admin;

import io.quorate.api.Json;
import io.quorate.api.RaftStatusJson;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.log.NodeCluster;
import io.quorate.log.NodeClusterStatus;
import io.quorate.log.NodeClusterStatus.MemberStatus;
import io.quorate.readmodel.ReadModel;
import io.quorate.service.Failures;
import io.quorate.service.Members;
import io.quorate.service.Membership;
import io.quorate.service.Rejected;
import io.quorate.service.port.LocalMember;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Orchestrator's Raft status and membership endpoints. Any node accepts them, because the Raft layer forwards changes
 * to the leader.
 */
public record RaftRoutes(Optional<LocalMember> localMember, ReadModel readModel) {

    public void addTo(EndpointTable table) {
        if (localMember.filter(LocalMember::isRaft).isPresent()) {
            addTo(table, localMember.get());
        } else {
            addWithoutRaft(table);
            table.changeLocal("reelect", r -> elect(Optional.empty(), "Set re-elections"));
            table.changeLocal(
                    "grab-election",
                    r -> elect(
                            localMember.map(
                                    local -> local.nodeCluster().status().self()),
                            "Node elected as leader"));
        }
    }

    private CompletionStage<ApiResponse> elect(Optional<String> node, String message) {
        return localMember
                .map(local -> local.nodeCluster()
                        .transfer(node)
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
            table.readLocal(path, r -> notRaftError(path));
        }
        for (String path : List.of(
                "raft-snapshot",
                "raft-add-peer/:addr",
                "raft-remove-peer/:addr",
                "raft-yield/:node",
                "raft-yield-hint/:hint")) {
            table.changeLocal(path, r -> CompletableFuture.completedFuture(notRaftError(path)));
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
                r -> ApiResponse.bare(Json.string(nodeCluster.status().role())));
        table.readLocal("raft-leader", r -> ApiResponse.bare(Json.string(Members.leaderAddress(nodeCluster.status()))));
        table.readLocal("raft-health", r -> health(nodeCluster.status()));
        table.readLocal("raft-peers", r -> ApiResponse.bare(Json.strings(addresses(nodeCluster.status()))));
        table.readLocal("raft-status", r -> status(localMember));
        table.changeLocal(
                "raft-snapshot",
                r -> nodeCluster.snapshot().thenApply(index -> ApiResponse.bare(Json.string("snapshot created"))));
        table.changeLocal(
                "raft-yield/:node", r -> yieldTo(localMember, r.path("node").strip()));
        table.changeLocal(
                "raft-yield-hint/:hint",
                r -> yieldToHint(localMember, r.path("hint").strip()));
        table.changeLocal(
                "raft-add-peer/:addr",
                r -> prefixed(
                        "Cannot add raft peer",
                        () -> add(localMember, r.path("addr").strip())));
        table.changeLocal(
                "raft-remove-peer/:addr",
                r -> prefixed(
                        "Cannot remove raft peer",
                        () -> remove(localMember, r.path("addr").strip())));
        // Accepted for compatibility and ignored: members report their health in their replies to the leader.
        table.readLocal(
                "raft-follower-health-report/:token/:raftBind/:raftAdvertise",
                r -> ApiResponse.bare(Json.string("health reported")));
        table.changeLocal(
                "reelect",
                r -> new Membership(localMember)
                        .transfer(Optional.empty())
                        .thenApply(to -> ApiResponse.ok("Leadership handed to " + to, Json.nullValue())));
        table.changeLocal(
                "grab-election",
                r -> completed(ApiResponse.error(
                        "Unable to grab election: a Raft node cannot seize leadership; use raft-yield")));
    }

    /** A follower is unhealthy if it has had no contact with a leader for longer than an election takes. */
    private ApiResponse health(NodeClusterStatus status) {
        return isHealthy(status) ? ApiResponse.bare(Json.string("healthy")) : ApiResponse.error("unhealthy");
    }

    private boolean isHealthy(NodeClusterStatus status) {
        return status.healthy() && readModel.node().isHealthy();
    }

    private static List<String> addresses(NodeClusterStatus status) {
        return status.members().stream().map(MemberStatus::address).toList();
    }

    private ApiResponse status(LocalMember localMember) {
        NodeClusterStatus status = localMember.nodeCluster().status();
        return ApiResponse.bare(RaftStatusJson.v1(
                status,
                isHealthy(status),
                localMember.bind(),
                localMember.advertise(),
                Members.leaderAddress(status),
                addresses(status)));
    }

    private static CompletionStage<ApiResponse> yieldTo(LocalMember localMember, String node) {
        MemberStatus member = Members.byIdOrAddress(localMember.nodeCluster().status(), node, localMember.defaultPort())
                .orElseThrow(() -> unknownMember(localMember.nodeCluster(), node));
        return new Membership(localMember)
                .transfer(Optional.of(member.id()))
                .thenApply(to -> ApiResponse.ok("Leader is " + to, Json.nullValue()));
    }

    private static CompletionStage<ApiResponse> yieldToHint(LocalMember localMember, String hint) {
        NodeCluster nodeCluster = localMember.nodeCluster();
        MemberStatus member =
                Members.byHint(nodeCluster.status(), hint).orElseThrow(() -> unknownMember(nodeCluster, hint));
        return new Membership(localMember)
                .transfer(Optional.of(member.id()))
                .thenApply(to -> ApiResponse.ok("Leader is " + to, Json.string(hint)));
    }

    /**
     * Makes the change. If it is refused, the error message starts with the given phrase, as it does in orchestrator.
     */
    private static CompletionStage<ApiResponse> prefixed(String phrase, Supplier<CompletionStage<ApiResponse>> change) {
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

    private static CompletionStage<ApiResponse> add(LocalMember localMember, String given) {
        return new Membership(localMember)
                .add(Optional.empty(), given, Map.of())
                .thenApply(id -> ApiResponse.bare(Json.string(id)));
    }

    private static CompletionStage<ApiResponse> remove(LocalMember localMember, String given) {
        MemberStatus member = Members.byIdOrAddress(
                        localMember.nodeCluster().status(), given, localMember.defaultPort())
                .orElseThrow(() -> unknownMember(localMember.nodeCluster(), given));
        return new Membership(localMember)
                .remove(member.id())
                .thenApply(done -> ApiResponse.bare(Json.string(Members.withPort(given, localMember.defaultPort()))));
    }
}
