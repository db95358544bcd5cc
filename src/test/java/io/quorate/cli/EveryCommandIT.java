package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.app.LocalNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServiceManager;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Properties that hold for every command of {@code commands.txt}, on real servers. */
@Tag("long")
class EveryCommandIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(100);

    @TempDir
    private Path folder;

    enum Obstacle {
        NONE,
        MAINTENANCE,
        MISSING_PRIVILEGES,
        DEAD_REPLICA
    }

    /** The commands run in a random order, so each meets the topology that the earlier ones have left. */
    @ParameterizedTest
    @CsvSource({
        "MYSQL_8_4, NONE",
        "MYSQL_8_4, MAINTENANCE",
        "MYSQL_8_4, MISSING_PRIVILEGES",
        "MYSQL_8_4, DEAD_REPLICA",
        "MARIADB_11_4, NONE",
        "MARIADB_11_4, MISSING_PRIVILEGES"
    })
    void aCommandSucceedsIfItsDryRunDoes(ServerDistribution distribution, Obstacle obstacle) {
        try (SandboxTopology servers =
                TestServers.topology(distribution).replicas(2).start()) {
            withObstacle(servers, obstacle, Map.of(), client -> {
                List<List<String>> commandLines = plannedCommands(namesOf(servers));
                Collections.shuffle(commandLines, new Random(obstacle.name().hashCode()));
                assertThat(runEachWhoseDryRunSucceeds(client, commandLines))
                        .isNotEmpty()
                        .allSatisfy(EveryCommandIT::assertSuccess);
            });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL_8_4, NONE",
        "MYSQL_8_4, MAINTENANCE",
        "MYSQL_8_4, MISSING_PRIVILEGES",
        "MYSQL_8_4, DEAD_REPLICA",
        "MARIADB_11_4, NONE",
        "MARIADB_11_4, MISSING_PRIVILEGES"
    })
    void aJobSucceedsIfItsDryRunDoes(ServerDistribution distribution, Obstacle obstacle) throws IOException {
        try (SandboxTopology servers = TestServers.topology(distribution)
                        .supervised()
                        .replicas(2)
                        .start();
                ServiceManager manager = ServiceManager.start(servers.servers(), folder, stopped -> {})) {
            List<String> hooks =
                    distribution.isMariaDb() ? List.of(manager.command() + " $QUORATE_TARGET_PORT") : List.of();
            String cluster = namesOf(servers).get(0);
            List<List<String>> jobs = List.of(
                    List.of("drill", cluster),
                    List.of("rolling-upgrade", cluster, "--to-version", "5.7"),
                    List.of("evacuate", "--host", servers.primary().key().host()),
                    List.of("rolling-restart", cluster, "--back", "--warm-up", "0s", "--restart-timeout", "60s"));
            withObstacle(servers, obstacle, Map.of("RestartProcesses", hooks), client -> {
                // A new cluster has no jobs until it is confirmed.
                await().atMost(TIMEOUT)
                        .until(() -> dryRun(client, jobs.get(0)).output().contains("Plan:"));
                Map<List<String>, InProcessClient.Result> withoutGrants = runEachWhoseDryRunSucceeds(client, jobs);
                assertThat(withoutGrants).allSatisfy(EveryCommandIT::assertSuccess);

                servers.primary()
                        .execute(
                                "GRANT SHUTDOWN ON *.* TO quorate@'%'",
                                "GRANT CREATE, SELECT, INSERT, DELETE ON quorate.* TO quorate@'%'");
                if (obstacle == Obstacle.NONE) {
                    await().atMost(TIMEOUT)
                            .until(() -> dryRun(client, jobs.get(3)).exitCode() == 0);
                }
                Map<List<String>, InProcessClient.Result> withGrants = runEachWhoseDryRunSucceeds(client, jobs);
                assertThat(withGrants).allSatisfy(EveryCommandIT::assertSuccess);
                if (obstacle == Obstacle.NONE) {
                    assertThat(withGrants).containsKeys(jobs.get(0), jobs.get(3));
                }
            });
        }
    }

    private static void assertSuccess(List<String> words, InProcessClient.Result result) {
        // A forced takeover leaves a dead replica behind.
        int expected = result.output().contains("was not repointed") ? 3 : 0;
        assertThat(result.exitCode()).as("%s: %s", words, result.output()).isEqualTo(expected);
    }

    private static List<String> namesOf(SandboxTopology servers) {
        return servers.servers().stream().map(server -> server.key().toString()).toList();
    }

    private static void withObstacle(
            SandboxTopology servers, Obstacle obstacle, Map<String, ?> extraSettings, Consumer<InProcessClient> test) {
        servers.primary().execute("GRANT REFERENCES ON *.* TO quorate@'%'");
        if (obstacle == Obstacle.MISSING_PRIVILEGES) {
            servers.primary()
                    .execute(
                            servers.primary().distribution().isMariaDb()
                                    ? "REVOKE RELOAD, REPLICATION SLAVE ADMIN, BINLOG ADMIN, READ_ONLY ADMIN ON *.* FROM quorate@'%'"
                                    : "REVOKE RELOAD, REPLICATION_SLAVE_ADMIN, SYSTEM_VARIABLES_ADMIN, BINLOG_ADMIN ON *.* FROM quorate@'%'");
        }
        servers.primary().execute("FLUSH BINARY LOGS");
        servers.awaitCaughtUp(TIMEOUT);
        List<String> names = namesOf(servers);
        Map<String, Object> settings = new HashMap<>(extraSettings);
        settings.put("RecoverMasterClusterFilters", List.of());
        settings.put("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");
        try (LocalNode node = LocalNode.withSeeds(
                servers.servers().stream().map(SandboxServer::key).toList(), settings)) {
            InProcessClient client = new InProcessClient(node.operator().uri());
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(client.run("which-cluster-instances " + names.get(0))
                                    .output())
                            .contains(names));
            if (obstacle == Obstacle.MAINTENANCE) {
                names.forEach(name -> client.run("begin-maintenance " + name + " -r patching"));
            } else if (obstacle == Obstacle.DEAD_REPLICA) {
                servers.replicas().get(1).kill();
            }
            test.accept(client);
        }
    }

    private static List<List<String>> plannedCommands(List<String> names) {
        List<List<String>> commandLines = new ArrayList<>();
        for (Command command : CommandTable.read().all()) {
            // The dry run of recover also serves to rehearse the failover of a healthy primary.
            if (command.kind() == Command.Kind.PLANNED) {
                for (int i = 0; i < names.size(); i++) {
                    commandLines.add(words(command, names.get(i), names.get(i), names.get((i + 1) % names.size())));
                }
            }
        }
        commandLines.add(List.of("rebuild", names.get(1), "--erase"));
        return commandLines;
    }

    private static Map<List<String>, InProcessClient.Result> runEachWhoseDryRunSucceeds(
            InProcessClient client, List<List<String>> commandLines) {
        Map<List<String>, InProcessClient.Result> results = new LinkedHashMap<>();
        for (List<String> words : commandLines) {
            InProcessClient.Result preview = dryRun(client, words);
            if (preview.exitCode() == 0 && !preview.output().contains("Quorate cannot reach the source")) {
                List<String> confirmed = new ArrayList<>(words);
                confirmed.add("--yes");
                results.merge(
                        words, client.runToEnd(confirmed), (first, second) -> first.exitCode() == 0 ? second : first);
            }
        }
        return results;
    }

    private static InProcessClient.Result dryRun(InProcessClient client, List<String> words) {
        List<String> dryRun = new ArrayList<>(words);
        dryRun.add("--dry-run");
        InProcessClient.Result preview = client.run(dryRun);
        assertThat(preview.output()).as("%s", words).doesNotContain("Usage:");
        return preview;
    }

    @Test
    void everyPrintedNameIsValidInput() throws IOException {
        List<Map<String, String>> expected = outcomesByNameForm("127.0.0.1", List.of());
        assertThat(expected.get(0)).containsEntry("begin-downtime", "0 true").containsEntry("downtimed", "0 true");

        Map<String, List<String>> aliasesByHost =
                Map.of("localhost", List.of("a b/é%2F?c#d", "a b", "a:1"), "::1", List.of());
        for (String host : aliasesByHost.keySet()) {
            assertThat(outcomesByNameForm(host, aliasesByHost.get(host)))
                    .as(host)
                    .flatMap(Map::entrySet)
                    .filteredOn(outcome -> !expected.get(0).entrySet().contains(outcome))
                    .isEmpty();
        }
    }

    /** Runs the commands with the printed names of the servers, and with each name of their cluster. */
    private List<Map<String, String>> outcomesByNameForm(String host, List<String> aliases) throws IOException {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_4)
                .with("bind-address=127.0.0.1,::1", "report-host=" + host)
                .replicas(1)
                .start()) {
            servers.replicas()
                    .get(0)
                    .execute(
                            "STOP REPLICA",
                            "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '" + host + "'",
                            "START REPLICA");
            try (LocalNode node = LocalNode.withSeeds(
                    List.of(new InstanceKey(host, servers.replicas().get(0).port())),
                    Map.of("MySQLTopologyBindAddress", "", "DiscoverByShowSlaveHosts", true))) {
                InProcessClient client = new InProcessClient(node.operator().uri());
                await().atMost(TIMEOUT).untilAsserted(() -> {
                    assertThat(printed(client, "all-instances").lines()).hasSize(2);
                    assertThat(client.run("status").exitCode()).isZero();
                    assertThat(client.run("export").output()).doesNotContain("Warning");
                });
                Path export = Files.writeString(folder.resolve("export.yaml"), printed(client, "export"));
                assertThat(client.run("apply " + export + " --dry-run").output())
                        .isEqualToIgnoringWhitespace("No changes.");
                String cluster = printed(client, "clusters");
                String primary = printed(client, "which-cluster-primary", cluster);
                String replica = printed(client, "which-replicas", primary);
                List<Map<String, String>> outcomes = new ArrayList<>();
                outcomes.add(outcomes(client, replica, cluster, primary));
                outcomes.add(outcomes(client, replica, replica, primary));
                for (String alias : aliases) {
                    if (client.run(List.of("set-cluster-alias", cluster, "--name", alias))
                                    .exitCode()
                            == 0) {
                        await().atMost(TIMEOUT)
                                .until(() -> printed(client, "which-cluster-alias", cluster)
                                        .equals(alias));
                        outcomes.add(outcomes(client, replica, alias, primary));
                    }
                }
                return outcomes;
            }
        }
    }

    private static String printed(InProcessClient client, String... words) {
        List<String> plain = new ArrayList<>(List.of(words));
        plain.addAll(List.of("--output", "text"));
        return client.run(plain).output().strip();
    }

    /** For each command that takes a name and changes no server: its exit code, and whether it prints the server. */
    private static Map<String, String> outcomes(
            InProcessClient client, String server, String cluster, String destination) {
        Map<String, String> outcomes = new TreeMap<>();
        for (Command command : CommandTable.read().all()) {
            if (command.path().text().matches(".*\\{(instance|server|cluster[a-z-]*)}.*")
                    && !command.name()
                            .matches(
                                    "export|forget.*|set-cluster-alias|master-pos-wait|top|timeline|.*hostname-unresolve")) {
                List<String> words = words(command, server, cluster, destination);
                if (command.supportsDryRun() || command.kind() == Command.Kind.JOB) {
                    words.add("--dry-run");
                }
                InProcessClient.Result result = client.run(words);
                outcomes.put(
                        command.name(),
                        result.exitCode() + " " + result.output().contains(server));
                if (command.name().equals("begin-downtime")) {
                    outcomes.put(
                            "downtimed", "0 " + printed(client, "downtimed").equals(server));
                }
            }
        }
        return outcomes;
    }

    /** The command with its required arguments, and with a cluster if it takes one. */
    private static List<String> words(Command command, String server, String cluster, String destination) {
        List<String> words = new ArrayList<>(List.of(command.name()));
        for (PathTemplate.Variable variable : command.path().variables()) {
            if (variable.isRequired() || variable.name().startsWith("cluster")) {
                if (!variable.isPositional()) {
                    words.add("--" + variable.name());
                }
                words.add(
                        switch (variable.name()) {
                            case "instance", "server" -> server;
                            case "cluster", "cluster-filter", "cluster-list" -> cluster;
                            case "destination" -> destination;
                            case "seconds" -> "0";
                            case "process" -> "999999";
                            case "binlog" -> "binlog.000002";
                            case "duration" -> "10m";
                            case "promotion-rule" -> "neutral";
                            default -> "text";
                        });
            }
        }
        return words;
    }
}
