package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.LeaderCheckHistory.Check;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Asks every node for {@code leader-check} at a fixed interval until closed. */
final class LeaderCheckPoller implements AutoCloseable {

    private static final Duration PERIOD = Duration.ofMillis(20);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    private final Duration period;
    private final List<PollingThread> threads;
    private volatile boolean isStopped;

    private final class PollingThread extends Thread {
        private final ClusterNode node;
        private final List<Check> checks = new ArrayList<>();

        PollingThread(ClusterNode node) {
            super("leader-check " + node.number());
            this.node = node;
            setDaemon(true);
        }

        @Override
        public void run() {
            try (PlainHttp http = node.connect(RESPONSE_TIMEOUT)) {
                while (!isStopped) {
                    long callNanos = System.nanoTime();
                    boolean isLeader = claimsLeadership(http);
                    checks.add(new Check(node.number(), callNanos, System.nanoTime(), isLeader));
                    LockSupport.parkNanos(callNanos + period.toNanos() - System.nanoTime());
                }
            }
        }

        private static boolean claimsLeadership(PlainHttp http) {
            try {
                return http.get("/api/leader-check").isOk();
            } catch (IOException noResponse) {
                return false;
            }
        }
    }

    LeaderCheckPoller(QuorateCluster nodeProcesses) {
        this(nodeProcesses, PERIOD);
    }

    /** @param period must be so short that a node cannot lose and regain leadership between two checks */
    LeaderCheckPoller(QuorateCluster nodeProcesses, Duration period) {
        this.period = period;
        this.threads = nodeProcesses.nodes().stream().map(PollingThread::new).toList();
        threads.forEach(Thread::start);
    }

    /** Stops polling and returns all responses. */
    LeaderCheckHistory stop() {
        isStopped = true;
        try {
            for (PollingThread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
        return new LeaderCheckHistory(
                threads.stream().map(thread -> thread.checks).toList());
    }

    /** Stops polling, and fails if two nodes were leaders at the same time. */
    void assertNeverTwoLeaders() {
        LeaderCheckHistory history = stop();
        assertThat(history.leaderClaimCount())
                .as("positive leader-check responses")
                .isPositive();
        assertThat(history.firstViolation()).as("two leaders at one instant").isEmpty();
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
