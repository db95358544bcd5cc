package io.quorate.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * Kills the primary, the Raft leader or both, prints each step of the recovery, and verifies the result with queries.
 * Then restarts the old primary, and verifies that it rejoins.
 */
final class DemoFailover {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Console console;
    private final DemoNodes nodes;
    private final SandboxTopology servers;
    private final InstantSource clock = InstantSource.system();

    DemoFailover(Console console, DemoNodes nodes, SandboxTopology servers) {
        this.console = console;
        this.nodes = nodes;
        this.servers = servers;
    }

    void run(Demo.KillTargets targets) throws InterruptedException {
        SandboxServer primary = servers.primary();
        primary.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
                "INSERT INTO shop.orders VALUES (1)");
        servers.awaitCaughtUp(TIMEOUT);
        DemoNode leader = nodes.awaitLeader();
        Instant killedAt = clock.instant();
        DemoTimeline timeline = new DemoTimeline(console, killedAt);
        if (targets.primary()) {
            console.println("Killing the primary " + primary.key() + " with SIGKILL (process " + primary.pid() + ")");
            primary.kill();
        }
        if (targets.leader()) {
            console.println(
                    "Killing the Raft leader, " + leader.name() + ", with SIGKILL (process " + leader.pid() + ")");
            leader.kill();
            DemoNode newLeader = nodes.awaitLeader();
            console.printTimed(
                    timeline.elapsedMillis(clock.instant()),
                    newLeader.name() + " (" + newLeader.id() + ") is the new Raft leader");
        }
        if (targets.primary()) {
            verify(awaitRecovery(timeline), timeline);
        }
    }

    /** Waits until all recoveries have ended, and returns the successful one. */
    private JsonNode awaitRecovery(DemoTimeline timeline) throws InterruptedException {
        return DemoNodes.await("no recovery succeeded", () -> {
            Optional<JsonNode> fleet = nodes.fleet();
            fleet.ifPresent(timeline::print);
            List<JsonNode> recoveries = fleet.stream()
                    .flatMap(fleetJson ->
                            StreamSupport.stream(fleetJson.path("recoveries").spliterator(), false))
                    .toList();
            boolean haveAllEnded = recoveries.stream()
                    .noneMatch(recovery -> recovery.path("endedAt").isNull());
            List<JsonNode> successfulRecoveries = recoveries.stream()
                    .filter(recovery -> recovery.path("isSuccessful").asBoolean())
                    .toList();
            if (successfulRecoveries.size() > 1) {
                throw new DemoFailed("the primary was replaced " + successfulRecoveries.size() + " times");
            }
            return haveAllEnded ? successfulRecoveries.stream().findFirst() : Optional.empty();
        });
    }

    private void verify(JsonNode recovery, DemoTimeline timeline) throws InterruptedException {
        String successor = recovery.path("successor").asText();
        SandboxServer promoted = servers.servers().stream()
                .filter(server -> server.key().toString().equals(successor))
                .findFirst()
                .orElseThrow(() -> new DemoFailed(successor + " was promoted, but is not a demo server"));
        promoted.execute("INSERT INTO shop.orders VALUES (2)");
        console.printTimed(
                timeline.elapsedMillis(clock.instant()), "INSERT on the new primary " + successor + " succeeded");
        for (SandboxServer replica : servers.replicas()) {
            if (!replica.equals(promoted)) {
                SandboxTopology.awaitCaughtUp(replica, promoted, TIMEOUT);
                Optional<String> rows = replica.queryOne("SELECT COUNT(*) FROM shop.orders");
                if (!rows.equals(Optional.of("2"))) {
                    throw new DemoFailed(replica.key() + " is not replicating: its row count is "
                            + rows.orElse("unknown") + ", not 2");
                }
                console.printTimed(
                        timeline.elapsedMillis(clock.instant()), "the replica " + replica.key() + " has both rows");
            }
        }
        long writableCount = servers.servers().stream()
                .filter(server -> !server.key().equals(servers.primary().key()))
                .filter(server -> server.queryOne("SELECT @@read_only").equals(Optional.of("0")))
                .count();
        if (writableCount != 1) {
            throw new DemoFailed(writableCount + " servers are writable; expected one");
        }
        console.println("Exactly one recovery ran, on " + recovery.path("node").asText() + "; one server is writable.");
        console.println(
                "Cost of the failover: " + recovery.path("cost").path("summary").asText() + ".");
        verifyRejoin(promoted, timeline);
        printCorrectedCost(recovery);
        int replicaCount = servers.replicas().size();
        JsonNode recoveredCluster = DemoNodes.await(
                "the recovered topology was not discovered",
                () -> nodes.fleet().stream()
                        .flatMap(fleetJson ->
                                StreamSupport.stream(fleetJson.path("clusters").spliterator(), false))
                        .filter(cluster -> DemoTree.hasTopology(cluster, successor, replicaCount))
                        .findFirst());
        console.println("\nThe topology now:\n");
        console.println(DemoTree.of(recoveredCluster));
    }

    /** The old primary's return is new evidence. */
    private void printCorrectedCost(JsonNode recovery) throws InterruptedException {
        nodes.fleet().stream()
                .flatMap(fleetJson ->
                        StreamSupport.stream(fleetJson.path("recoveries").spliterator(), false))
                .filter(latest -> latest.path("uid").equals(recovery.path("uid"))
                        && !latest.path("cost").equals(recovery.path("cost")))
                .forEach(latest -> console.println("Cost after the old primary's return: "
                        + latest.path("cost").path("summary").asText() + "."));
    }

    private void verifyRejoin(SandboxServer promoted, DemoTimeline timeline) throws InterruptedException {
        SandboxServer oldPrimary = servers.primary();
        console.println("\nRestarting the old primary " + oldPrimary.key() + " …");
        oldPrimary.start();
        DemoNodes.await(
                "the old primary did not rejoin",
                () -> oldPrimary.queryOne("SELECT COUNT(*) FROM shop.orders").filter("2"::equals));
        console.printTimed(
                timeline.elapsedMillis(clock.instant()),
                "Quorate has made " + oldPrimary.key() + " a replica, and it has both rows");
        console.println("Each commit on the new primary waits for " + DemoServers.awaitLossless(nodes, promoted) + ".");
    }
}
