package io.quorate.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.demo.sandbox.TopologyCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs three nodes as processes. The primary dies, and the leader that runs the recovery is killed once another node
 * has seen a given step. The next leader must finish the recovery, leaving one primary with all replicas replicating
 * from it.
 */
class LeaderDiesDuringRecoveryIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @Test
    void theNextLeaderFinishesARecoveryInterruptedDuringThePromotion() throws IOException, InterruptedException {
        theNextLeaderFinishesAnInterruptedRecovery("reset replication");
    }

    @ParameterizedTest(name = "after the step whose message contains \"{0}\"")
    @ValueSource(strings = {"started on", "stop the I/O thread", "replicate from"})
    @Tag("long") // Also covered in the simulation by sim.cases.LeaderDiesDuringRecoveryTest
    void theNextLeaderFinishesAnInterruptedRecovery(String step) throws IOException, InterruptedException {
        ServerDistribution distribution = ServerDistribution.withSemiSync().get(0);
        try (SandboxTopology servers = DemoServers.start(TestServers.sandbox(distribution), distribution, 3);
                DemoNodes demoNodes = new DemoNodes(NodeOptions.javaCommand())) {
            List<DemoConfiguration.NodeSpec> nodeSpecs =
                    DemoConfiguration.write(folder, 3, servers.replicas().get(0).key(), FreePort.allocate(), Map.of());
            delayRecoveryIfNeeded(nodeSpecs, step);
            demoNodes.start(nodeSpecs);
            DemoNode leader = demoNodes.awaitLeader();
            DemoNodes.await("not every node has discovered the topology", () -> clusterKnownToAllNodes(demoNodes));
            DemoServers.awaitLossless(demoNodes, servers.primary());
            servers.primary().execute("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
            servers.awaitCaughtUp(TIMEOUT);

            servers.primary().kill();
            DemoNodes.await(
                    "no follower has seen the step: " + step, () -> findStepOnAFollower(demoNodes, leader, step));
            leader.kill();

            try {
                assertRecoveryFinished(demoNodes, servers, leader);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(diagnostics(demoNodes), e);
            }
        }
    }

    private static void assertRecoveryFinished(DemoNodes demoNodes, SandboxTopology servers, DemoNode leader)
            throws InterruptedException {
        JsonNode recovery = DemoNodes.await("no recovery succeeded", () -> successfulRecovery(demoNodes));
        assertAllReplicasReplicateFromSuccessor(
                servers, recovery.path("successor").asText());
        assertThat(recoveries(demoNodes))
                .filteredOn(entry -> entry.path("isSuccessful").asBoolean())
                .hasSize(1);
        assertThat(recoveries(demoNodes))
                .filteredOn(entry -> entry.path("node").asText().equals(leader.id())
                        && !entry.path("isSuccessful").asBoolean())
                .allSatisfy(interruptedRecovery -> assertThat(interruptedRecovery
                                .path("acknowledgement")
                                .path("comment")
                                .asText())
                        .contains("did not finish the recovery"));
    }

    /** The recorded recoveries and each node's log, for the failure message. */
    private static String diagnostics(DemoNodes demoNodes) throws InterruptedException {
        StringBuilder text = new StringBuilder();
        recoveries(demoNodes)
                .forEach(entry -> text.append(entry.toPrettyString()).append('\n'));
        for (DemoNode node : demoNodes.nodes()) {
            try {
                text.append(node.id()).append(":\n").append(Files.readString(node.logFile()));
            } catch (IOException e) {
                text.append(e);
            }
        }
        return text.toString();
    }

    /** Adds a hook that leaves time to kill the leader between the recovery's registration and its first change. */
    private static void delayRecoveryIfNeeded(List<DemoConfiguration.NodeSpec> nodeSpecs, String step)
            throws IOException {
        ObjectMapper json = new ObjectMapper();
        for (DemoConfiguration.NodeSpec nodeSpec : nodeSpecs) {
            ObjectNode settings = (ObjectNode) json.readTree(Files.readString(nodeSpec.file()));
            if (step.equals("started on")) {
                settings.putArray("PreFailoverProcesses").add("sleep 3");
            }
            Files.writeString(nodeSpec.file(), json.writeValueAsString(settings));
        }
    }

    private static Optional<JsonNode> clusterKnownToAllNodes(DemoNodes demoNodes) throws InterruptedException {
        // Every node must know the servers, because any of them may become the next leader.
        Optional<JsonNode> knownCluster = Optional.empty();
        for (DemoNode node : demoNodes.nodes()) {
            knownCluster = node.get("api/v2/fleet").stream()
                    .flatMap(
                            fleet -> StreamSupport.stream(fleet.path("clusters").spliterator(), false))
                    .filter(cluster -> DemoTree.countReplicating(cluster) == 3)
                    .findFirst();
            if (knownCluster.isEmpty()) {
                return knownCluster;
            }
        }
        return knownCluster;
    }

    private static Optional<JsonNode> findStepOnAFollower(DemoNodes demoNodes, DemoNode leader, String text)
            throws InterruptedException {
        for (DemoNode node : demoNodes.nodes()) {
            Optional<JsonNode> matchingStep = node == leader
                    ? Optional.empty()
                    : node.get("api/v2/fleet").stream()
                            .flatMap(fleet -> StreamSupport.stream(
                                    fleet.path("recoveries").spliterator(), false))
                            .flatMap(entry ->
                                    StreamSupport.stream(entry.path("steps").spliterator(), false))
                            .filter(step -> step.path("message").asText().contains(text))
                            .findFirst();
            if (matchingStep.isPresent()) {
                return matchingStep;
            }
        }
        return Optional.empty();
    }

    private static List<JsonNode> recoveries(DemoNodes demoNodes) throws InterruptedException {
        List<JsonNode> recoveries = new ArrayList<>();
        demoNodes.fleet().ifPresent(fleet -> fleet.path("recoveries").forEach(recoveries::add));
        return recoveries;
    }

    private static Optional<JsonNode> successfulRecovery(DemoNodes demoNodes) throws InterruptedException {
        return recoveries(demoNodes).stream()
                .filter(entry -> entry.path("isSuccessful").asBoolean())
                .findFirst();
    }

    private static void assertAllReplicasReplicateFromSuccessor(SandboxTopology servers, String successor) {
        SandboxServer newPrimary = servers.replicas().stream()
                .filter(server -> server.key().toString().equals(successor))
                .findFirst()
                .orElseThrow();
        newPrimary.execute("INSERT INTO shop.orders VALUES (1)");
        for (SandboxServer replica : servers.replicas()) {
            if (!replica.equals(newPrimary)) {
                SandboxTopology.awaitCaughtUp(replica, newPrimary, TIMEOUT);
                assertThat(replica.queryOne("SELECT COUNT(*) FROM shop.orders")).contains("1");
            }
        }
        assertThat(TopologyCheck.awaitHealthy(servers.replicas(), TIMEOUT).problems())
                .isEmpty();
    }
}
