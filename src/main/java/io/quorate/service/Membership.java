package io.quorate.service;

import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.port.LocalMember;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Changes the members and the leader of the Raft cluster. Members are named by ID or address. */
public record Membership(LocalMember localMember) {

    /** The ID of the named member; an unknown name is returned unchanged, and Raft then refuses it. */
    public String resolveId(String name) {
        return Members.byIdOrAddress(localMember.nodeCluster().status(), name, localMember.defaultPort())
                .map(MemberStatus::id)
                .orElse(name);
    }

    /** Returns the new leader. Without a target, the current leader chooses one. */
    public CompletionStage<String> transferLeadership(Optional<String> target) {
        return translateRefusal(localMember.nodeCluster().transferLeadership(target.map(this::resolveId)));
    }

    /** Adds a learner and returns its ID, which defaults to its address. */
    public CompletionStage<String> add(Optional<String> id, String address, Map<String, String> labels) {
        String addressWithPort = Members.withPort(address, localMember.defaultPort());
        return translateRefusal(localMember.nodeCluster().add(id.orElse(addressWithPort), addressWithPort, labels))
                .thenApply(ignored -> id.orElse(addressWithPort));
    }

    public CompletionStage<Void> remove(String name) {
        return translateRefusal(localMember.nodeCluster().remove(resolveId(name)));
    }

    public CompletionStage<Void> promote(String name) {
        return translateRefusal(localMember.nodeCluster().promote(resolveId(name)));
    }

    public CompletionStage<Void> setPriority(String name, long priority) {
        if (priority < 0 || priority > 100) {
            throw new Rejected(
                    ProblemCode.INVALID_REQUEST, "Invalid priority: '" + priority + "' is not between 0 and 100");
        }
        return translateRefusal(localMember.nodeCluster().setPriority(resolveId(name), (int) priority));
    }

    /**
     * Turns the {@code IllegalArgumentException} with which Raft refuses a membership change into a {@code Rejected}.
     */
    private static <T> CompletionStage<T> translateRefusal(CompletionStage<T> change) {
        return change.exceptionallyCompose(thrown -> CompletableFuture.failedFuture(
                Failures.cause(thrown) instanceof IllegalArgumentException
                        ? new Rejected(ProblemCode.REFUSED_BY_STATE, Failures.messageOf(thrown))
                        : thrown));
    }
}
