package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A short randomized test of the core alone, with message loss, duplication and reordering, stalled disks, crashes,
 * pauses, leadership transfers and membership changes. The full simulation with clients and histories is in
 * {@code io.quorate.consensus.raft.sim}.
 */
class RaftChaosTest {

    private static final String[] NODE_NAMES = {"a", "b", "c", "d", "e"};

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void noCommittedEntryIsLostAndTheClusterRecovers(int seed) {
        for (int i = 0; i < Integer.getInteger("raft.chaos.repeat", 1); i++) {
            new ChaosRun(seed + Long.getLong("raft.chaos.first", 0) + 1000L * i).run();
        }
    }

    private static final class ChaosRun {
        private final long seed;
        private final Random random;
        private final ManualCluster cluster;
        private final Map<Long, Entry> committedEntries = new HashMap<>();
        private final Map<Long, NodeId> leadersByTerm = new HashMap<>();
        private final Map<NodeId, Integer> checkedEntryCounts = new HashMap<>();
        private long lastRequestNumber;

        ChaosRun(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.cluster = ManualCluster.bootstrapped(
                    ManualCluster.settings(/* snapshotEntries= */ 20, /* retainedEntries= */ 5),
                    NODE_NAMES[0],
                    NODE_NAMES[1],
                    NODE_NAMES[2]);
            cluster.elect();
            cluster.start("d");
            cluster.start("e");
        }

        void run() {
            try {
                for (int i = 0; i < 8000; i++) {
                    runRandomEvent();
                    checkInvariants();
                }
                healAndVerify();
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("seed " + seed + ": " + failure, failure);
            }
        }

        private void runRandomEvent() {
            ManualNode node = randomNode();
            ManualNode leader = cluster.leader().orElse(node);
            switch (random.nextInt(120)) {
                case 0 -> (random.nextInt(3) == 0 ? leader : node).crash();
                case 1, 2, 3, 4 -> {
                    if (!node.isUp) {
                        node.restart();
                    }
                }
                case 5 -> node.isDiskStalled = random.nextInt(3) == 0;
                case 6 -> stepIfUp(leader, new Input.Transfer(1, Optional.of(randomNode().id)));
                case 7, 8, 9 ->
                    stepIfUp(leader, new Input.ChangeMembership(++lastRequestNumber, randomMembershipChange()));
                case 10, 11, 12 ->
                    stepIfUp(random.nextBoolean() ? leader : node, new Input.ReadIndex(random.nextInt(1000)));
                case 13 -> {
                    if (node.isUp
                            && node.state.appliedIndex()
                                    > node.state.durableState().snapshotIndex()) {
                        node.takeSnapshot();
                    }
                }
                case 14 ->
                    cluster.now += Duration.ofMillis(random.nextInt(random.nextInt(10) == 0 ? 3000 : 300))
                            .toNanos();
                case 15, 16, 17, 18, 19, 20, 21, 22, 23 -> {
                    if (node.isUp) {
                        node.sync();
                    }
                }
                case 24, 25, 26, 27, 28, 29, 30, 31 -> {
                    boolean isLeader = leader.isUp && leader.state.role() == Role.LEADER;
                    if (isLeader && leader.state.transferTarget().isEmpty()) {
                        cluster.propose(leader.id.text(), "x" + random.nextInt());
                    }
                }
                case 32 -> dropRandomLinks();
                case 33, 34 -> cluster.heal();
                default -> advanceTime();
            }
        }

        private void dropRandomLinks() {
            int mode = random.nextInt(3);
            NodeId sender = randomNode().id;
            NodeId receiver = randomNode().id;
            cluster.dropFilter = packet -> switch (mode) {
                case 0 -> packet.from().equals(sender);
                case 1 -> packet.from().equals(sender) && packet.to().equals(receiver);
                default -> false;
            };
        }

        private void advanceTime() {
            cluster.now += ManualCluster.TICK.toNanos();
            for (ManualNode node : List.copyOf(cluster.nodes.values())) {
                if (random.nextInt(10) > 0) {
                    stepIfUp(node, new Input.Tick());
                }
            }
            List<ManualCluster.Packet> packets = new ArrayList<>(cluster.packetsInFlight);
            cluster.packetsInFlight.clear();
            java.util.Collections.shuffle(packets, random);
            for (ManualCluster.Packet packet : packets) {
                int roll = random.nextInt(20);
                if (roll < 3) {
                    cluster.packetsInFlight.addLast(packet);
                }
                if (roll > 1 && !cluster.dropFilter.test(packet)) {
                    ManualNode receiver = cluster.node(packet.to().text());
                    stepIfUp(receiver, new Input.Received(packet.from(), packet.incarnation(), packet.message()));
                }
            }
        }

        private void stepIfUp(ManualNode node, Input input) {
            if (node.isUp) {
                node.step(input);
            }
        }

        private MembershipChange randomMembershipChange() {
            String name = NODE_NAMES[random.nextInt(NODE_NAMES.length)];
            return switch (random.nextInt(4)) {
                case 0 -> new MembershipChange.AddLearner(ManualCluster.learner(name));
                case 1 -> new MembershipChange.SetPriority(id(name), random.nextInt(100));
                case 2 -> new MembershipChange.Promote(id(name));
                default -> new MembershipChange.Remove(id(name));
            };
        }

        private ManualNode randomNode() {
            return cluster.node(NODE_NAMES[random.nextInt(NODE_NAMES.length)]);
        }

        private void checkInvariants() {
            assertThat(cluster.leaseHolders()).as("lease holders").hasSizeLessThanOrEqualTo(1);
            for (ManualNode node : cluster.nodes.values()) {
                if (node.isUp && node.state.role() == Role.LEADER) {
                    NodeId leader = leadersByTerm.putIfAbsent(node.state.term(), node.id);
                    assertThat(leader).as("leader of term " + node.state.term()).isIn(null, node.id);
                }
                for (Entry entry : node.appliedEntries.subList(
                        checkedEntryCounts.getOrDefault(node.id, 0), node.appliedEntries.size())) {
                    Entry committedEntry = committedEntries.putIfAbsent(entry.index(), entry);
                    assertThat(committedEntry)
                            .as("entry " + entry.index() + " on " + node.id)
                            .isIn(null, entry);
                }
                checkedEntryCounts.put(node.id, node.appliedEntries.size());
            }
        }

        /** Ends all faults, and asserts that a leader is elected and all members reach the same applied index. */
        private void healAndVerify() {
            cluster.heal();
            for (ManualNode node : cluster.nodes.values()) {
                node.isDiskStalled = false;
                if (!node.isUp) {
                    node.restart();
                }
                node.sync();
            }
            cluster.run(Duration.ofSeconds(12));
            ManualNode leader = cluster.elect();
            long index = cluster.propose(leader.id.text(), "last");
            cluster.run(Duration.ofSeconds(1));
            assertThat(leader.state.commitIndex()).isGreaterThanOrEqualTo(index);
            for (Member member : leader.state.configuration().orElseThrow().members()) {
                assertThat(cluster.node(member.id().text()).state.appliedIndex())
                        .as(member.id() + ": applied index")
                        .withFailMessage(() -> cluster.nodes.values().stream()
                                .map(node -> node.state + " " + node.state.peers())
                                .toList()
                                .toString())
                        .isEqualTo(leader.state.appliedIndex());
            }
            checkInvariants();
        }
    }
}
