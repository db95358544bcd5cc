package io.quorate.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServiceManager;
import io.quorate.demo.sandbox.TransactionWriter;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Restarts every server with one job while clients write through HikariCP and Quorate's JDBC driver, and verifies the
 * result with queries.
 */
final class RollingRestartDemo implements AutoCloseable {

    private static final String ALIAS = "shop";
    private static final int CLIENT_COUNT = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Console console;
    private final DemoNodes nodes;
    private final SandboxTopology servers;
    private final ServiceManager serviceManager;
    private InstanceKey primary;

    RollingRestartDemo(Console console, DemoNodes nodes, SandboxTopology servers, Path folder) throws IOException {
        this.console = console;
        this.nodes = nodes;
        this.servers = servers;
        this.primary = servers.primary().key();
        TransactionWriter.prepare(servers.primary());
        this.serviceManager = ServiceManager.start(servers.servers(), folder.resolve("services"), stopped -> {});
    }

    /** What the nodes need besides the settings of the other demos. */
    Map<String, Object> settings() {
        return Map.of(
                "DetectClusterAliasQuery",
                "SELECT '" + ALIAS + "'",
                "RestartProcesses",
                List.of(serviceManager.command() + " \"$QUORATE_TARGET_PORT\""));
    }

    void run() throws InterruptedException {
        TransactionWriter writer;
        try (HikariDataSource pool = openPool()) {
            console.println(CLIENT_COUNT + " clients write through a HikariCP pool, and never retry. Its URL is");
            console.println("  " + pool.getJdbcUrl());
            writer = new TransactionWriter(CLIENT_COUNT, pool);
            try (writer) {
                awaitMoreCommits(writer);
                console.println("Running: quorate-client rolling-restart " + ALIAS + " --warm-up 5s\n");
                follow(startJob(), writer);
                awaitMoreCommits(writer);
            }
        }
        verifyRows(writer, verifyTopology());
    }

    private HikariDataSource openPool() {
        String addresses = nodes.nodes().stream().map(DemoNode::httpAddress).collect(Collectors.joining(","));
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl("jdbc:quorate:mysql://" + addresses + "/" + ALIAS + "/shop");
        config.setUsername("app");
        config.setAutoCommit(false);
        config.setMaximumPoolSize(CLIENT_COUNT);
        return new HikariDataSource(config);
    }

    private static void awaitMoreCommits(TransactionWriter writer) throws InterruptedException {
        int commits = writer.commits();
        DemoNodes.await(
                "the clients could not write",
                () -> Optional.of(writer.commits()).filter(count -> count > commits + CLIENT_COUNT));
    }

    private long startJob() throws InterruptedException {
        Map<String, Object> request = Map.of(
                "kind", "rolling-restart", "clusters", List.of(ALIAS), "parameters", Map.of("warmUpSeconds", "5"));
        // The second acknowledging replica is stored before it connects.
        DemoNodes.await(
                "the cluster did not become ready for the job",
                () -> Optional.of(nodes.awaitLeader().post("api/v2/jobs?dryRun=true", request))
                        .filter(plan -> plan.path("canStart").asBoolean()));
        return nodes.awaitLeader().post("api/v2/jobs", request).path("id").asLong();
    }

    /** Prints each step when it has ended. */
    private void follow(long id, TransactionWriter writer) throws InterruptedException {
        Instant start = Instant.now();
        int printedSteps = 0;
        while (true) {
            int index = printedSteps;
            JsonNode job = DemoNodes.await(
                    "the job made no progress",
                    () -> nodes.awaitLeader()
                            .get("api/v2/jobs/" + id)
                            .filter(current ->
                                    step(current, index).path("state").asText().equals("done")
                                            || !current.path("state").asText().equals("running")));
            JsonNode step = step(job, index);
            if (!step.path("state").asText().equals("done")) {
                if (!job.path("state").asText().equals("succeeded")) {
                    throw new DemoFailed("the job is " + job.path("state").asText() + ": "
                            + job.path("message").asText());
                }
                return;
            }
            if (step.path("type").asText().equals("takeover")) {
                primary = InstanceKey.parse(step.path("server").asText()).orElseThrow();
            }
            console.printTimed(
                    Duration.between(start, Instant.now()).toMillis(),
                    step.path("message").asText() + " (commits: " + writer.commits() + ", errors: "
                            + writer.errors().size() + ")");
            printedSteps++;
        }
    }

    private static JsonNode step(JsonNode job, int index) {
        return job.path("work").path(0).path("steps").path(index);
    }

    /** Returns the primary. */
    private SandboxServer verifyTopology() throws InterruptedException {
        List<SandboxServer> restarts = serviceManager.restarts();
        if (restarts.size() != servers.servers().size() || !new HashSet<>(restarts).containsAll(servers.servers())) {
            throw new DemoFailed("each server should restart once, but these restarted: " + restarts);
        }
        List<SandboxServer> writable = servers.servers().stream()
                .filter(server -> server.queryOne("SELECT @@read_only").equals(Optional.of("0")))
                .toList();
        if (writable.size() != 1 || !writable.get(0).key().equals(primary)) {
            throw new DemoFailed("only " + primary + " should be writable, but these servers are: " + writable);
        }
        JsonNode cluster = DemoNodes.await(
                "the new topology was not discovered",
                () -> nodes.fleet().stream()
                        .flatMap(fleet ->
                                StreamSupport.stream(fleet.path("clusters").spliterator(), false))
                        .filter(found -> DemoTree.hasTopology(
                                found, primary.toString(), servers.replicas().size()))
                        .findFirst());
        console.println("\nThe topology now:\n");
        console.println(DemoTree.of(cluster));
        console.println("Each server restarted once.");
        return writable.get(0);
    }

    /** A row counts as lost or duplicated if it is so on any server. */
    private void verifyRows(TransactionWriter writer, SandboxServer source) {
        Set<Long> lost = new TreeSet<>();
        Set<Long> duplicated = new TreeSet<>();
        for (SandboxServer server : servers.servers()) {
            if (!server.equals(source)) {
                SandboxTopology.awaitCaughtUp(server, source, TIMEOUT);
            }
            lost.addAll(writer.rowsMissingOn(server));
            duplicated.addAll(writer.rowsDuplicatedOn(server));
        }
        List<String> errors = writer.errors();
        console.println("Commits: " + writer.commits() + ", errors: " + errors.size() + ", lost rows: " + lost.size()
                + ", duplicated rows: " + duplicated.size());
        console.println("Longest pause between two commits of a client: "
                + writer.longestGap().toMillis() + " ms, of which the client itself slept "
                + TransactionWriter.PAUSE.toMillis() + " ms.");
        if (!lost.isEmpty() || !duplicated.isEmpty()) {
            throw new DemoFailed("the rows " + lost + " were lost, and the rows " + duplicated + " were duplicated");
        }
        if (!errors.isEmpty()) {
            throw new DemoFailed(errors.size() + " transactions failed; the first with: " + errors.get(0));
        }
    }

    @Override
    public void close() {
        serviceManager.close();
    }
}
