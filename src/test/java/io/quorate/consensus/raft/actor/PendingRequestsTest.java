package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.actor.transport.Payload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {

    private final PendingRequests requests = new PendingRequests();

    private static PendingRequests.Callback callback(CompletableFuture<String> answer) {
        return new PendingRequests.Callback() {
            @Override
            public void done(String text) {
                answer.complete(text);
            }

            @Override
            public void failed(String reason, boolean isOutcomeUnknown) {
                answer.completeExceptionally(new NotProposed(reason));
            }

            @Override
            public void refused(String reason) {
                answer.completeExceptionally(new RefusedByLeader(reason));
            }

            @Override
            public boolean isAbandoned() {
                return answer.isDone();
            }
        };
    }

    @Test
    void removesOnlyTheCallbacksOfAbandonedRequests() {
        CompletableFuture<String> pendingRequest = new CompletableFuture<>();
        CompletableFuture<String> abandonedRequest = new CompletableFuture<>();
        long requestNumber = requests.add(callback(pendingRequest));
        requests.add(callback(abandonedRequest));
        abandonedRequest.completeExceptionally(new OutcomeUnclear("no answer within 10000 ms"));
        requests.removeAbandonedCallbacks();
        assertThat(requests.pendingCallbackCount()).isEqualTo(1);
        requests.complete(Payload.LeaderResponse.done(requestNumber, "n2"));
        assertThat(pendingRequest).isCompletedWithValue("n2");
        assertThat(requests.pendingCallbackCount()).isZero();
    }

    @Test
    void aRefusalIsDistinguishedFromAnUnreachableLeader() {
        CompletableFuture<String> refusedRequest = new CompletableFuture<>();
        CompletableFuture<String> failedRequest = new CompletableFuture<>();
        requests.complete(Payload.LeaderResponse.refused(requests.add(callback(refusedRequest)), "n2 is a learner"));
        requests.complete(Payload.LeaderResponse.failed(
                requests.add(callback(failedRequest)), "the leader does not answer", false));
        assertThat(refusedRequest)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(RefusedByLeader.class);
        assertThat(failedRequest).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(NotProposed.class);
    }

    @Test
    void aLateResponseToAnAbandonedRequestIsIgnored() {
        CompletableFuture<String> abandonedRequest = new CompletableFuture<>();
        long requestNumber = requests.add(callback(abandonedRequest));
        abandonedRequest.cancel(false);
        requests.removeAbandonedCallbacks();
        requests.complete(Payload.LeaderResponse.done(requestNumber, "n2"));
        assertThat(abandonedRequest).isCancelled();
    }
}
