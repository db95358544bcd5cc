package io.quorate.app.cluster;

import static io.quorate.app.cluster.ProductionHosts.NODES;
import static io.quorate.app.cluster.ProductionHosts.PROXY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.ProxiedLoad;
import io.quorate.app.cluster.ProductionSoak.Event;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One event of the {@link ProductionSoak}, judged by an application that writes through the proxy. */
final class ProductionRound {

    /** @param port the proxy's port for writes */
    record Cluster(String alias, List<String> servers, int port) {
        static final Cluster SHOP = new Cluster("shop", ProductionHosts.SERVERS, 3306);
    }

    /** From the moment at which it is provably safe to take writes. */
    private static final Duration RESUME_LIMIT = Duration.ofSeconds(30);

    private static final Duration RETURN_LIMIT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
    private static final int CLIENTS = 8;

    /** The primary is cut off, hangs or loses power, and then restarts. Nothing shows how the waits of its last commits ended. */
    private static final Set<Event> LEAVING_NO_PROOF =
            EnumSet.of(Event.PRIMARY_CRASHES_WITH_UNSENT_COMMITS, Event.PRIMARYS_DISK_FILLS, Event.POWER_CUT);

    private final ProductionHosts hosts;
    private final Cluster cluster;
    private final List<String> servers;
    private final Random random;
    private final String primary;
    private final String replica;
    private String help = "";

    ProductionRound(ProductionHosts hosts, Cluster cluster, Random random) {
        this.cluster = cluster;
        this.servers = cluster.servers();
        this.hosts = hosts;
        this.random = random;
        this.primary = onlyWritableServer();
        this.replica =
                servers.stream().filter(name -> !name.equals(primary)).toList().get(random.nextInt(2));
    }

    /** Returns a line for the report. */
    String run(Event event) throws IOException, SQLException, InterruptedException {
        ProxiedLoad.prepare(hosts.server(primary));
        Duration wait;
        try (ProxiedLoad load =
                ProxiedLoad.connectingPerTransaction(new InstanceKey(hosts.address(PROXY), cluster.port()), CLIENTS)) {
            awaitWrites(load);
            Thread.sleep(500 + random.nextInt(2_000));
            wait = cause(event, load);
            for (String host : everyHost()) {
                hosts.boot(host);
            }
            awaitWholeCluster(event);
            awaitWrites(load);
            load.stop();
            assertThat(load.audit(hosts.server(onlyWritableServer()))).isEqualTo(new ProxiedLoad.Audit(0, 0));
        }
        await("equal tables")
                .atMost(RETURN_LIMIT)
                .until(() -> servers.stream()
                                .map(name -> hosts.server(name)
                                        .queryColumn("CHECKSUM TABLE " + ProxiedLoad.TABLE, "Checksum"))
                                .distinct()
                                .count()
                        == 1);
        return "writes after %5d ms, %s -> %s%s".formatted(wait.toMillis(), primary, onlyWritableServer(), help);
    }

