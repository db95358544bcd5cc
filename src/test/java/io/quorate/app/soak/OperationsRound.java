package io.quorate.app.soak;

import static io.quorate.app.soak.OperatedCluster.ALIAS;
import static io.quorate.app.soak.SoakEnvironment.await;
import static io.quorate.app.soak.SoakEnvironment.require;
import static io.quorate.app.soak.SoakEnvironment.sleep;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.ProxiedLoad;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.soak.Application.Acknowledgement;
import io.quorate.app.soak.OperatedCluster.Reply;
import io.quorate.app.soak.OperationsSoak.Event;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** One event of the {@link OperationsSoak}, judged by what the applications see, and the return to a healthy cluster. */
final class OperationsRound {

    /** Longer than Quorate needs to replace an acknowledging replica that has stopped answering. */
    private static final Duration FROZEN_PERIOD = Duration.ofSeconds(30);

    private final OperatedCluster cluster;
    private final SoakEnvironment environment;
    private final Random random;
    private final SandboxServer oldPrimary;
    private final SandboxServer replica;

    OperationsRound(OperatedCluster cluster, Random random) {
        this.cluster = cluster;
        this.environment = cluster.environment();
        this.random = random;
        this.oldPrimary = environment.primary();
        this.replica =
                environment.replicas().get(random.nextInt(environment.replicas().size()));
    }

    /** Returns the longest time in which no server acknowledged a row. */
    Duration run(Event event) throws IOException, SQLException {
        awaitStatusOk();
        ProxiedLoad.prepare(oldPrimary);
        long start = System.nanoTime();
        SandboxServer primary;
        try (ProxiedLoad load = ProxiedLoad.connectingPerTransaction(cluster.writerAddress(), 2)) {
            awaitWrites(load);
            cause(event, load);
            awaitWrites(load);
            load.stop();

            primary = currentPrimary();
            require(!event.isPlanned() || load.errors().isEmpty(), "planned work caused errors: " + load.errors());
            ProxiedLoad.Audit audit = load.audit(primary);
            require(audit.equals(new ProxiedLoad.Audit(0, 0)), "rows written through the proxy: " + audit);
        }
        Duration outage = environment.application().longestGap(start);
        restore(primary);
        List<Acknowledgement> rows = environment.application().acknowledgedSince(start);
        DataChecks.requireNone(Application.rowsMissingOn(rows, primary), "acknowledged rows are lost");
        DataChecks.requireEqualTables(environment, primary, environment.replicas());
        awaitStatusOk();
        return outage;
    }

    private void cause(Event event, ProxiedLoad load) throws IOException {
        switch (event) {
            case TAKEOVER -> cluster.run(takeover());
            case DRILL -> cluster.run("drill", ALIAS, "--yes");
            case ROLLING_RESTART -> cluster.run(rollingRestart());
            case REPLICAS_PATCHED_IN_DOWNTIME -> {
                cluster.run("begin-cluster-downtime", ALIAS, "--reason", "patch", "--duration", "1h");
                restartReplicas(load);
                cluster.run("end-cluster-downtime", ALIAS);
            }
            case REPLICAS_PATCHED_WITH_RECOVERIES_DISABLED -> {
                cluster.run("disable-global-recoveries");
                restartReplicas(load);
                cluster.run("enable-global-recoveries");
            }
            case REPLICA_PATCHED_IN_MAINTENANCE -> {
                cluster.run("begin-maintenance", replica.key().toString(), "--reason", "patch", "--duration", "1h");
                replica.restart();
                awaitWrites(load);
                cluster.run("end-maintenance", replica.key().toString());
            }
            case PRIMARY_STALLS -> {
                oldPrimary.pause();
                sleep(Duration.ofSeconds(3));
                oldPrimary.resume();
            }
            case PRIMARY_KILLED -> environment.kill(oldPrimary);
            case PRIMARY_HANGS -> environment.hang(oldPrimary);
            case PRIMARY_AND_LEADER_KILLED -> {
                environment.nodes().quorateCluster().leader().kill();
                environment.kill(oldPrimary);
            }
            case PRIMARY_KILLED_WHILE_A_REPLICA_IS_FROZEN -> {
                environment.hang(replica);
                sleep(FROZEN_PERIOD);
                environment.kill(oldPrimary);
                requireWaitingCommits(load);
                replica.resume();
            }
            case PRIMARY_KILLED_DURING_A_TAKEOVER -> {
                CompletableFuture<Reply> takeover = cluster.start(takeover());
                await(
                        "the takeover begins",
                        () -> takeover.isDone() || !environment.nodes().areRecoveriesFinished());
                sleep(Duration.ofMillis(random.nextInt(100)));
                environment.kill(oldPrimary);
                takeover.join();
            }
            case PRIMARY_KILLED_DURING_A_TAKEOVER_HOOK -> {
                Files.createFile(cluster.slowHookFile());
                CompletableFuture<Reply> takeover = cluster.start(takeover());
                await("the hook runs", () -> !Files.exists(cluster.slowHookFile()));
                environment.kill(oldPrimary);
                takeover.join();
            }
            case PRIMARY_KILLED_DURING_A_ROLLING_RESTART -> {
                int restarts = cluster.restartCount();
                CompletableFuture<Reply> job = cluster.start(rollingRestart());
                await("the job restarts a replica", () -> cluster.restartCount() > restarts);
                sleep(Duration.ofMillis(random.nextInt(2_000)));
                oldPrimary.kill();
                SoakEnvironment.link(oldPrimary).cut();
                job.join();
                await("the restart of the replica ends", () -> !cluster.isRestarting());
                // Recording the fault reads the other servers, so it must wait for that restart.
                environment.kill(oldPrimary);
            }
        }
    }

