package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes with a delay of 200 ms in each direction, so a round trip takes 400 ms. */
@Tag(Rotation.TAG)
class SlowLinkIT {

    private static final int NODE_COUNT = 3;
    private static final Duration DELAY = Duration.ofMillis(200);
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(10);

    private final LoopbackNetwork network = new LoopbackNetwork(NODE_COUNT);
    private final List<SlowLink> links = new ArrayList<>();

    @AfterEach
    void stop() {
        links.forEach(SlowLink::close);
        network.close();
    }

    @Test
    void leadershipIsStableAndClientsAreServedOverSlowLinks() {
        List<String> advertisedAddresses =
                IntStream.range(0, NODE_COUNT).mapToObj(network::secondAddress).toList();
        for (int i = 0; i < NODE_COUNT; i++) {
            links.add(new SlowLink(
                    advertisedAddresses.get(i), network.nodeHosts().get(i).peerAddress(), network.raftPort(), DELAY));
        }
        try (QuorateCluster cluster = QuorateCluster.of(
                                network, NodeOptions.fromClasspath(), advertisedAddresses, Map.of())
                        .start();
                CheckedWorkload checkedWorkload = CheckedWorkload.begin(cluster, "slow-link")) {
            long term = cluster.term();
            long observeUntilNanos = System.nanoTime() + OBSERVATION_PERIOD.toNanos();
            checkedWorkload.awaitProgress();
            LockSupport.parkNanos(observeUntilNanos - System.nanoTime());
            // If the delay made the leader look dead, there would be an election every second.
            assertThat(cluster.term())
                    .as("current term, compared with the earlier term " + term)
                    .isBetween(term, term + 3);
            checkedWorkload.verify();
        }
    }
}
