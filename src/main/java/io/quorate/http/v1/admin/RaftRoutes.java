package io.quorate.http.v1.admin;

import io.quorate.api.GroupJson;
import io.quorate.api.Json;
import io.quorate.http.Answer;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.log.Group;
import io.quorate.log.GroupStatus;
import io.quorate.log.GroupStatus.MemberStatus;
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
 * The old systems' questions about a group, and the old ways to change it. Any node can be asked: the group has its
 * leader carry out what is to be changed.
 */
public record RaftRoutes(Optional<LocalMember> seat, ReadModel readModel) {

    public void addTo(EndpointTable table) {
        if (seat.filter(LocalMember::isRaft).isPresent()) {
            addTo(table, seat.get());
        } else {
            addAlone(table);
            table.changeHere("reelect", r -> elect(Optional.empty(), "Set re-elections"));
            table.changeHere(
                    "grab-election",
                    r -> elect(seat.map(own -> own.group().status().self()), "Node elected as leader"));
        }
    }

    private CompletionStage<Answer> elect(Optional<String> node, String message) {
        return seat.map(own -> own.group().transfer(node).thenApply(leader -> Answer.ok(message, Json.nothing())))
                .orElseGet(() -> done(Answer.ok("This node is the only node and is the leader", Json.nothing())));
    }

    /** What a node answers to questions about a group it is not part of. */
    private static void addAlone(EndpointTable table) {
        for (String path : List.of(
                "raft-peers",
                "raft-state",
                "raft-leader",
                "raft-health",
                "raft-status",
                "raft-follower-health-report/:token/:raftBind/:raftAdvertise")) {
            table.readHere(path, r -> alone(path));
        }
        for (String path : List.of(
                "raft-snapshot",
                "raft-add-peer/:addr",
                "raft-remove-peer/:addr",
                "raft-yield/:node",
                "raft-yield-hint/:hint")) {
            table.changeHere(path, r -> CompletableFuture.completedFuture(alone(path)));
        }
    }

    private static Answer alone(String path) {
        String name = path.contains("/") ? path.substring(0, path.indexOf('/')) : path;
        return Answer.error(name + ": not running with raft setup");
    }

    private static CompletionStage<Answer> done(Answer answer) {
        return CompletableFuture.completedFuture(answer);
    }

    private void addTo(EndpointTable table, LocalMember seat) {
        Group group = seat.group();
        table.readHere("raft-state", r -> Answer.bare(Json.string(group.status().role())));
        table.readHere("raft-leader", r -> Answer.bare(Json.string(Members.leaderAddress(group.status()))));
        table.readHere("raft-health", r -> health(group.status()));
        table.readHere("raft-peers", r -> Answer.bare(Json.strings(addresses(group.status()))));
        table.readHere("raft-status", r -> status(seat));
        table.changeHere(
                "raft-snapshot",
                r -> group.snapshot().thenApply(index -> Answer.bare(Json.string("snapshot created"))));
        table.changeHere("raft-yield/:node", r -> yieldTo(seat, r.path("node").strip()));
        table.changeHere(
                "raft-yield-hint/:hint", r -> yieldToHint(seat, r.path("hint").strip()));
        table.changeHere(
                "raft-add-peer/:addr",
                r -> prefixed(
                        "Cannot add raft peer", () -> add(seat, r.path("addr").strip())));
        table.changeHere(
                "raft-remove-peer/:addr",
                r -> prefixed(
                        "Cannot remove raft peer",
                        () -> remove(seat, r.path("addr").strip())));
        // Members say how they fare in what they answer to the leader; old nodes' reports are taken and not needed.
        table.readHere(
                "raft-follower-health-report/:token/:raftBind/:raftAdvertise",
                r -> Answer.bare(Json.string("health reported")));
        table.changeHere(
                "reelect",
                r -> new Membership(seat)
                        .transfer(Optional.empty())
                        .thenApply(to -> Answer.ok("Leadership handed to " + to, Json.nothing())));
        table.changeHere(
                "grab-election",
                r -> done(Answer.error(
                        "Unable to grab election: leadership is not grabbed in a raft setup; use raft-yield")));
    }

    /** A follower that has not heard of a leader for longer than an election takes is not healthy. */
    private Answer health(GroupStatus status) {
        return isHealthy(status) ? Answer.bare(Json.string("healthy")) : Answer.error("unhealthy");
    }

    private boolean isHealthy(GroupStatus status) {
        return status.healthy() && readModel.node().isHealthy();
    }

    private static List<String> addresses(GroupStatus status) {
        return status.members().stream().map(MemberStatus::address).toList();
    }

    private Answer status(LocalMember seat) {
        GroupStatus status = seat.group().status();
        return Answer.bare(GroupJson.raftStatus(
                status,
                isHealthy(status),
                seat.bind(),
                seat.advertise(),
                Members.leaderAddress(status),
                addresses(status)));
    }

    private static CompletionStage<Answer> yieldTo(LocalMember seat, String node) {
        MemberStatus member = Members.named(seat.group().status(), node, seat.defaultPort())
                .orElseThrow(() -> unknown(seat.group(), node));
        return new Membership(seat)
                .transfer(Optional.of(member.id()))
                .thenApply(to -> Answer.ok("Leader is " + to, Json.nothing()));
    }

    private static CompletionStage<Answer> yieldToHint(LocalMember seat, String hint) {
        Group group = seat.group();
        MemberStatus member = Members.hinted(group.status(), hint).orElseThrow(() -> unknown(group, hint));
        return new Membership(seat)
                .transfer(Optional.of(member.id()))
                .thenApply(to -> Answer.ok("Leader is " + to, Json.string(hint)));
    }

    /** Puts orchestrator's phrase before a refusal. */
    private static CompletionStage<Answer> prefixed(String phrase, Supplier<CompletionStage<Answer>> change) {
        return CompletableFuture.completedFuture(change)
                .thenCompose(Supplier::get)
                .exceptionally(thrown -> {
                    Throwable cause = Failures.cause(thrown);
                    throw cause instanceof Rejected || cause instanceof BadRequest
                            ? new BadRequest(phrase + ": " + Failures.sentence(cause))
                            : new CompletionException(cause);
                });
    }

    private static BadRequest unknown(Group group, String name) {
        return new BadRequest(
                "No Raft member is called '" + name + "'; there are " + String.join(", ", addresses(group.status())));
    }

    private static CompletionStage<Answer> add(LocalMember seat, String given) {
        return new Membership(seat)
                .add(Optional.empty(), given, Map.of())
                .thenApply(id -> Answer.bare(Json.string(id)));
    }

    private static CompletionStage<Answer> remove(LocalMember seat, String given) {
        MemberStatus member = Members.named(seat.group().status(), given, seat.defaultPort())
                .orElseThrow(() -> unknown(seat.group(), given));
        return new Membership(seat)
                .remove(member.id())
                .thenApply(done -> Answer.bare(Json.string(Members.withPort(given, seat.defaultPort()))));
    }
}
