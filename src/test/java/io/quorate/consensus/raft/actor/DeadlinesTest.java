package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeadlinesTest {

    private final Deadlines deadlines = new Deadlines(Duration.ofNanos(100));

    @Test
    void failsOnlyExpiredRequests() {
        CompletableFuture<String> answeredRequest = new CompletableFuture<>();
        CompletableFuture<String> expiredRequest = new CompletableFuture<>();
        CompletableFuture<String> pendingRequest = new CompletableFuture<>();
        deadlines.add(answeredRequest, 0);
        deadlines.add(expiredRequest, 10);
        deadlines.add(pendingRequest, 11);
        answeredRequest.complete("in time");
        deadlines.failExpired(110);
        assertThat(answeredRequest).isCompletedWithValue("in time");
        assertThatThrownBy(expiredRequest::join)
                .hasCauseInstanceOf(OutcomeUnclear.class)
                .hasMessageContaining("no answer");
        assertThat(pendingRequest).isNotDone();
    }

    @Test
    void allPendingRequestsCanBeFailedWithAReason() {
        CompletableFuture<String> pendingRequest = new CompletableFuture<>();
        deadlines.add(pendingRequest, 0);
        deadlines.failAll("the Raft node has stopped");
        assertThatThrownBy(pendingRequest::join).hasMessageContaining("the Raft node has stopped");
    }
}
