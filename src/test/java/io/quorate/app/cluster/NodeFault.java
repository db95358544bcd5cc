package io.quorate.app.cluster;

import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * A fault that the node soak test injects; see docs/internals/soak.md#node-soak-test.
 * {@link NodeSoakCluster#endFaults} ends the faults that last for a period of time.
 */
enum NodeFault {
    PARTITION(Scope.NODE_NETWORK, (cluster, target) -> {
        cluster.nodesExcept(target.nodeNumber()).forEach(peer -> cluster.dropBothWays(target.nodeNumber(), peer));
    }),
    /** Partitions the node and its partner from the other nodes. The two can still reach each other. */
    SPLIT(Scope.PAIR_NETWORK, (cluster, target) -> {
        cluster.nodesExcept(target.nodeNumber(), target.partnerNumber()).forEach(peer -> {
            cluster.dropBothWays(target.nodeNumber(), peer);
            cluster.dropBothWays(target.partnerNumber(), peer);
        });
    }),
    BROKEN_LINK(
            Scope.PAIR_NETWORK, (cluster, target) -> cluster.dropBothWays(target.nodeNumber(), target.partnerNumber())),
    ONE_WAY_OUT(Scope.NODE_NETWORK, (cluster, target) -> {
        cluster.nodesExcept(target.nodeNumber())
                .forEach(peer -> cluster.network().drop(target.nodeNumber(), peer));
    }),
    ONE_WAY_IN(Scope.NODE_NETWORK, (cluster, target) -> {
        cluster.nodesExcept(target.nodeNumber())
                .forEach(peer -> cluster.network().drop(peer, target.nodeNumber()));
    }),
    /** Disconnects the node from both its peers and the database servers. */
    BLACKOUT(Scope.NODE_NETWORK, (cluster, target) -> {
        PARTITION.inject(cluster, target);
        cluster.network().dropServerTraffic(target.nodeNumber());
    }),
    /** Repeatedly aborts the node's connections with its peers. */
    RESETS(Scope.NODE_NETWORK, (cluster, target) -> cluster.enableConnectionResets(target.nodeNumber())),
    /** Makes the node's firewall answer every packet from a peer with a TCP reset. */
    REJECT(Scope.NODE_NETWORK, (cluster, target) -> {
        cluster.nodesExcept(target.nodeNumber())
                .forEach(peer -> cluster.network().reject(peer, target.nodeNumber()));
    }),
    /** Gives the running node a new IP address, to which its host name then resolves. */
    NEW_ADDRESS(Scope.NODE_NETWORK, (cluster, target) -> cluster.changeAddress(target.nodeNumber())),
    /** Kills the node without closing its connections, and starts it with its disk at a new address, like a pod. */
    MOVE(Scope.PROCESS, (cluster, target) -> cluster.restartAtNewAddress(target.nodeNumber())),
    PAUSE(Scope.PROCESS, (cluster, target) -> cluster.pause(target.nodeNumber())),
    /** As with {@link #CLOCK_FORWARD}, the wall clock stays wrong during the failover. */
    CLOCK_BACK(Scope.CLOCK, (cluster, target) -> cluster.shiftClock(target.nodeNumber(), Duration.ofHours(-2))),
    CLOCK_FORWARD(Scope.CLOCK, (cluster, target) -> cluster.shiftClock(target.nodeNumber(), Duration.ofHours(26))),
    /** Fills the node's disk, and makes the clients write larger values. */
    FULL_DISK(Scope.PROCESS, (cluster, target) -> cluster.fillDisk(target.nodeNumber())),
    HUNG_DISK(Scope.PROCESS, (cluster, target) -> cluster.freezeDisk(target.nodeNumber())),
    /** Kills the node and starts it with an empty disk. */
    WIPE(Scope.STORE, (cluster, target) -> cluster.wipe(target.nodeNumber())),
    /** Restarts the node from an earlier snapshot of its disk, which lacks at least ten acknowledged writes. */
    ROLLBACK(Scope.STORE, (cluster, target) -> cluster.restoreDiskSnapshot(target.nodeNumber()));

    /** What a fault affects. The scope determines which faults can be combined. */
    enum Scope {
        NODE_NETWORK,
        /** Affects the network of two nodes: the target and its partner. */
        PAIR_NETWORK,
        CLOCK,
        /** Stops or restarts the process. */
        PROCESS,
        /** Restarts the process without some of its data. */
        STORE
    }

    /** The affected node, and its partner in a fault of two nodes, which is the node with the next number. */
    record Target(int nodeNumber, int partnerNumber) {}

    private final Scope scope;

    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    private final BiConsumer<NodeSoakCluster, Target> action;

    NodeFault(Scope scope, BiConsumer<NodeSoakCluster, Target> action) {
        this.scope = scope;
        this.action = action;
    }

    Scope scope() {
        return scope;
    }

    void inject(NodeSoakCluster cluster, Target target) {
        action.accept(cluster, target);
    }
}
