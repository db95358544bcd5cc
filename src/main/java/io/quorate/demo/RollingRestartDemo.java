package io.quorate.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.InstanceKey;
import io.quorate.sandbox.SandboxHaProxy;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServiceManager;
import io.quorate.sandbox.TransactionWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;

/**
 * Restarts every server with one job while a client writes, and verifies the result with queries. The client writes
 * through HAProxy if that is installed. Otherwise it follows the primary itself, and the demo reports its errors.
 */
final class RollingRestartDemo implements AutoCloseable {

    private static final String ALIAS = "shop";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Console console;
    private final DemoNodes nodes;
    private final SandboxTopology servers;
    private final Optional<SandboxHaProxy> proxy;
    private final ServiceManager serviceManager;
    private volatile InstanceKey primary;

    RollingRestartDemo(Console console, DemoNodes nodes, SandboxTopology servers, Path folder, boolean usesProxy)
            throws IOException {
        this.console = console;
        this.nodes = nodes;
        this.servers = servers;
        this.primary = servers.primary().key();
        TransactionWriter.prepare(servers.primary());
        this.proxy = SandboxHaProxy.findProgram()
                .filter(program -> usesProxy)
                .map(program -> SandboxHaProxy.start(
                        folder.resolve("haproxy"),
                        ALIAS,
                        servers.servers().stream().map(SandboxServer::key).toList()));
        this.serviceManager = ServiceManager.start(servers.servers(), folder.resolve("services"), stopped -> {});
    }

    /** What the nodes need besides the settings of the other demos. */
    Map<String, Object> settings() {
        Map<String, Object> settings = new HashMap<>();
        settings.put("DetectClusterAliasQuery", "SELECT '" + ALIAS + "'");
        settings.put("RestartProcesses", List.of(serviceManager.command() + " \"$QUORATE_TARGET_PORT\""));
        proxy.ifPresent(haProxy -> settings.put("Proxies", Map.of("haproxy", haProxy.definition())));
        return settings;
    }

    void run() throws InterruptedException {
        if (proxy.isPresent()) {
            DemoNodes.await(
                    "HAProxy did not reach the primary",
                    () -> Optional.of(proxy.get().writerAddress()).filter(TransactionWriter::canConnect));
            console.println("A client writes through HAProxy at " + proxy.get().writerAddress()
                    + ". It connects for each transaction, and never retries.");
        } else {
            console.println(
                    (SandboxHaProxy.findProgram().isEmpty() ? "HAProxy is not installed" : "There is no proxy")
                            + ", so nothing holds connections during the takeover. A client writes"
                            + " directly to the primary, changes its address once the takeover has ended, and will probably see errors.");
        }
        TransactionWriter writer = new TransactionWriter(
                1, () -> proxy.map(SandboxHaProxy::writerAddress).orElse(primary));
        try (writer) {
            console.println("Running: quorate-client rolling-restart " + ALIAS + " --warm-up 5s\n");
            follow(startJob(), writer);
            int commits = writer.commits();
            DemoNodes.await(
                    "the client cannot write",
                    () -> Optional.of(writer.commits()).filter(count -> count > commits));
        }
        verify(writer);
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

    private void verify(TransactionWriter writer) throws InterruptedException {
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
        for (SandboxServer server : servers.servers()) {
            if (server != writable.get(0)) {
                SandboxTopology.awaitCaughtUp(server, writable.get(0), TIMEOUT);
            }
            Set<Long> missing = writer.rowsMissingOn(server);
            if (!missing.isEmpty()) {
                throw new DemoFailed(server.key() + " lacks the committed rows " + missing);
            }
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
        console.println("Each server restarted once, and has all " + writer.commits() + " committed rows.");
        reportErrors(writer);
    }

    private void reportErrors(TransactionWriter writer) {
        List<String> errors = writer.errors();
        String gap = "The longest time between two commits was "
                + writer.longestGap().toMillis() + " ms.";
        if (errors.isEmpty()) {
            console.println("The client saw no error. " + gap);
        } else if (proxy.isPresent()) {
            throw new DemoFailed(errors.size() + " transactions failed; the first with: " + errors.get(0));
        } else {
            console.println("Failed transactions: " + errors.size() + "; the first with: " + errors.get(0));
            console.println(gap);
        }
        if (SandboxHaProxy.findProgram().isEmpty()) {
            console.println(
                    "To see a takeover that holds connections, install HAProxy (apt-get install haproxy) and run the demo again.");
        }
    }

    @Override
    public void close() {
        serviceManager.close();
        proxy.ifPresent(SandboxHaProxy::close);
    }
}