    private String[] takeover() {
        return new String[] {
            "graceful-master-takeover-auto",
            "-alias",
            ALIAS,
            "-d",
            replica.key().toString()
        };
    }

    private static String[] rollingRestart() {
        return new String[] {"rolling-restart", ALIAS, "--warm-up", "1s", "--yes"};
    }

    private void restartReplicas(ProxiedLoad load) {
        for (SandboxServer server : environment.replicas()) {
            server.restart();
            await(server + " replicates", server.replication()::isRunning);
            awaitWrites(load);
        }
    }

    /** The successor is the only server left, so an acknowledged row would depend on one disk. */
    private void requireWaitingCommits(ProxiedLoad load) {
        await(
                "the other replica is promoted",
                () -> environment.reachableServers().stream().anyMatch(server -> !server.reportsReadOnly()));
        int count = load.acknowledgedCount();
        sleep(Duration.ofSeconds(2));
        require(load.acknowledgedCount() == count, "a server without a replica has acknowledged rows");
    }

    private static void awaitWrites(ProxiedLoad load) {
        int count = load.acknowledgedCount();
        await("clients commit through the proxy", () -> load.acknowledgedCount() > count + 10);
    }

    private SandboxServer currentPrimary() {
        await("the recoveries end", environment.nodes()::areRecoveriesFinished);
        List<SandboxServer> writable = environment.reachableServers().stream()
                .filter(server -> server.isRunning() && !server.reportsReadOnly())
                .toList();
        require(writable.size() == 1, "writable servers: " + writable);
        return writable.get(0);
    }

    /** Does what only an operator can do. Quorate must do the rest. */
    private void restore(SandboxServer primary) {
        environment.nodes().quorateCluster().nodes().stream()
                .filter(node -> !node.isRunning())
                .forEach(ClusterNode::start);
        for (SandboxServer server : environment.faultedServers()) {
            SoakEnvironment.link(server).restore();
            if (server.isRunning()) {
                server.resume();
            } else {
                server.start();
            }
        }
        for (JsonNode job : environment.nodes().stoppedJobs()) {
            cluster.run("cancel-job", job.path("id").asText());
        }
        if (!primary.equals(oldPrimary)) {
            await(oldPrimary + " is read-only", oldPrimary::reportsReadOnly);
            // A commit that was waiting for its acknowledgement exists only on the old primary.
            GtidHistories histories = environment.gtidHistories();
            await(
                    oldPrimary + " rejoins or has diverged",
                    () -> oldPrimary.replication().source().equals(Optional.of(primary.key()))
                            || !histories
                                    .missingOn(primary, histories.executedOn(oldPrimary))
                                    .isEmpty());
            if (oldPrimary.replication().source().isEmpty()) {
                LogicalBackup.of(primary, histories).rebuildAsReplica(oldPrimary, primary, ChannelSpec.standard());
            }
        }
        environment.awaitHealthyWithPrimary(primary);
        environment.nodes().command("ack-all-recoveries?comment=soak");
    }

    private void awaitStatusOk() {
        long deadline = System.nanoTime() + SoakEnvironment.TIMEOUT.toNanos();
        Reply status = cluster.start("status").join();
        while (status.exitCode() != 0 && System.nanoTime() - deadline < 0) {
            sleep(Duration.ofSeconds(2));
            status = cluster.start("status").join();
        }
        require(status.exitCode() == 0, "status: " + status);
    }
}