    /** Returns how long the application waited once writes were provably safe. */
    private Duration cause(Event event, ProxiedLoad load) throws IOException, SQLException, InterruptedException {
        switch (event) {
            case PRIMARY_CRASHES -> hosts.crash(primary);
            case PRIMARY_CRASHES_WITH_UNSENT_COMMITS, PRIMARY_HANGS_WITH_UNSENT_COMMITS -> {
                routeToReplicas("add");
                Thread.sleep(100);
                if (event == Event.PRIMARY_HANGS_WITH_UNSENT_COMMITS) {
                    hosts.server(primary).pause();
                } else {
                    hosts.crash(primary);
                }
                Duration wait = awaitWrites(load);
                routeToReplicas("del");
                return wait;
            }
            case PRIMARY_REBOOTS -> {
                hosts.shutDown(primary);
                hosts.boot(primary);
            }
            case REPLICA_CRASHES -> hosts.crash(replica);
            case SITE_IS_LOST -> loseSiteOf(replica);
            case PRIMARYS_SITE_IS_LOST -> loseSiteOf(primary);
            case POWER_CUT -> {
                everyHost().forEach(hosts::crash);
                bootInAnyOrder(everyHost());
            }
            case SHUTDOWN -> {
                for (String host : everyHost()) {
                    hosts.shutDown(host);
                    Thread.sleep(random.nextInt(2_000));
                }
                bootInAnyOrder(everyHost());
            }
            case PRIMARYS_DISK_FILLS -> {
                return fillDiskOf(primary, load);
            }
            case REPLICAS_DISK_FILLS -> {
                return fillDiskOf(replica, load);
            }
            case PRIMARY_AND_REPLICA_CRASH -> {
                hosts.crash(replica);
                hosts.crash(primary);
                Thread.sleep(3_000);
                bootInAnyOrder(shuffled(Stream.of(primary, replica)));
            }
            case PRIMARY_CRASHES_DURING_A_BACKUP -> {
                try (Connection backup = hosts.server(replica).connect();
                        Statement statement = backup.createStatement()) {
                    statement.execute("FLUSH TABLES WITH READ LOCK");
                    Thread.sleep(3_000);
                    hosts.crash(primary);
                    return awaitWrites(load);
                }
            }
            case REPLICA_IS_REBUILT -> {
                requireSuccess(client("stop-replica " + replica + ".example.com:3306"));
                requireSuccess(rebuild(replica, rebuildCommand(replica)));
            }
        }
        return awaitWrites(load);
    }

    private void routeToReplicas(String change) {
        requireSuccess(hosts.runOn(
                primary,
                servers.stream()
                        .filter(name -> !name.equals(primary))
                        .map(name -> "ip route " + change + " blackhole " + hosts.address(name))
                        .collect(Collectors.joining(" && "))));
    }

    /** Frees the space once writes have resumed. */
    private Duration fillDiskOf(String server, ProxiedLoad load) throws InterruptedException {
        hosts.disk(server).fill();
        try {
            // The last block of a log still takes a few commits.
            Thread.sleep(1_000);
            return awaitWrites(load).plusSeconds(1);
        } finally {
            hosts.disk(server).deleteFillerFile();
            killIfHung(server);
        }
    }

    /** A replica repeats its failed write only after a minute, and MariaDB can stay blocked even then. */
    private void killIfHung(String server) {
        boolean answers = CompletableFuture.supplyAsync(
                        () -> hosts.server(server).replication().source())
                .handle((source, failure) -> true)
                .completeOnTimeout(false, 5, TimeUnit.SECONDS)
                .join();
        if (!answers) {
            hosts.crash(server);
            help += "; " + server + " hung, and was restarted";
        }
    }

    private void loseSiteOf(String server) {
        hosts.server(server).pause();
        hosts.crash(NODES.get(servers.indexOf(server)));
    }

    private List<String> everyHost() {
        return shuffled(Stream.of(servers, NODES, List.of(PROXY)).flatMap(List::stream));
    }

    private List<String> shuffled(Stream<String> names) {
        List<String> list = new ArrayList<>(names.toList());
        Collections.shuffle(list, random);
        return list;
    }

    private void bootInAnyOrder(List<String> names) throws IOException, InterruptedException {
        for (String name : names) {
            Thread.sleep(random.nextInt(2_000));
            hosts.boot(name);
        }
    }

    /** Each client may still get one answer from before the event. */
    static Duration awaitWrites(ProxiedLoad load) {
        long start = System.nanoTime();
        int count = load.acknowledgedCount();
        await("clients commit through the proxy")
                .atMost(RESUME_LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> load.acknowledgedCount() > count + 2 * CLIENTS);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** Helps only a server with errant transactions. */
    private void awaitWholeCluster(Event event) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + RETURN_LIMIT.toNanos();
        // Until the next probe, the findings and the readiness may be from before a quick restart.
        Thread.sleep(POLL_INTERVAL.toMillis());
        int pollsWithErrant = 0;
        while (true) {
            Thread.sleep(2_000);
            List<JsonNode> findings = findings();
            Optional<JsonNode> errant = withCode(findings, "errant_transactions");
            pollsWithErrant = errant.isPresent() ? pollsWithErrant + 1 : 0;
            // The policy may be about to rewind the server.
            if (pollsWithErrant > 3) {
                if (withCode(findings, "unacknowledged_transactions").isPresent()) {
                    rebuildAsAdvised(errant.orElseThrow());
                } else {
                    assertThat(event).as("the proof for %s is missing", errant).isIn(LEAVING_NO_PROOF);
                    reviewAndRebuildPrimary();
                }
                pollsWithErrant = 0;
            } else if (findings.stream().allMatch(finding -> isInformation(finding) || asksForReview(finding))
                    && replicatingCount() == servers.size() - 1
                    && areDiscardedGtidsRetired()
                    && client("readiness " + cluster.alias()).status() == 0) {
                help += findings.stream().anyMatch(ProductionRound::asksForReview) ? "; a finding awaits review" : "";
                return;
            }
            assertThat(deadline - System.nanoTime())
                    .as("the cluster is whole again")
                    .isPositive();
        }
    }

