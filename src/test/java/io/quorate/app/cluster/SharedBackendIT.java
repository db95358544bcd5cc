package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.LongTestSlices;
import io.quorate.demo.sandbox.ClientAddress;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Node processes on one MySQL backend, configured like orchestrator's shared-backend setup. */
class SharedBackendIT {

    @TempDir
    private Path folder;

    @Test
    void everyNodeServesRequestsAndANewLeaderResumesAnInterruptedRecovery() throws IOException {
        Path hookStartedFile = folder.resolve("hook-started");
        Path releaseHookFile = folder.resolve("release-hook");
        String blockingHook = "touch " + hookStartedFile + "; for i in $(seq 300); do [ -e " + releaseHookFile
                + " ] && exit 0; sleep 0.1; done";
        NodeOptions options = NodeOptions.fromClasspath()
                .with("MySQLHostnameResolveMethod", "\"none\"")
                .with("MySQLTopologyBindAddress", NodeConfigFile.jsonString(ClientAddress.forNodes()))
                .with("PreFailoverProcesses", NodeConfigFile.jsonArray(List.of(blockingHook)));
        try (SandboxServer backend = SharedBackendNodes.startDurableBackend();
                SandboxTopology topology = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(1)
                        .start();
                QuorateCluster cluster = SharedBackendNodes.configure(backend, new LoopbackNetwork(2), options)) {
            SharedBackendNodes.start(cluster);
            SandboxServer replica = topology.replicas().get(0);
            try (LeaderCheckPoller leaderPoller = new LeaderCheckPoller(cluster)) {
                assertLeadershipCanBeMoved(cluster);
                List<String> discoverCommand = new ArrayList<>(options.launchCommand());
                discoverCommand.addAll(List.of(
                        "-config",
                        cluster.anyFollower().configFile().path().toString(),
                        "-c",
                        "discover",
                        "-i",
                        topology.primary().key().toString()));
                Commands.run(discoverCommand.toArray(String[]::new));
                cluster.await(
                        "both nodes see both servers",
                        () -> cluster.nodes().stream()
                                .allMatch(node -> read(node, "v2/fleet").findValues("isReplicating").stream()
                                        .anyMatch(JsonNode::asBoolean)));
                topology.primary().kill();
                cluster.await("the recovery begins", () -> Files.exists(hookStartedFile));
                ClusterNode oldLeader = cluster.leader();
                oldLeader.kill();
                Files.createFile(releaseHookFile);
                ClusterNode newLeader = cluster.leader();
                cluster.await(
                        "the recovery succeeds",
                        () -> read(newLeader, "audit-recovery").findValues("IsSuccessful").stream()
                                .anyMatch(JsonNode::asBoolean));
                assertThat(replica.queryOne("SELECT @@read_only")).contains("0");
                // As with Raft, the interrupted recovery is recorded as failed, and a new recovery finishes the work.
                assertThat(read(newLeader, "audit-recovery").findValuesAsText("IsSuccessful"))
                        .containsExactly("true", "false");
                leaderPoller.assertNeverTwoLeaders();
            }
        }
    }

    private static void assertLeadershipCanBeMoved(QuorateCluster cluster) {
        ClusterNode follower = cluster.anyFollower();
        assertThat(read(follower, "grab-election").path("Code").asText()).isEqualTo("OK");
        assertThat(cluster.leader()).isSameAs(follower);
        assertThat(read(follower, "reelect").path("Code").asText()).isEqualTo("OK");
        assertThat(cluster.leader()).isNotSameAs(follower);
        JsonNode health = read(follower, "health").path("Details");
        assertThat(health.path("IsActiveNode").asBoolean(true)).isFalse();
        assertThat(health.path("AvailableNodes")).hasSize(2);
        assertThat(health.at("/ActiveNode/Token"))
                .isEqualTo(read(cluster.leader(), "health").at("/Details/Token"));
        assertThat(read(follower, "raft-state").path("Code").asText()).isEqualTo("ERROR");
    }

