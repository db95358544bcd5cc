package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.InProcessClient;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.findings.FindingCode;
import io.quorate.sim.RecommendedConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.awaitility.core.ThrowingRunnable;

/**
 * The cluster {@code shop} under the recommended configuration, as an operator sees it. Commands name the servers as the
 * manual does: {@code db1:3306} is the primary as of the last {@link #awaitHealthy}, and the others are its replicas.
 */
final class IncidentFixture implements AutoCloseable {

    enum Durability {
        ASYNCHRONOUS("unmanaged", "continue"),
        LOSSLESS("lossless", "continue"),
        BLOCKING("lossless", "block");

        private final String mode;
        private final String onTooFewReplicas;

        Durability(String mode, String onTooFewReplicas) {
            this.mode = mode;
            this.onTooFewReplicas = onTooFewReplicas;
        }
    }

    final DurabilityFixture fixture;
    final InProcessClient client;
    final Set<FindingCode> resolvedCodes = EnumSet.noneOf(FindingCode.class);
    private final Durability durability;
    private final List<SandboxServer> servers = new ArrayList<>();

    IncidentFixture(ServerDistribution distribution, Durability durability, Map<String, ?> extraSettings) {
        Map<String, Object> settings = RecommendedConfiguration.values();
        settings.put("Durability", durability.mode);
        settings.put("DurabilityOnTooFewReplicas", durability.onTooFewReplicas);
        // An asynchronous cluster has these only on request.
        settings.put("RepairReplication", true);
        settings.put("AutomaticRejoin", "rewind");
        settings.put("InstancePollSeconds", 1);
        settings.put("DetectClusterAliasQuery", "SELECT 'shop'");
        settings.put("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");
        settings.putAll(extraSettings);
        this.durability = durability;
        fixture = new DurabilityFixture(distribution, 2, _ -> settings);
        client = new InProcessClient(fixture.cluster.operator().uri());
        try {
            if (durability != Durability.ASYNCHRONOUS) {
                fixture.allowLoadingPlugins();
            }
            awaitHealthy();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** @param number 1 for the primary, 2 or 3 for a replica */
    SandboxServer db(int number) {
        return servers.get(number - 1);
    }

    /** Waits until the only writable server has both others as replicas, and numbers the servers anew. */
    void awaitHealthy() {
        SandboxServer primary = awaitWritableServer();
        servers.clear();
        servers.add(primary);
        fixture.cluster.servers().servers().stream()
                .filter(server -> !server.equals(primary))
                .forEach(servers::add);
        await(
                "the node sees both replicas",
                () -> assertThat(servers.subList(1, 3))
                        .map(fixture.cluster::member)
                        .allMatch(replica -> replica.isLastCheckValid() && replica.isReplicating()));
        fixture.cluster.awaitHealthy(primary, 2);
        if (durability != Durability.ASYNCHRONOUS) {
            fixture.awaitGuarantee(primary, servers.subList(1, 3), 1);
        }
    }

    private SandboxServer awaitWritableServer() {
        await("one server is writable, and no recovery runs", () -> {
            assertThat(fixture.cluster.recoveries()).noneMatch(recovery -> recovery.isRunning());
            assertThat(fixture.cluster.writableServers()).hasSize(1);
        });
        return fixture.cluster.writableServers().get(0);
    }

    /** Waits until new clients commit on the only writable server, and returns that server. */
    SandboxServer awaitWrites() {
        SandboxServer primary = awaitWritableServer();
        fixture.writers.close();
        fixture.writers.connectTo(primary);
        fixture.awaitMoreRows();
        return primary;
    }

    /** Stops the clients and lets the replicas catch up, so that the primary can rejoin after a failover. */
    void stopWrites() {
        fixture.writers.close();
        servers.subList(1, 3).forEach(replica -> SandboxTopology.awaitCaughtUp(replica, db(1), Duration.ofSeconds(60)));
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(String command) {
        InProcessClient.Result result = tryToRun(command);
        assertThat(result.exitCode())
                .as(() -> command + ": " + result.output() + fixture.describe())
                // A failover exits with 3 if it leaves a broken replica behind.
                .isIn(0, result.output().contains("was not repointed") ? 3 : 0);
        return result.output();
    }

    InProcessClient.Result tryToRun(String command) {
        return client.run(expand(command));
    }

    String expand(String command) {
        String expanded = command;
        for (int number = 1; number <= servers.size(); number++) {
            expanded =
                    expanded.replace("db" + number + ":3306", db(number).key().toString());
        }
        return expanded;
    }

    /** Runs the command that the finding recommends, which must begin as given, and waits until the finding ends. */
    void follow(FindingCode code, String expectedCommand) {
        JsonNode finding = awaitAdvice(code, expectedCommand);
        run(finding.at("/action/command").asText());
        awaitEnd(code, finding);
    }

    JsonNode awaitAdvice(FindingCode code, String expectedCommand) {
        String prefix = "quorate-client " + expand(expectedCommand);
        return awaitFinding(
                code,
                "recommends " + expectedCommand,
                finding -> finding.at("/action/command").asText().startsWith(prefix));
    }

    void awaitEnd(FindingCode code, JsonNode finding) {
        await(
                code + " ends",
                () -> assertThat(findings(code))
                        .noneMatch(other -> other.path("id").equals(finding.path("id"))));
        resolvedCodes.add(code);
    }

    JsonNode awaitFinding(FindingCode code) {
        return awaitFinding(code, "is reported", finding -> true);
    }

    void awaitCritical(FindingCode code) {
        awaitFinding(
                code,
                "is critical",
                finding -> finding.path("severity").asText().equals("critical"));
    }

    private JsonNode awaitFinding(FindingCode code, String description, Predicate<JsonNode> condition) {
        List<JsonNode> found = new CopyOnWriteArrayList<>();
        await(code + " " + description, () -> {
            findings(code).stream().filter(condition).forEach(found::add);
            assertThat(found).isNotEmpty();
        });
        return found.get(0);
    }

    List<JsonNode> findings(FindingCode code) {
        return fixture.findings().findParents("code").stream()
                .filter(finding -> finding.path("code").asText().equals(code.apiName()))
                .toList();
    }

    /** Waits until {@code status}, {@code why} and {@code readiness} all recommend this command first. */
    void awaitFirstAdvice(String command) {
        await("the first advice is " + command, () -> {
            for (String view : List.of("status", "why shop", "readiness shop")) {
                String output = client.run(view).output().replaceAll("\\s+", " ");
                assertThat(output.substring(Math.max(0, output.indexOf("quorate-client "))))
                        .as(view)
                        .startsWith("quorate-client " + expand(command));
            }
        });
    }

    void await(String description, ThrowingRunnable assertion) {
        fixture.awaitAsserted(description, assertion);
    }

    @Override
    public void close() {
        fixture.close();
    }
}
