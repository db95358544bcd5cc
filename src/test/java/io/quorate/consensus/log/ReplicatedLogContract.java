package io.quorate.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The tests that every {@link ReplicatedLog} implementation must pass. */
public abstract class ReplicatedLogContract {

    private ReplicatedLog log;

    /** Starts the log on this test's storage, which outlasts {@link #stop}. */
    protected abstract ReplicatedLog start();

    /** Stops the log. Must tolerate a call when the log is already stopped. */
    protected abstract void stop();

    protected abstract NodeCluster nodeCluster();

    public static Change put(String key, String value) {
        return new KeyValueChange.PutKeyValues(new TreeMap<>(Map.of(key, value)));
    }

    public static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .copy()
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    public static void waitUntil(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    @BeforeEach
    void open() {
        log = start();
        waitUntil(() -> log.leadership().leader().isPresent());
        join(nodeCluster().readBarrier());
    }

    @AfterEach
    void close() {
        stop();
    }

    @Test
    void appliesChangesInOrderAndKeepsThemAcrossARestart() {
        List<Long> revisions = new CopyOnWriteArrayList<>();
        log.onApplied(state -> revisions.add(state.keyValues().revision()));
        for (int round = 0; round < 11; round++) {
            String key = "k" + round;
            IntStream.range(0, 200)
                    .mapToObj(i -> log.propose(put(key, "é😀" + i)))
                    .toList()
                    .forEach(ReplicatedLogContract::join);
            assertThat(log.state().keyValues().get(key)).contains("é😀199");
        }
        waitUntil(() -> revisions.contains(2200L));
        assertThat(revisions).isSorted();
        ReplicatedState stateBeforeRestart = log.state();
        long epoch = log.leadership().epoch();
        stop();
        open();
        assertThat(log.state()).isEqualTo(stateBeforeRestart);
        assertThat(log.leadership().epoch()).isGreaterThan(epoch);
    }

    @Test
    void aNewListenerIsNotifiedOfAnEarlierElection() {
        FakeNodeCluster clusterWithoutLease = FakeNodeCluster.ofThree().ledBy("n1");
        clusterWithoutLease.loseLease();
        ReplicatedLog leasedLog = new ClientLog(new LeasedLog(log, clusterWithoutLease));
        List<Leadership> reportedLeaderships = new CopyOnWriteArrayList<>();

        leasedLog.onCurrentAndFutureLeadership(reportedLeaderships::add).close();

        assertThat(leasedLog.leadership().isLeader()).isFalse();
        assertThat(reportedLeaderships).contains(log.leadership());
    }

    @Test
    void appliesARepeatedRequestOnlyOnceEvenAfterARestart() {
        Outcome firstOutcome = join(log.propose(put("k", "1"), "r1"));
        join(log.propose(put("k", "2")));
        assertThat(join(log.propose(put("k", "1"), "r1"))).isEqualTo(firstOutcome);
        stop();
        open();
        assertThat(join(log.propose(put("k", "1"), "r1"))).isEqualTo(firstOutcome);
        assertThat(log.state().keyValues().get("k")).contains("2");
    }

    /**
     * A refused change is committed, but the state machine declines to apply it. A rejected change is invalid and is
     * never written to the log.
     */
    @Test
    void distinguishesRefusedChangesRejectedChangesAndAnUnavailableLog() {
        log.onApplied(state -> {
            throw new IllegalStateException("a faulty listener");
        });
        assertThat(join(log.propose(new MetadataChange.EndMaintenance(7))).isDone())
                .isFalse();
        assertThatThrownBy(() -> join(log.propose(put("k", "x".repeat(RaftNode.MAX_COMMAND_BYTES)))))
                .hasCauseInstanceOf(ChangeRejected.class);
        assertThat(join(log.propose(put("k", "1"))).isDone()).isTrue();
        assertThat(log.state().keyValues().revision()).isEqualTo(1);
        stop();
        assertThat(nodeCluster().holdsLeaderLease()).isFalse();
        assertThatThrownBy(() -> join(log.propose(put("k", "2")))).hasCauseInstanceOf(LogUnavailable.class);
    }
}
