package io.quorate.control.diagnose.supervision.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.consensus.log.LogProgress;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class HealthChecksTest {

    private static final HealthProblem HUNG_ATTEMPT_PROBLEM = new HealthProblem(Code.HOOKS_CANNOT_START, "hung");

    private final List<CompletableFuture<Void>> attempts = new ArrayList<>();
    private final RepeatedAttemptCheck repeatedCheck = new RepeatedAttemptCheck(HUNG_ATTEMPT_PROBLEM, 10, 30, () -> {
        attempts.add(new CompletableFuture<>());
        return attempts.get(attempts.size() - 1);
    });

    private static Optional<HealthProblem> tick(HealthCheck check, int times) {
        for (int i = 1; i < times; i++) {
            check.tick();
        }
        return check.tick();
    }

    @Test
    void aHungAttemptFailsTheCheckAndIsNotRepeated() {
        assertThat(tick(repeatedCheck, 30)).isEmpty();
        assertThat(tick(repeatedCheck, 100)).contains(HUNG_ATTEMPT_PROBLEM);
        assertThat(attempts).hasSize(1);
        attempts.get(0).complete(null);
        assertThat(repeatedCheck.tick()).isEmpty();
    }

    @Test
    void theCheckFailsOnlyAfterTwoConsecutiveFailedAttempts() {
        repeatedCheck.tick();
        attempts.get(0).completeExceptionally(new IllegalStateException("no\nshell"));
        assertThat(repeatedCheck.tick()).isEmpty();
        attempts.get(1).completeExceptionally(new IllegalStateException("no\nshell"));
        assertThat(tick(repeatedCheck, 3)).contains(new HealthProblem(Code.HOOKS_CANNOT_START, "no shell"));
        attempts.get(2).complete(null);
        assertThat(tick(repeatedCheck, 9)).isEmpty();
        assertThat(attempts).hasSize(3);
    }

    @Test
    void theRaftLogIsStalledOnlyIfEntriesWaitAndNoneIsApplied() {
        AtomicLong appliedIndex = new AtomicLong();
        assertThat(tick(new LogProgressCheck(() -> new LogProgress(5, 5)), 100)).isEmpty();
        assertThat(tick(new LogProgressCheck(() -> new LogProgress(appliedIndex.incrementAndGet(), 1000)), 100))
                .isEmpty();

        AtomicReference<LogProgress> progress = new AtomicReference<>(new LogProgress(5, 6));
        HealthCheck check = new LogProgressCheck(progress::get);
        assertThat(tick(check, LogProgressCheck.STALLED_TICKS)).isEmpty();
        assertThat(check.tick().map(HealthProblem::code)).contains(Code.LOG_STALLED);
        progress.set(new LogProgress(6, 6));
        assertThat(check.tick()).isEmpty();
    }

    @Test
    void nodesExchangeHealthProblemsAndFallBackToTheLegacyTopicForAnOlderRelease() {
        Map<String, PeerChannel.Handler> handlers = new HashMap<>();
        MemberStatus otherMember = FakeNodeCluster.ofThree().status().members().get(1);
        PeerReports reports = PeerReports.serve(new Loopback(handlers), () -> Map.of("ObserveOnly", "1f"));
        reports.exchange(List.of(HUNG_ATTEMPT_PROBLEM), List.of(otherMember), /* isUrgent= */ true);
        assertThat(reports.of(otherMember).problems()).contains(List.of(HUNG_ATTEMPT_PROBLEM));
        assertThat(reports.settingsOfOthers()).isEqualTo(Map.of(otherMember.id(), Map.of("ObserveOnly", "1f")));

        handlers.clear();
        reports.exchange(List.of(), List.of(otherMember), /* isUrgent= */ true);
        assertThat(reports.of(otherMember).isReachable()).isFalse();
        assertThat(reports.settingsOfOthers()).isEmpty();
    }

    /** Answers each request with the node's own handlers. */
    private record Loopback(Map<String, PeerChannel.Handler> handlers) implements PeerChannel {

        @Override
        public String self() {
            return "n1";
        }

        @Override
        public List<PeerNode> nodes() {
            return List.of();
        }

        @Override
        public CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout) {
            return handlers.getOrDefault(topic, ignored -> CompletableFuture.failedFuture(new TimeoutException()))
                    .answer(request);
        }

        @Override
        public void registerHandler(String topic, PeerChannel.Handler handler) {
            handlers.put(topic, handler);
        }
    }
}
