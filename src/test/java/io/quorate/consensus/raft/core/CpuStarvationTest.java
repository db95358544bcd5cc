package io.quorate.consensus.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.ManualCluster.Packet;
import io.quorate.consensus.raft.core.Output.ReadAnswer;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three nodes on an overloaded machine. Each node waits up to an election timeout for the CPU, and then syncs its disk
 * and processes all queued messages. Such a cluster may be slow, but must make progress.
 */
class CpuStarvationTest {

    private static final Duration MAX_SCHEDULING_DELAY = ManualCluster.SETTINGS.electionTimeout();
    private static final Duration STEP = Duration.ofMillis(1);

    private final ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
    private final Map<NodeId, List<Packet>> inboxes = new HashMap<>();
    private final Map<NodeId, Long> nextRunNanos = new HashMap<>();

    @BeforeEach
    void elect() {
        cluster.elect();
        cluster.nodes.values().forEach(node -> node.isDiskStalled = true);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aStarvedClusterCommitsAndServesReadsWithoutALeaderChange(long seed) {
        Random random = new Random(seed);
        long term = leader().state.term();
        for (int round = 0; round < 120; round++) {
            long previousCommitIndex = leader().state.commitIndex();
            cluster.propose(leader().id.text(), "word");
            cluster.nodes.values().stream()
                    .filter(node -> node != leader())
                    .forEach(node -> node.step(new Input.ReadIndex(cluster.now)));
            runWithSchedulingDelays(random, Duration.ofSeconds(4));
            assertThat(leader().state.commitIndex()).isGreaterThan(previousCommitIndex);
            assertThat(leader().state.term()).isEqualTo(term);
        }
        cluster.nodes.values().stream()
                .filter(node -> node != leader())
                .forEach(node -> assertThat(node.collectOutputs(Output::readAnswers))
                        .hasSize(120)
                        .allMatch(ReadAnswer.Granted.class::isInstance));
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aStarvedClusterReplacesACrashedLeader(long seed) {
        Random random = new Random(seed);
        leader().crash();
        Duration elapsed = Duration.ZERO;
        while (cluster.leader().isEmpty()) {
            runWithSchedulingDelays(random, STEP);
            elapsed = elapsed.plus(STEP);
            assertThat(elapsed).isLessThan(Duration.ofSeconds(20));
        }
    }

    /** All three nodes try to bootstrap at about the same time. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void starvedEmptyNodesBootstrapACluster(long seed) {
        Random random = new Random(seed);
        cluster.packetsInFlight.clear();
        for (String name : List.of("a", "b", "c")) {
            cluster.start(name).isDiskStalled = true;
            cluster.step(name, new Input.Bootstrap(ManualCluster.configuration("a", "b", "c")));
        }
        runWithSchedulingDelays(random, Duration.ofSeconds(20));
        assertThat(leader().state.commitIndex()).isPositive();
    }

    private ManualNode leader() {
        return cluster.leader().orElseThrow();
    }

    private void runWithSchedulingDelays(Random random, Duration duration) {
        for (long endNanos = cluster.now + duration.toNanos();
                cluster.now - endNanos < 0;
                cluster.now += STEP.toNanos()) {
            for (ManualNode node : cluster.nodes.values()) {
                if (node.isUp && cluster.now - nextRunNanos.getOrDefault(node.id, cluster.now) >= 0) {
                    run(node);
                    nextRunNanos.put(
                            node.id, cluster.now + (long) (random.nextDouble() * MAX_SCHEDULING_DELAY.toNanos()));
                }
            }
        }
    }

    private void run(ManualNode node) {
        node.sync();
        for (Packet packet : drainInbox(node)) {
            node.step(new Input.Received(packet.from(), packet.incarnation(), packet.message()));
        }
        node.step(new Input.Tick());
    }

    private List<Packet> drainInbox(ManualNode node) {
        while (!cluster.packetsInFlight.isEmpty()) {
            Packet packet = cluster.packetsInFlight.removeFirst();
            inboxes.computeIfAbsent(packet.to(), _ -> new ArrayList<>()).add(packet);
        }
        List<Packet> packets = inboxes.remove(node.id);
        return packets == null ? List.of() : packets;
    }
}
