package io.quorate.sim;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationGap;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.statemachine.FleetChange;
import io.quorate.statemachine.MetadataChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** One cluster of the {@link ErasureScenario}, and the changes that others than Quorate make to its servers. */
final class ErasureCluster {

    /** What a server holds that takes over an address. */
    private enum Stranger {
        /** A history of its own, shorter or longer than the old server's. */
        UNRELATED,
        FROM_NEIGHBOR,
        /** The old server's GTIDs, so that only the identity tells the two apart. */
        TWIN,
        NO_GTIDS
    }

    private final Simulation sim;
    private final Dice dice;
    private final String name;
    private final List<String> hosts = new ArrayList<>();

    private int hostCount;

    /** Adds a primary with replicas and a client. */
    ErasureCluster(Simulation sim, Dice dice, String name, int size) {
        this.sim = sim;
        this.dice = dice;
        this.name = name;
        while (hosts.size() < size) {
            hosts.add(nextHost());
        }
        sim.addSeparateCluster(hosts.get(0), hosts.subList(1, size).toArray(String[]::new));
        hosts.forEach(host -> sim.server(host).setConnectRetry(Duration.ofSeconds(1)));
        sim.addLoad(dice.millis(80, 200))
                .pickOnly(server -> primaries().contains(server.name()) && !server.isNewAtAddress());
    }

    String name() {
        return name;
    }

    private String nextHost() {
        return name + ++hostCount;
    }

    /** The hosts that have been the primary, oldest first. */
    private List<String> primaries() {
        List<String> primaries = new ArrayList<>(List.of(hosts.get(0)));
        for (RecoveryRecord recovery : sim.recoveries()) {
            if (recovery.kind().replacesPrimary()
                    && primaries.contains(recovery.failure().key().host())) {
                recovery.successor().ifPresent(successor -> primaries.add(successor.host()));
            }
        }
        return primaries;
    }

    SimServer primary() {
        List<String> primaries = primaries();
        return sim.server(primaries.get(primaries.size() - 1));
    }

    /** The monitored servers that replicate from the primary. */
    List<SimServer> replicas() {
        Optional<InstanceKey> primary = Optional.of(primary().key());
        return hosts.stream()
                .map(sim::server)
                .filter(server -> server.isUp()
                        && server.isReplicating()
                        && server.source().equals(primary))
                .toList();
    }

    boolean isGuaranteed() {
        return LosslessChecks.recordOf(sim, primary().key()).isGuaranteed();
    }

    boolean hasStrangers() {
        return hosts.stream().map(sim::server).anyMatch(SimServer::isNewAtAddress);
    }

    /** Starts an empty, writable server, and lets Quorate discover it. Blocks. */
    SimServer addMonitoredServer(Consumer<SimServer> setUp) {
        SimServer server = sim.network().addServer(nextHost(), primary().flavor());
        hosts.add(server.name());
        setUp.accept(server);
        sim.commitPersistently(new FleetChange.Discover(new TreeSet<>(Set.of(server.key()))));
        sim.sleep(Duration.ofMillis(100));
        return server;
    }

    /** Connects a replica that no node can reach. The source lists the replica, or shows only its dump thread. */
    void attachUnmonitoredReplica(SimServer source) {
        SimServer replica = sim.network().addServer(nextHost(), source.flavor());
        sim.traceSetup("the unmonitored " + replica + " replicates from " + source);
        sim.nodeNames().forEach(node -> sim.network().cut(node, replica.name()));
        replica.setReportsHost(dice.oneIn(3));
        replica.loadBackupOf(source);
        replica.setReadOnly(true);
        replica.connectAtOnceTo(source);
        sim.recordCoverage(ErasureCoverage.UNMONITORED_REPLICA);
    }

    /** Gives the host's address to a server that has rows of its own. */
    void reuseAddress(String host, ErasureCluster neighbor) {
        reuseAddress(host, neighbor, dice.pick(List.of(Stranger.values())));
    }

    /** The new server has none of the cluster's data. */
    void reuseAddressForOtherData(String host, ErasureCluster neighbor) {
        reuseAddress(host, neighbor, dice.pick(List.of(Stranger.UNRELATED, Stranger.FROM_NEIGHBOR, Stranger.NO_GTIDS)));
    }

    private void reuseAddress(String host, ErasureCluster neighbor, Stranger kind) {
        SimServer oldServer = sim.server(host);
        boolean keepsServerId = oldServer.flavor() == Flavor.MARIADB
                && (kind == Stranger.UNRELATED || kind == Stranger.FROM_NEIGHBOR)
                && dice.oneIn(2);
        SimServer stranger = sim.faults().reuseAddress(host, keepsServerId);
        switch (kind) {
            case UNRELATED -> {
                long rows = dice.oneIn(2) ? 4 : oldServer.rows().size() + 5;
                for (int i = 0; i < rows; i++) {
                    stranger.commitErrantTransaction();
                }
            }
            case FROM_NEIGHBOR -> {
                stranger.loadBackupOf(neighbor.primary());
                stranger.commitErrantTransaction();
            }
            case TWIN -> {
                stranger.loadBackupOf(oldServer);
                stranger.insertUnloggedRow();
            }
            case NO_GTIDS -> stranger.insertUnloggedRow();
        }
        stranger.setReadOnly(!dice.oneIn(4));
        sim.recordCoverage(ErasureCoverage.REUSED_ADDRESS);
    }

    /** Deletes the server's rows, and tags the server as an operator would. Blocks. */
    void makeIncomplete(SimServer server) {
        sim.commitPersistently(new MetadataChange.PutTag(server.key(), ReplicationGap.TAG, "filtered"));
        if (server.isUp()) {
            server.deleteRowsUnlogged();
            sim.recordCoverage(ErasureCoverage.INCOMPLETE_SERVER);
        }
    }
}
