package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/**
 * Pauses the leader and resumes it after another node was elected. The system property {@code quorate.pause.seconds}
 * sets the length of the pause (default 10).
 */
class PausedLeaderIT {

    private static final Duration PAUSE = Duration.ofSeconds(Integer.getInteger("quorate.pause.seconds", 10));
    private static final Duration RESPONSE_TIMEOUT = PAUSE.plusSeconds(20);

    @Test
    void aResumedFormerLeaderNeitherActsAsLeaderNorClaimsLeadership() throws IOException {
        try (Network network = new LoopbackNetwork(3);
                QuorateCluster cluster =
                        QuorateCluster.of(network, NodeOptions.fromClasspath()).start();
                CheckedWorkload checkedWorkload = CheckedWorkload.begin(cluster, "leader-paused")) {
            ClusterNode pausedLeader = cluster.leader();
            long pauseEndNanos = System.nanoTime() + PAUSE.toNanos();
            pausedLeader.pause();
            long term = Long.parseLong(RaftStats.term(cluster.awaitLeaderAmong(cluster.others(pausedLeader))));
            checkedWorkload.awaitProgress();
            // These requests are sent after the new election, and answered when the old leader resumes.
            CompletableFuture<Integer> leaderCheckStatus = requestAsync(pausedLeader, "GET", "/api/leader-check");
            CompletableFuture<Integer> leaderReadStatus =
                    requestAsync(pausedLeader, "GET", "/hraftd/key/no-such-key?consistency=leader");
            LockSupport.parkNanos(pauseEndNanos - System.nanoTime());
            pausedLeader.resume();

            assertThat(leaderCheckStatus.join())
                    .as("leader-check of the old leader")
                    .isEqualTo(404);
            assertThat(leaderReadStatus.join())
                    .as("a read with consistency=leader")
                    .isIn(404, 503);
            cluster.awaitHealthy();
            cluster.assertAtMostOneElectionSince(term);
            checkedWorkload.awaitProgress();
            checkedWorkload.verify();
        }
    }

    private static CompletableFuture<Integer> requestAsync(ClusterNode node, String method, String path) {
        return CompletableFuture.supplyAsync(() -> {
            try (PlainHttp http = node.connect(RESPONSE_TIMEOUT)) {
                return http.send(method, path, "", "").status();
            } catch (IOException noResponse) {
                throw new AssertionError(
                        "no answer from " + node + ", " + node.describeState() + ", to " + path + "; its output:\n"
                                + node.logOutput(),
                        noResponse);
            }
        });
    }
}
