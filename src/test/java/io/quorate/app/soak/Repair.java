package io.quorate.app.soak;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.util.List;
import java.util.Optional;

/**
 * Acts as the operator after an incident: restarts every failed process, and turns every server other than the
 * primary into a replica with complete data.
 */
final class Repair {

    private final SoakEnvironment environment;
    private final RoundSetup setup;
    private final SandboxServer primary;
    private final boolean isRejoinAutomatic;

    /**
     * @param primary the current writable primary
     * @param isRejoinAutomatic whether the nodes automatically rejoin a server that has no errant transactions
     */
    Repair(SoakEnvironment environment, RoundSetup setup, SandboxServer primary, boolean isRejoinAutomatic) {
        this.environment = environment;
        this.setup = setup;
        this.primary = primary;
        this.isRejoinAutomatic = isRejoinAutomatic;
    }

    /** Restores all processes and links, and waits until the nodes have fenced every former primary. */
    void restartOrResume() {
        environment.nodes().quorateCluster().nodes().forEach(Repair::restartOrResume);
        environment.servers().forEach(server -> SoakEnvironment.link(server).restore());
        environment.faultedServers().parallelStream().forEach(Repair::restartOrResume);
        otherServers().forEach(server -> SoakEnvironment.await(server + " is fenced", server::reportsReadOnly));
        environment.nodes().quorateCluster().awaitHealthy();
    }

    /** Returns when the leader sees all other servers as replicas of the primary. */
    void restoreTopology() {
        environment.nodes().command("ack-all-recoveries?comment=repaired");
        setup.removeSecondChannel();
        environment.probeAll();
        otherServers().forEach(this::rejoinOrRebuild);
        environment
                .servers()
                .forEach(server ->
                        environment.nodes().command("end-downtime/" + SoakNodes.hostAndPortPath(server.key())));
        environment.awaitHealthyWithPrimary(primary);
        setup.affectedServer(Circumstance.RESTORED_FROM_OLDER_COPY)
                .ifPresent(server -> environment
                        .nodes()
                        .command("register-candidate/" + SoakNodes.hostAndPortPath(server.key()) + "/neutral"));
        setup.affectedServer(Circumstance.FILTER)
                .ifPresent(server -> environment
                        .nodes()
                        .command("untag/" + SoakNodes.hostAndPortPath(server.key()) + "?tag=incomplete-data"));
    }

    private List<SandboxServer> otherServers() {
        return environment.servers().stream()
                .filter(server -> !server.equals(primary))
                .toList();
    }

    private static void restartOrResume(ClusterNode node) {
        if (node.isRunning()) {
            node.resume();
        } else {
            node.start();
        }
    }

    private static void restartOrResume(SandboxServer server) {
        if (server.isRunning()) {
            server.resume();
        } else {
            server.start();
        }
    }

    private void rejoinOrRebuild(SandboxServer server) {
        String serverAndPrimaryPath =
                SoakNodes.hostAndPortPath(server.key()) + "/" + SoakNodes.hostAndPortPath(primary.key());
        GtidHistories gtidHistories = environment.gtidHistories();
        if (setup.isFiltered(server)) {
            setup.setFilter(server, "");
            rebuild(server);
        } else if (!setup.isPromotable(server)) {
            setup.setSemiSyncReplicaEnabled(server, true);
            rebuild(server);
        } else if (environment.hasLostTransactions(server)) {
            SoakEnvironment.require(
                    !hasPrimaryAsSource(server)
                            && runAndGetRefusal("rejoin/" + serverAndPrimaryPath)
                                    .isPresent(),
                    server + " was rejoined although it cannot receive the transactions that it lost");
            rebuild(server);
        } else if (!gtidHistories
                .missingOn(primary, gtidHistories.executedOn(server))
                .isEmpty()) {
            SoakEnvironment.require(
                    hasPrimaryAsSource(server)
                            || runAndGetRefusal("rejoin/" + serverAndPrimaryPath)
                                    .isPresent(),
                    server + " was rejoined below " + primary + " with errant transactions");
            rebuild(server);
        } else if (hasPrimaryAsSource(server)) {
            // A replica that hung while it was moved may have its new source and stopped threads.
            if (!server.replication().isRunning()) {
                startReplication(server);
            }
        } else if (primary.distribution().isMariaDb() && setup.isAffectedBy(primary, Circumstance.RESET_BINARY_LOGS)) {
            // A documented limitation: after its binary logs were reset, the primary may be unable to prove that it has
            // all of this server's transactions.
            if (runAndGetRefusal("rejoin/" + serverAndPrimaryPath).isPresent()) {
                rebuild(server);
            }
        } else if (isRejoinAutomatic) {
            SoakEnvironment.await(server + " rejoins automatically below " + primary, () -> hasPrimaryAsSource(server));
        } else {
            int leaderNumber = environment.nodes().quorateCluster().leader().number();
            Optional<String> rejoinRefusal = runAndGetRefusal("rejoin/" + serverAndPrimaryPath);
            if (rejoinRefusal.isPresent()
                    && environment.nodes().quorateCluster().leader().number() != leaderNumber) {
                // A leader election interrupted the operation, so retry from the server's current state.
                rejoinOrRebuild(server);
                return;
            }
            // A replica that was down during the failover still replicates from the former primary.
            rejoinRefusal
                    .flatMap(rejoinReason -> runAndGetRefusal("relocate/" + serverAndPrimaryPath)
                            .map(relocateReason -> rejoinReason + "; " + relocateReason))
                    .ifPresent(refusals -> SoakEnvironment.require(hasPrimaryAsSource(server), refusals));
        }
    }

    private boolean hasPrimaryAsSource(SandboxServer server) {
        return server.replication().source().equals(Optional.of(primary.key()));
    }

    /**
     * MySQL 5.7 cannot recover its relay log if it was killed between a change of source and the new source's first
     * event. The channel then fails with error 1872 until it is reset.
     */
    private void startReplication(SandboxServer replica) {
        Optional<String> startRefusal = runAndGetRefusal("start-replica/" + SoakNodes.hostAndPortPath(replica.key()));
        if (startRefusal.isPresent()) {
            SoakEnvironment.require(
                    replica.distribution() == ServerDistribution.MYSQL_5_7
                            && startRefusal.get().contains("error 1872"),
                    startRefusal.get());
            rebuild(replica);
        }
    }

    private void rebuild(SandboxServer server) {
        LogicalBackup.of(primary, environment.gtidHistories()).rebuildAsReplica(server, primary, setup.channelSpec());
    }

    /** Runs the command. Returns the reason if the leader refused it, and empty if it succeeded. */
    private Optional<String> runAndGetRefusal(String command) {
        return environment.nodes().runAndGetRefusal(command);
    }
}