    private static Optional<JsonNode> withCode(List<JsonNode> findings, String code) {
        return findings.stream()
                .filter(finding -> finding.path("code").asText().equals(code))
                .findFirst();
    }

    private static boolean isInformation(JsonNode finding) {
        return finding.path("severity").asText().equals("info");
    }

    /** These warnings describe a past event, and remain for a while after the cluster has recovered. */
    private static boolean asksForReview(JsonNode finding) {
        return Set.of("recovery_failed", "transactions_discarded")
                .contains(finding.path("code").asText());
    }

    private boolean areDiscardedGtidsRetired() {
        Commands.Outcome records = client("discarded");
        return records.status() == 0 && records.output().lines().noneMatch(line -> line.contains("\tdiscarded\t"));
    }

    private long replicatingCount() {
        return servers.stream()
                .filter(name -> hosts.server(name).replication().isRunning())
                .count();
    }

    private List<JsonNode> findings() throws IOException {
        Commands.Outcome reply = onWorkstation("curl -fsS --max-time 5 --cacert \"$QUORATE_CA\""
                + " -u \"$QUORATE_AUTH_USER:$QUORATE_AUTH_PASSWORD\" https://node1.example.com:3000/api/v2/findings");
        return reply.status() == 0 ? new ObjectMapper().readTree(reply.output()).findParents("code") : List.of();
    }

    private void rebuildAsAdvised(JsonNode finding) throws IOException, InterruptedException {
        String command = finding.findValue("command").asText();
        String server = servers.stream()
                .filter(name -> command.contains(name + ".example.com"))
                .findFirst()
                .orElseThrow();
        help += "; " + server + " rebuilt as advised";
        requireSuccess(rebuild(server, command));
    }

    /** The audit of the round then shows that the discarded transactions held no acknowledged row. */
    private void reviewAndRebuildPrimary() throws IOException, InterruptedException {
        help += "; " + primary + " rebuilt after a review";
        requireSuccess(rebuild(primary, rebuildCommand(primary)));
        requireSuccess(client("ack-cluster-recoveries " + cluster.alias() + " --reason reviewed"));
    }

    private static String rebuildCommand(String server) {
        return "quorate-client rebuild " + server + ".example.com:3306 --erase";
    }

    private Commands.Outcome rebuild(String server, String command) throws IOException, InterruptedException {
        return new ProductionPage(hosts).rebuild(server, command);
    }

    String status() {
        return client("status").output() + client("why " + cluster.alias()).output();
    }

    private Commands.Outcome client(String arguments) {
        return onWorkstation("quorate-client " + arguments);
    }

    private Commands.Outcome onWorkstation(String command) {
        return hosts.runOn("workstation", "cd /tmp && " + ProductionPage.LOGIN + command);
    }

    private static void requireSuccess(Commands.Outcome outcome) {
        assertThat(outcome.status()).as(outcome.output()).isZero();
    }

    String onlyWritableServer() {
        List<String> writable = servers.stream()
                .filter(name -> {
                    SandboxServer server = hosts.server(name);
                    return server.isRunning() && !server.reportsReadOnly();
                })
                .toList();
        assertThat(writable).as("writable servers").hasSize(1);
        return writable.get(0);
    }
}
