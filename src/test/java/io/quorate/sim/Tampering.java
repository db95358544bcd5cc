package io.quorate.sim;

import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.model.IncompleteData;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The changes that others than Quorate make to a cluster's servers. The checks of roles then leave out the
 * changed server; see {@link CheckedCluster#markTampered}.
 */
final class Tampering {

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
    private final ScenarioCluster cluster;
    private final ScenarioCluster neighbor;

    Tampering(Stage stage) {
        this.sim = stage.sim();
        this.dice = stage.dice();
        this.cluster = stage.cluster();
        this.neighbor = stage.neighbor();
    }

    /** Makes a change that Quorate does not expect. */
    void change(SimServer server, String description, Runnable change) {
        cluster.checked().markTampered(server);
        sim.traceSetup(server + " " + description);
        change.run();
    }

    boolean hasStrangers() {
        return cluster.checked().servers().stream().anyMatch(SimServer::isNewAtAddress);
    }

    /** Starts an empty, writable server, and lets Quorate discover it. Blocks. */
    SimServer addMonitoredServer(Consumer<SimServer> setUp) {
        SimServer server = sim.addSpareServer(cluster.nextHost());
        server.setSemiSyncPriority(cluster.plan().mayAdjustSemiSync() ? 1 : 0);
        setUp.accept(server);
        sim.commitPersistently(new FleetChange.Discover(new TreeSet<>(Set.of(server.key()))));
        sim.sleep(Duration.ofMillis(100));
        return server;
    }

    /** Connects a replica that no node can reach. The source lists the replica, or shows only its dump thread. */
    void attachUnmonitoredReplica(SimServer source) {
        SimServer replica = sim.addSpareServer(cluster.nextHost());
        cluster.checked().markTampered(replica);
        sim.traceSetup("the unmonitored " + replica + " replicates from " + source);
        sim.nodeNames().forEach(node -> sim.network().cut(node, replica.name()));
        replica.setReportsHost(dice.oneIn(3));
        replica.loadBackupOf(source);
        replica.setReadOnly(true);
        replica.connectAtOnceTo(source);
        sim.recordCoverage(ErasureCoverage.UNMONITORED_REPLICA);
    }

    /** Gives the host's address to a server that has rows of its own. */
    void reuseAddress(String host) {
        reuseAddress(host, dice.pick(List.of(Stranger.values())));
    }

    /** The new server has none of the cluster's data. */
    void reuseAddressForOtherData(String host) {
        reuseAddress(host, dice.pick(List.of(Stranger.UNRELATED, Stranger.FROM_NEIGHBOR, Stranger.NO_GTIDS)));
    }

    private void reuseAddress(String host, Stranger kind) {
        SimServer oldServer = sim.server(host);
        cluster.checked().markTampered(oldServer);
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
                if (neighbor != cluster) {
                    stranger.loadBackupOf(neighbor.primary());
                }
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
        sim.commitPersistently(new MetadataChange.PutTag(server.key(), IncompleteData.TAG, "filtered"));
        if (server.isUp()) {
            sim.faults().affectedWrites().deleteRows(server);
            sim.recordCoverage(ErasureCoverage.INCOMPLETE_SERVER);
        }
    }
}
