package io.quorate.http.routing;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpResponse;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.OutcomeUnknown;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Stops waiting for the response to a forwarded request when the leader that received it becomes unreachable. The
 * connection does not reveal this quickly enough: a failed host or a paused process does not close the connection, and
 * the idle timeout must be long enough for a recovery.
 */
@NullMarked
final class LeaderWatch {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * How many checks in a row must fail before the leader counts as unreachable. Together they last longer than an
     * election, so a former leader that is still running has time to be listed as an active member again.
     */
    private static final int MAX_FAILED_CHECKS = 5;

    private final ActorSystem<?> system;
    private final NodeCluster nodeCluster;

    LeaderWatch(ActorSystem<?> system, NodeCluster nodeCluster) {
        this.system = system;
        this.nodeCluster = nodeCluster;
    }

    /**
     * Returns the response. Fails with {@link OutcomeUnknown} if, before the response arrives, several checks in a row
     * find that no leader is known, or that the given node is neither the leader nor an active member.
     */
    CompletionStage<HttpResponse> awaitWhileAlive(String node, CompletionStage<HttpResponse> response) {
        CompletableFuture<HttpResponse> result = new CompletableFuture<>();
        AtomicInteger failedChecks = new AtomicInteger();
        Runnable check = () -> {
            if (isAlive(nodeCluster.status(), node)) {
                failedChecks.set(0);
            } else if (failedChecks.incrementAndGet() >= MAX_FAILED_CHECKS) {
                result.completeExceptionally(new OutcomeUnknown(
                        "the request was forwarded to the leader " + node + ", which then stopped responding",
                        new TimeoutException()));
            }
        };
        Cancellable scheduledChecks = system.scheduler()
                .scheduleWithFixedDelay(CHECK_INTERVAL, CHECK_INTERVAL, check, system.executionContext());
        var _ = response.whenComplete((httpResponse, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!result.complete(httpResponse)) {
                httpResponse.discardEntityBytes(system);
            }
        });
        return result.whenComplete((httpResponse, failure) -> scheduledChecks.cancel());
    }

    private static boolean isAlive(NodeClusterStatus status, String node) {
        return status.leader().isPresent()
                && (status.leader().get().equals(node)
                        || status.members().stream()
                                .anyMatch(member -> member.id().equals(node) && member.active()));
    }
}
