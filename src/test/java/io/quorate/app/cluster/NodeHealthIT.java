package io.quorate.app.cluster;

import static io.quorate.app.cluster.HealthApi.await;
import static io.quorate.app.cluster.HealthApi.json;
import static io.quorate.app.cluster.HealthApi.nodeReadiness;
import static io.quorate.app.cluster.HealthApi.problemCodes;
import static io.quorate.app.cluster.HealthApi.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that cannot start hooks reports that, and transfers leadership only to a node that can. */
@Tag(Rotation.TAG)
class NodeHealthIT {

    private static final String PROBLEM_CODE = "hooks_cannot_start";
    private static final NodeOptions OPTIONS = NodeOptions.fromClasspath().with("PreFailoverProcesses", "[\"true\"]");

    /** Longer than the time that an unhealthy leader waits before it transfers leadership. */
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(6);

    @Test
    void aRaftLeaderThatCannotStartHooksTransfersLeadershipOnlyToAHealthyNode()
            throws IOException, InterruptedException {
        try (Network network = new LoopbackNetwork(3);
                QuorateCluster cluster = QuorateCluster.of(network, OPTIONS)) {
            installShells(cluster);
            cluster.start();
            ClusterNode firstLeader = cluster.leader();
            await(
                    cluster,
                    "the cluster can survive one node failure",
                    () -> nodeReadiness(firstLeader).path("survivableFailures").asInt() == 1);

            ClusterNode secondLeader = breakHooksAndAwaitNewLeader(cluster, firstLeader);
            assertThat(status(firstLeader, "/api/raft-health")).isEqualTo(200);
            assertThat(json(secondLeader, "/api/v2/raft").path("members").findValuesAsText("code"))
                    .contains(PROBLEM_CODE);

            ClusterNode thirdNode = cluster.others(firstLeader, secondLeader).get(0);
            thirdNode.kill();
            await(
                    cluster,
                    "the cluster cannot survive another node failure",
                    () -> nodeReadiness(secondLeader).path("survivableFailures").asInt(-1) == 0);
            assertNoTransferUntilANodeIsRepaired(cluster, secondLeader, firstLeader);
        }
    }

    @Test
    @Tag("long")
    void aPreferredNodeTakesLeadershipBackOnlyOnceItCanStartHooks() throws IOException, InterruptedException {
        try (Network network = new LoopbackNetwork(3);
                QuorateCluster cluster = QuorateCluster.of(network, OPTIONS)) {
            installShells(cluster);
            cluster.start();
            ClusterNode firstLeader = cluster.leader();
            String id = json(firstLeader, "/api/v2/raft").path("self").asText();
            await(
                    cluster,
                    "the leader is set as the preferred leader",
                    () -> firstLeader
                            .request("POST", "/api/v2/raft/members/" + id + "/priority/100", "", "")
                            .filter(PlainHttp.Response::isOk)
                            .isPresent());

            breakHooksAndAwaitNewLeader(cluster, firstLeader);
            long term = cluster.term();
            TimeUnit.SECONDS.sleep(30);
            cluster.assertAtMostOneElectionSince(term);

            installShell(firstLeader);
            await(cluster, "the preferred node leads again", firstLeader::isLeader);
        }
    }

    @Test
    @Tag("long")
    void aSharedBackendLeaderThatCannotStartHooksTransfersLeadershipOnlyToAHealthyNode()
            throws IOException, InterruptedException {
        SandboxServer backend = SharedBackendNodes.startDurableBackend();
        try (Network network = new LoopbackNetwork(2);
                QuorateCluster cluster = SharedBackendNodes.configure(
                        backend, network, OPTIONS.with("ProcessesShellCommand", NodeConfigFile.jsonString("./sh")))) {
            for (ClusterNode node : cluster.nodes()) {
                installShell(node);
            }
            SharedBackendNodes.start(cluster);
            ClusterNode firstLeader = cluster.leader();
            await(
                    cluster,
                    "the cluster can survive one node failure",
                    () -> nodeReadiness(firstLeader).path("survivableFailures").asInt() == 1);

            ClusterNode secondLeader = breakHooksAndAwaitNewLeader(cluster, firstLeader);
            assertThat(nodeReadiness(secondLeader).path("survivableFailures").asInt(-1))
                    .isZero();
            assertThat(json(secondLeader, "/api/health").findValuesAsText("AppVersion"))
                    .noneMatch(text -> text.contains(PROBLEM_CODE));
            assertNoTransferUntilANodeIsRepaired(cluster, secondLeader, firstLeader);
        } finally {
            backend.stop();
        }
    }

    private static ClusterNode breakHooksAndAwaitNewLeader(QuorateCluster cluster, ClusterNode leader)
            throws IOException {
        removeShell(cluster, leader);
        assertThat(status(leader, "/api/health")).isEqualTo(200);
        assertThat(json(leader, "/api/health").at("/Details/Problems").findValuesAsText("Code"))
                .contains(PROBLEM_CODE);
        assertThat(leader.get("/metrics").orElseThrow().body())
                .containsPattern("quorate_node_problem\\{code=\"" + PROBLEM_CODE + "\",?} 1");
        ClusterNode newLeader = cluster.awaitLeaderAmong(cluster.others(leader));
        await(
                cluster,
                "the new leader reports the old leader's hook problem",
                () -> nodeReadiness(newLeader)
                        .path("unable")
                        .findValuesAsText("code")
                        .contains(PROBLEM_CODE));
        return newLeader;
    }

    private static void assertNoTransferUntilANodeIsRepaired(
            QuorateCluster cluster, ClusterNode leader, ClusterNode unhealthyNode)
            throws IOException, InterruptedException {
        removeShell(cluster, leader);
        TimeUnit.SECONDS.sleep(OBSERVATION_PERIOD.toSeconds());
        assertThat(leader.logOutput()).doesNotContain("Transferring leadership");
        assertThat(nodeReadiness(leader).path("canFailOver").asBoolean(true)).isFalse();

        installShell(unhealthyNode);
        await(cluster, "the repaired node leads", unhealthyNode::isLeader);
        assertThat(problemCodes(unhealthyNode)).doesNotContain(PROBLEM_CODE);
    }

    private static void installShells(QuorateCluster cluster) throws IOException {
        for (ClusterNode node : cluster.nodes()) {
            node.configFile()
                    .set(
                            "ProcessesShellCommand",
                            NodeConfigFile.jsonString(shellPath(node).toString()));
            installShell(node);
        }
    }

    /** The shell that runs the node's hooks, located in the node's working directory. */
    private static Path shellPath(ClusterNode node) {
        return node.configFile().path().resolveSibling("sh");
    }

    private static void installShell(ClusterNode node) throws IOException {
        Files.createSymbolicLink(shellPath(node), Path.of("/bin/sh"));
    }

    /** Deletes the shell, then reloads the configuration so that the node notices this before its next check. */
    private static void removeShell(QuorateCluster cluster, ClusterNode node) throws IOException {
        Files.delete(shellPath(node));
        node.get("/api/reload-configuration");
        await(
                cluster,
                node + " reports hooks_cannot_start",
                () -> problemCodes(node).contains(PROBLEM_CODE));
    }
}
