package io.quorate.service;

import io.quorate.api.v2.ProblemCode;
import io.quorate.log.NodeClusterStatus.MemberStatus;
import io.quorate.service.port.LocalMember;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Changes the members and the leader of the Raft cluster. Members are named by ID or address. */
public record Membership(LocalMember local) {

    /** The ID of the named member; an unknown name is returned unchanged, and Raft then refuses it. */
    public String id(String name) {
        return Members.byIdOrAddress(local.nodeCluster().status(), name, local.defaultPort())
                .map(MemberStatus::id)
                .orElse(name);
    }

    /** Returns the new leader. Without a target, the current leader chooses one. */
    public CompletionStage<String> transfer(Optional<String> target) {
        return checked(local.nodeCluster().transfer(target.map(this::id)));
    }

    /** Adds a learner and returns its ID, which defaults to its address. */
    public CompletionStage<String> add(Optional<String> id, String address, Map<String, String> labels) {
        String full = Members.withPort(address, local.defaultPort());
        return checked(local.nodeCluster().add(id.orElse(full), full, labels)).thenApply(done -> id.orElse(full));
    }

    public CompletionStage<Void> remove(String name) {
        return checked(local.nodeCluster().remove(id(name)));
    }

    public CompletionStage<Void> promote(String name) {
        return checked(local.nodeCluster().promote(id(name)));
    }

    public CompletionStage<Void> setPriority(String name, long priority) {
        if (priority < 0 || priority > 100) {
            throw new Rejected(
                    ProblemCode.INVALID_REQUEST, "Invalid priority: '" + priority + "' is not between 0 and 100");
        }
        return checked(local.nodeCluster().prefer(id(name), (int) priority));
    }

    /**
     * Turns the {@code IllegalArgumentException} with which Raft refuses a membership change into a {@code Rejected}.
     */
    private static <T> CompletionStage<T> checked(CompletionStage<T> change) {
        return change.exceptionallyCompose(thrown -> CompletableFuture.failedFuture(
                Failures.cause(thrown) instanceof IllegalArgumentException
                        ? new Rejected(ProblemCode.REFUSED_BY_STATE, Failures.messageOf(thrown))
                        : thrown));
    }
}