    @Test
    @Tag("long")
    void staysLinearizableWhileLeadersArePausedKilledAndStopped() throws IOException {
        try (SandboxServer backend = SharedBackendNodes.startDurableBackend();
                QuorateCluster cluster =
                        SharedBackendNodes.configure(backend, new LoopbackNetwork(3), NodeOptions.fromClasspath())) {
            SharedBackendNodes.start(cluster);
            try (LeaderCheckPoller leaderPoller = new LeaderCheckPoller(cluster);
                    RecordingClients clients = new RecordingClients(cluster, "shared-backend")) {
                for (Consumer<ClusterNode> fault : List.<Consumer<ClusterNode>>of(
                        ClusterNode::pause, ClusterNode::pause, ClusterNode::kill, ClusterNode::terminate)) {
                    clients.awaitAcknowledged(60);
                    ClusterNode oldLeader = cluster.leader();
                    fault.accept(oldLeader);
                    cluster.awaitLeaderAmong(cluster.others(oldLeader));
                    if (oldLeader.isRunning()) {
                        oldLeader.resume();
                    }
                }
                clients.awaitAcknowledged(60);
                clients.assertLinearizable();
                leaderPoller.assertNeverTwoLeaders();
            }
        }
    }

    @Test
    @Tag("long")
    void legacyFlagsCreateTheSchemaAndTakeTheLeaderLease() throws IOException {
        NodeOptions options = NodeOptions.fromClasspath().with("SkipOrchestratorDatabaseUpdate", "true");
        try (SandboxServer backend = SharedBackendNodes.startDurableBackend();
                QuorateCluster configuredCluster =
                        SharedBackendNodes.configure(backend, new LoopbackNetwork(2), options)) {
            List<ClusterNode> nodes = new ArrayList<>();
            for (String flag : List.of("-enable-database-update", "-grab-election")) {
                ClusterNode node = configuredCluster.node(nodes.size());
                List<String> command = new ArrayList<>(options.launchCommand());
                command.addAll(List.of("-config", node.configFile().path().toString(), flag, "http"));
                Path nodeFolder = Files.createDirectories(folder.resolve("nodes/" + nodes.size()));
                nodes.add(new ClusterNode(
                        nodes.size(), nodeFolder, nodeFolder, Optional.empty(), command, node.httpAddress(), ""));
            }
            try (QuorateCluster cluster = new QuorateCluster(folder.resolve("nodes"), nodes)) {
                for (ClusterNode node : nodes) {
                    node.start();
                    cluster.awaitLeaderAmong(List.of(node));
                }
                assertThat(nodes.get(0).isRunning()).isTrue();
                assertThat(nodes.get(0).isLeader()).isFalse();
            }
        }
    }

    /** Run by bin/test-upgrade. */
    @Test
    @Tag("long")
    @Tag(LongTestSlices.NEEDS_SETUP)
    @EnabledIfSystemProperty(named = "quorate.previous", matches = ".+")
    void anUpgradeFromThePreviousReleaseKeepsTheConfigurationAndData() throws IOException {
        Path target = Path.of(System.getProperty("quorate.previous"), "target");
        try (SandboxServer backend = SharedBackendNodes.startDurableBackend();
                QuorateCluster cluster =
                        SharedBackendNodes.configure(backend, new LoopbackNetwork(1), NodeOptions.fromClasspath())) {
            ClusterNode node = cluster.node(0);
            Path file = node.configFile().path();
            backend.execute("CREATE DATABASE "
                    + new ObjectMapper()
                            .readTree(file.toFile())
                            .path("MySQLOrchestratorDatabase")
                            .asText());
            ClusterNode previousReleaseNode = new ClusterNode(
                    0,
                    folder,
                    folder,
                    Optional.empty(),
                    List.of(
                            NodeOptions.javaCommand().get(0),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            target.resolve("quorate.jar") + ":" + target.resolve("lib/*"),
                            "io.quorate.app.Main",
                            "server",
                            "--config",
                            file.toString()),
                    node.httpAddress(),
                    "");
            KeyClient keyClient = new KeyClient(cluster);
            previousReleaseNode.start();
            try {
                IntStream.range(0, 1100).forEach(i -> keyClient.write(previousReleaseNode, "k" + i, "v" + i));
                read(previousReleaseNode, "disable-global-recoveries");
            } finally {
                previousReleaseNode.killIfRunning();
            }
            SharedBackendNodes.start(cluster);
            IntStream.range(0, 1100)
                    .forEach(i -> assertThat(keyClient.read(node, "k" + i)).isEqualTo("v" + i));
            assertThat(read(node, "check-global-recoveries").path("Details").asText())
                    .isEqualTo("disabled");
        }
    }

    private static JsonNode read(ClusterNode node, String path) {
        try {
            return new ObjectMapper()
                    .readTree(node.get("/api/" + path)
                            .map(PlainHttp.Response::body)
                            .orElse("{}"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
