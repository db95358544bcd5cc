package io.quorate.app.cluster;

import io.quorate.app.cluster.NodeFault.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The plan for one round of the node soak test. A node is identified by its offset from the leader: 0 is the
 * leader at the start of the round, 1 is the node with the next number, and so on. {@link #toString} returns a script
 * that {@link #parse} reads.
 *
 * @param nodeCount the number of nodes
 * @param faults the faults, which start one by one in the first half of {@code faultDuration} and end together
 * @param killsLeader whether the leader must be among the nodes that are killed together with the primary
 */
record NodeSoakRoundPlan(int nodeCount, List<Injection> faults, Duration faultDuration, boolean killsLeader) {

    private static final String KILL_LEADER = "KILL_LEADER";

    /**
     * Rounds run in blocks: first the rounds with three nodes, then those with five. They are grouped because changing
     * the cluster size needs new processes.
     */
    private static final int ROUNDS_PER_BLOCK = 20;

    private static final int THREE_NODE_ROUNDS_PER_BLOCK = 12;

    /** Exceeds both the default {@code RaftBackendGoneSeconds} and the delay before a lost member is reported. */
    private static final Duration LONG_FAULT_DURATION = Duration.ofSeconds(35);

    record Injection(NodeFault fault, int leaderOffset) {
        @Override
        public String toString() {
            return fault + "@" + leaderOffset;
        }
    }

    NodeSoakRoundPlan {
        faults = List.copyOf(faults);
    }

    /** Generates a random plan that depends only on the seed and the round's number, which starts at 1. */
    static NodeSoakRoundPlan generate(long seed, int number) {
        SplittableRandom random = new SplittableRandom(new SplittableRandom(seed).nextLong() + number);
        int nodeCount = (number - 1) % ROUNDS_PER_BLOCK < THREE_NODE_ROUNDS_PER_BLOCK ? 3 : 5;
        Duration faultDuration =
                random.nextInt(15) == 0 ? LONG_FAULT_DURATION : Duration.ofSeconds(random.nextInt(3, 10));
        boolean killsLeader = random.nextInt(3) == 0;
        List<NodeFault> faultTypes = random.ints(random.nextInt(1, 4), 0, NodeFault.values().length)
                .mapToObj(List.of(NodeFault.values())::get)
                .toList();
        // A retry picks new targets for the same faults, so that the constraints do not make any kind of fault rare.
        // After every 50 attempts, one fault is dropped.
        for (int attempt = 0; ; attempt++) {
            List<Injection> faults = faultTypes.stream()
                    .limit(Math.max(1, faultTypes.size() - attempt / 50))
                    .map(fault -> new Injection(fault, random.nextBoolean() ? 0 : random.nextInt(1, nodeCount)))
                    .toList();
            NodeSoakRoundPlan plan = new NodeSoakRoundPlan(nodeCount, faults, faultDuration, killsLeader);
            if (plan.isSurvivable()) {
                return plan;
            }
        }
    }

    /**
     * Reads a script such as {@code 5+PARTITION@0+WIPE@2+8s+KILL_LEADER}. This example means: run five nodes, partition
     * the leader, wipe the node at offset 2, end the faults after 8 s, and kill the leader together with the primary.
     * The defaults are three nodes and 5 s. Error messages call the offset {@code ROLE}.
     */
    static NodeSoakRoundPlan parse(String script) {
        int nodeCount = 3;
        Duration faultDuration = Duration.ofSeconds(5);
        boolean killsLeader = false;
        List<Injection> faults = new ArrayList<>();
        for (String word : script.split("\\+")) {
            if (word.matches("[35]")) {
                nodeCount = Integer.parseInt(word);
            } else if (word.matches("\\d+s")) {
                faultDuration = Duration.parse("PT" + word);
            } else if (word.equals(KILL_LEADER)) {
                killsLeader = true;
            } else {
                faults.add(parseFault(word));
            }
        }
        NodeSoakRoundPlan plan = new NodeSoakRoundPlan(nodeCount, faults, faultDuration, killsLeader);
        if (faults.stream().anyMatch(fault -> fault.leaderOffset() >= plan.nodeCount()) || !plan.isSurvivable()) {
            throw new IllegalArgumentException(
                    script
                            + " names an unknown node or an unsupported mix of faults; see docs/internals/soak.md#node-soak-test");
        }
        return plan;
    }

    private static Injection parseFault(String word) {
        return Stream.of(NodeFault.values())
                .filter(fault -> word.matches(fault + "@\\d"))
                .map(fault -> new Injection(fault, Integer.parseInt(word.substring(word.length() - 1))))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        word + " does not have the form FAULT@ROLE; valid faults are " + List.of(NodeFault.values())));
    }

    int minoritySize() {
        return nodeCount / 2;
    }

    /** The offset of the second node of a fault that affects a pair of nodes. */
    int partnerOf(int leaderOffset) {
        return (leaderOffset + 1) % nodeCount;
    }

    /**
     * Whether Raft guarantees that this plan loses no data. A node restored from an old disk snapshot votes without
     * knowing that it lost entries, so in such a round a majority must stay connected and up to date.
     */
    private boolean isSurvivable() {
        List<Integer> stoppedOffsets = offsetsWithFaultsIn(Scope.PROCESS, Scope.STORE);
        boolean rollsBack = faults.stream().anyMatch(injection -> injection.fault() == NodeFault.ROLLBACK);
        return Set.copyOf(stoppedOffsets).size() == stoppedOffsets.size()
                && offsetsWithFaultsIn(Scope.STORE).size() <= minoritySize()
                && (!rollsBack || offsetsAffectedByFaults().size() <= minoritySize());
    }

    private Set<Integer> offsetsAffectedByFaults() {
        return Stream.concat(
                        offsetsWithFaultsIn(Scope.NODE_NETWORK, Scope.PAIR_NETWORK, Scope.PROCESS, Scope.STORE)
                                .stream(),
                        offsetsWithFaultsIn(Scope.PAIR_NETWORK).stream().map(this::partnerOf))
                .collect(Collectors.toSet());
    }

    private List<Integer> offsetsWithFaultsIn(Scope... scopes) {
        return faults.stream()
                .filter(injection -> List.of(scopes).contains(injection.fault().scope()))
                .map(Injection::leaderOffset)
                .toList();
    }

    /** Nodes without faults come first, so that the failover depends on the nodes that had faults. */
    List<Integer> leaderOffsetsInKillOrder() {
        Set<Integer> affectedOffsets = offsetsAffectedByFaults();
        List<Integer> targetOffsets = offsetsWithFaultsIn(Scope.values());
        return IntStream.range(0, nodeCount)
                .boxed()
                .sorted(Comparator.<Integer, Boolean>comparing(targetOffsets::contains)
                        .thenComparing(affectedOffsets::contains)
                        .thenComparing(Comparator.reverseOrder()))
                .toList();
    }

    @Override
    public String toString() {
        return nodeCount + faults.stream().map(fault -> "+" + fault).collect(Collectors.joining()) + "+"
                + faultDuration.toSeconds() + "s" + (killsLeader ? "+" + KILL_LEADER : "");
    }
}
