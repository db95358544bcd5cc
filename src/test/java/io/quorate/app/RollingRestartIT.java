package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ClientMain;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxHaProxy;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServiceManager;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.demo.sandbox.TransactionWriter;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts and upgrades three real servers with one command of the client, while clients write through HAProxy. The
 * first primary has no {@code read_only} among its options, so it comes back writable.
 */
class RollingRestartIT {

    private static final String ALIAS = "shop";
    private static final int CLIENTS = 4;

    @TempDir
    Path folder;

    /** The codes of the findings that appeared while the job ran. */
    private final Set<String> findingCodes = new TreeSet<>();

    @BeforeAll
    static void requireHaProxy() {
        assumeTrue(SandboxHaProxy.findProgram().isPresent(), "HAProxy is not installed");
    }

    @Test
    void restartsEachServerOnceWithRestart() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .supervised()
                        .replicas(2)
                        .start();
                ServiceManager manager = ServiceManager.start(servers.servers(), folder, stopped -> {})) {
            servers.primary().execute("GRANT SHUTDOWN ON *.* TO quorate@'%'");

            SandboxServer primary = runUnderLoad(servers, manager, Map.of(), "rolling-restart", ALIAS);

            assertThat(primary).isNotSameAs(servers.primary());
        }
    }

    @Test
    @Tag("long")
    void upgradesFromMySql80To84() throws Exception {
        Sandbox sandbox = TestServers.sandbox(ServerDistribution.MYSQL_8_0, ServerDistribution.MYSQL_8_4);
        try (SandboxTopology servers = sandbox.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(2)
                        .start();
                ServiceManager manager = ServiceManager.start(servers.servers(), folder, stopped -> {
                    if (Files.exists(folder.resolve("installed-8.4-" + stopped.port()))) {
                        sandbox.install(stopped, ServerDistribution.MYSQL_8_4);
                    }
                })) {
            assertThat(versions(servers)).allMatch(version -> version.startsWith("8.0."));

            runUnderLoad(servers, manager, shippedHook(manager), "rolling-upgrade", ALIAS, "--to-version", "8.4");

            assertThat(versions(servers)).allMatch(version -> version.startsWith("8.4."));
        }
    }

    @Test
    @Tag("long")
    void restartsALosslessClusterAndTakesOverBack() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_4)
                        .supervised()
                        .replicas(2)
                        .start();
                ServiceManager manager = ServiceManager.start(servers.servers(), folder, stopped -> {})) {
            servers.primary()
                    .execute("GRANT SHUTDOWN ON *.* TO quorate@'%'", "GRANT INSERT ON mysql.plugin TO quorate@'%'");

            SandboxServer primary = runUnderLoad(
                    servers, manager, Map.of("Durability", "lossless"), "rolling-restart", ALIAS, "--back");

            assertThat(primary).isSameAs(servers.primary());
            assertThat(primary.queryColumn("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_source_no_tx'", "Value"))
                    .contains("0");
        }
    }

    @Test
    @Tag("long")
    void aHealthyLosslessMariaDbClusterRaisesNoFalseAlarm() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MARIADB_11_4)
                        .replicas(2)
                        .start();
                ServiceManager manager = ServiceManager.start(servers.servers(), folder, stopped -> {})) {
            Map<String, Object> settings = new HashMap<>(shippedHook(manager));
            settings.put("Durability", "lossless");
            settings.put("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");

            runUnderLoad(servers, manager, settings, "rolling-restart", ALIAS, "--back");

            assertThat(findingCodes).doesNotContain("errant_transactions", "durability_degraded");
        }
    }

    @Test
    @Tag("long")
    void restartsALosslessPairThatMayContinueWithoutItsReplica() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_4)
                        .supervised()
                        .replicas(1)
                        .start();
                ServiceManager manager = ServiceManager.start(servers.servers(), folder, stopped -> {})) {
            servers.primary()
                    .execute("GRANT SHUTDOWN ON *.* TO quorate@'%'", "GRANT INSERT ON mysql.plugin TO quorate@'%'");
            Map<String, ?> settings = Map.of("Durability", "lossless", "DurabilityOnTooFewReplicas", "continue");

            SandboxServer primary = runUnderLoad(servers, manager, settings, "rolling-restart", ALIAS);

            assertThat(primary.queryColumn("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_source_status'", "Value"))
                    .contains("ON");
        }
    }

    /** The sample hook, with a local shell for SSH, and the sandbox for apt and systemd. */
    private Map<String, ?> shippedHook(ServiceManager manager) throws IOException {
        Path shell = Files.writeString(folder.resolve("local-shell"), "exec sh -c \"$2\"\n");
        return Map.of(
                "RestartProcesses",
                List.of("RESTART_SSH='sh " + shell + "' RESTART_STATE=" + folder.resolve("state")
                        + " RESTART_INSTALL='touch " + folder + "/installed-%VERSION%-%PORT%' RESTART_PROCESS_ID=true"
                        + " RESTART_COMMAND=\"" + manager.command() + " %PORT%\" "
                        + Path.of("conf/hooks/restart-systemd").toAbsolutePath()));
    }

    private static List<String> versions(SandboxTopology servers) {
        return servers.servers().stream()
                .map(server -> server.queryOne("SELECT @@version").orElseThrow())
                .toList();
    }

    /** Checks that each server restarted once, and that no transaction failed or was lost. Returns the primary. */
    private SandboxServer runUnderLoad(
            SandboxTopology servers, ServiceManager manager, Map<String, ?> ownSettings, String... command)
            throws Exception {
        TransactionWriter.prepare(servers.primary());
        servers.awaitCaughtUp(Duration.ofMinutes(1));
        Map<String, Object> settings = new HashMap<>(ownSettings);
        settings.put("DetectClusterAliasQuery", "SELECT '" + ALIAS + "'");
        try (SandboxHaProxy proxy = SandboxHaProxy.start(
                folder.resolve("haproxy"),
                ALIAS,
                servers.servers().stream().map(SandboxServer::key).toList())) {
            settings.put("Proxies", Map.of("haproxy", proxy.definition()));
            try (LocalNode node = LocalNode.withSeeds(List.of(servers.primary().key()), settings)) {
                awaitThat("the cluster is ready")
                        .until(() -> isReady(node, servers, settings.containsKey("Durability")));
                if (settings.containsKey("Durability")) {
                    // A warning that ends between the preview and the start changes the plan ID.
                    awaitThat("a failover would work")
                            .until(() -> !currentFindingCodes(node).contains("failover_not_ready"));
                }
                awaitThat("HAProxy reaches the primary")
                        .until(() -> TransactionWriter.canConnect(proxy.writerAddress()));
                TransactionWriter writer = new TransactionWriter(CLIENTS, proxy::writerAddress);
                try (writer) {
                    awaitThat("the clients write").until(() -> writer.commits() > CLIENTS);
                    runClient(node, manager, command);
                    int commits = writer.commits();
                    awaitThat("the clients still write").until(() -> writer.commits() > commits + CLIENTS);
                }
                System.out.println(writer.commits() + " commits; longest gap "
                        + writer.longestGap().toMillis() + " ms");
                assertThat(writer.errors()).isEmpty();
                assertThat(manager.restarts()).containsExactlyInAnyOrderElementsOf(servers.servers());
                return requireAllRowsEverywhere(servers, writer);
            }
        }
    }

    private static List<String> currentFindingCodes(LocalNode node) {
        return node.operator().read("v2/findings").findValuesAsText("code");
    }

    private static boolean isReady(LocalNode node, SandboxTopology servers, boolean isLossless) {
        return node.readModel()
                .view()
                .clusterOf(servers.primary().key())
                .filter(cluster -> cluster.id().isPresent() && cluster.alias().equals(ALIAS))
                .filter(cluster -> cluster.topology().members().stream()
                                .filter(Member::isReplicating)
                                .count()
                        == servers.replicas().size())
                .flatMap(cluster -> cluster.topology().primary())
                .filter(primary -> !isLossless
                        || Acknowledgers.of(primary)
                                .filter(record -> record.isGuaranteed()
                                        && record.servers().size()
                                                == servers.replicas().size())
                                .isPresent())
                .isPresent();
    }

    private void runClient(LocalNode node, ServiceManager manager, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                ClientMain.class.getName()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--warm-up", "1s", "--restart-timeout", "3m", "--yes"));
        Path output = folder.resolve("client-output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("QUORATE_API", node.operator().uri());
        Process client = builder.start();
        try {
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
            while (!client.waitFor(100, TimeUnit.MILLISECONDS) && System.nanoTime() < deadline) {
                findingCodes.addAll(currentFindingCodes(node));
            }
            System.out.println(Files.readString(output));
            assertThat(client.isAlive()).isFalse();
            assertThat(manager.failure()).isEmpty();
            assertThat(client.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            client.destroyForcibly();
        }
        JsonNode job = node.operator().read("v2/jobs/1");
        assertThat(job.path("state").asText()).isEqualTo("succeeded");
    }

    private static SandboxServer requireAllRowsEverywhere(SandboxTopology servers, TransactionWriter writer) {
        List<SandboxServer> writable = servers.servers().stream()
                .filter(server -> server.queryOne("SELECT @@read_only").equals(Optional.of("0")))
                .toList();
        assertThat(writable).hasSize(1);
        SandboxServer primary = writable.get(0);
        for (SandboxServer server : servers.servers()) {
            if (!server.equals(primary)) {
                SandboxTopology.awaitCaughtUp(server, primary, Duration.ofMinutes(1));
            }
            assertThat(writer.rowsMissingOn(server)).as(server.toString()).isEmpty();
            assertThat(server.queryOne("SELECT COUNT(*) FROM shop.orders")).contains(String.valueOf(writer.commits()));
        }
        return primary;
    }
}
