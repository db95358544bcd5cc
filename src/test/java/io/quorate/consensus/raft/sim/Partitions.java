package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.ArrayList;
import java.util.List;

/** Creates network partitions. Each method returns an action that undoes its partition. */
final class Partitions {

    private record Cut(NodeId from, NodeId to) {}

    private final World world;
    private final SeededRandom random;

    Partitions(World world, SeededRandom random) {
        this.world = world;
        this.random = random;
    }

    /** Creates a partition of a random shape. */
    Runnable randomPartition() {
        List<NodeId> nodes = new ArrayList<>(
                world.machines().stream().map(SimulatedMachine::id).toList());
        random.shuffle(nodes);
        return switch (random.nextInt(5)) {
            case 0 -> partition(nodes, 1);
            case 1 -> partition(nodes, nodes.size() / 2);
            case 2 -> bridge(nodes);
            case 3 -> ring(nodes);
            default -> isolateLeader(nodes);
        };
    }

    /** Drops the node's inbound or outbound messages, for all peers or for one. */
    Runnable oneWayPartition(NodeId node) {
        boolean dropsInbound = random.chance(0.5);
        boolean affectsAllPeers = random.chance(0.5);
        List<Cut> cuts = new ArrayList<>();
        List<NodeId> otherNodes = new ArrayList<>(world.machines().stream()
                .map(SimulatedMachine::id)
                .filter(id -> !id.equals(node))
                .toList());
        random.shuffle(otherNodes);
        for (NodeId other : affectsAllPeers ? otherNodes : otherNodes.subList(0, 1)) {
            cuts.add(dropsInbound ? new Cut(other, node) : new Cut(node, other));
        }
        return apply(cuts);
    }

    Runnable isolate(NodeId node) {
        List<Cut> cuts = new ArrayList<>();
        world.machines().stream()
                .map(SimulatedMachine::id)
                .filter(id -> !id.equals(node))
                .forEach(other -> cutBothDirections(cuts, node, other));
        return apply(cuts);
    }

    private Runnable partition(List<NodeId> nodes, int size) {
        List<Cut> cuts = new ArrayList<>();
        for (NodeId first : nodes.subList(0, size)) {
            for (NodeId second : nodes.subList(size, nodes.size())) {
                cutBothDirections(cuts, first, second);
            }
        }
        return apply(cuts);
    }

    /** Splits the nodes into two halves, with one node that reaches both. */
    private Runnable bridge(List<NodeId> nodes) {
        return partition(nodes.subList(1, nodes.size()), (nodes.size() - 1) / 2);
    }

    /** Lets each node reach only its two neighbours. */
    private Runnable ring(List<NodeId> nodes) {
        List<Cut> cuts = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            for (int j = i + 2; j < nodes.size(); j++) {
                if (i > 0 || j < nodes.size() - 1) {
                    cutBothDirections(cuts, nodes.get(i), nodes.get(j));
                }
            }
        }
        return apply(cuts);
    }

    private Runnable isolateLeader(List<NodeId> nodes) {
        List<NodeId> leadersFirst = new ArrayList<>(nodes);
        leadersFirst.sort(java.util.Comparator.comparing(this::isNotLeader));
        return partition(leadersFirst, 1);
    }

    private boolean isNotLeader(NodeId node) {
        return world.machine(node).process().filter(RaftProcess::isLeader).isEmpty();
    }

    private static void cutBothDirections(List<Cut> cuts, NodeId first, NodeId second) {
        cuts.add(new Cut(first, second));
        cuts.add(new Cut(second, first));
    }

    private Runnable apply(List<Cut> cuts) {
        cuts.forEach(cut -> world.network().cut(cut.from(), cut.to()));
        return () -> cuts.forEach(cut -> world.network().undoCut(cut.from(), cut.to()));
    }
}
