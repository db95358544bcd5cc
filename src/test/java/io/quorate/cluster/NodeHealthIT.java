package io.quorate.cluster;

import static io.quorate.cluster.HealthApi.await;
import static io.quorate.cluster.HealthApi.json;
import static io.quorate.cluster.HealthApi.nodes;
import static io.quorate.cluster.HealthApi.problemCodes;
import static io.quorate.cluster.HealthApi.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sandbox.SandboxServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that cannot start hooks reports that, and transfers leadership only to a node that can. */
class NodeHealthIT {

    private static final String CODE = "hooks_cannot_start";
    private static final NodeOptions OPTIONS = NodeOptions.classes().with("PreFailoverProcesses", "[\"true\"]");

    /** Longer than a leader waits before a transfer. */
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(6);

    @Test
    void aRaftLeaderThatCannotStartHooksTransfersOnlyToAHealthyNode() throws IOException, InterruptedException {
        try (Network network = new LoopbackNetwork(3);
                NodeGroup group = NodeGroup.of(network, OPTIONS)) {
            installShells(group);
            group.start();
            ClusterNode first = group.leader();
            await(
                    group,
                    "one failure is survivable",
                    () -> nodes(first).path("survivableFailures").asInt() == 1);

            ClusterNode second = breakHooksAndAwaitSuccessor(group, first);
            assertThat(status(first, "/api/raft-health")).isEqualTo(200);
            assertThat(json(second, "/api/v2/raft").path("members").findValuesAsText("code"))
                    .contains(CODE);

            ClusterNode third = group.others(first, second).get(0);
            third.kill();
            await(
                    group,
                    "no failure is survivable",
                    () -> nodes(second).path("survivableFailures").asInt(-1) == 0);
            assertNoTransferUntilANodeIsRepaired(group, second, first);
        }
    }

    @Test
    @Tag("long")
    void aPreferredNodeTakesLeadershipBackOnlyOnceItCanStartHooks() throws IOException, InterruptedException {
        try (Network network = new LoopbackNetwork(3);
                NodeGroup group = NodeGroup.of(network, OPTIONS)) {
            installShells(group);
            group.start();
            ClusterNode first = group.leader();
            String id = json(first, "/api/v2/raft").path("self").asText();
            await(
                    group,
                    "the leader is preferred",
                    () -> first.request("POST", "/api/v2/raft/members/" + id + "/priority/100", "", "")
                            .filter(PlainHttp.Response::isOk)
                            .isPresent());

            breakHooksAndAwaitSuccessor(group, first);
            long term = group.term();
            TimeUnit.SECONDS.sleep(30);
            group.assertAtMostOneElectionSince(term);

            installShell(first);
            await(group, "the preferred node leads again", first::isLeader);
        }
    }

    @Test
    @Tag("long")
    void aSharedBackendLeaderThatCannotStartHooksTransfersOnlyToAHealthyNode()
            throws IOException, InterruptedException {
        SandboxServer backend = SharedNodes.durableServer();
        try (Network network = new LoopbackNetwork(2);
                NodeGroup group = SharedNodes.on(
                        backend, network, OPTIONS.with("ProcessesShellCommand", NodeFile.text("./sh")))) {
            for (ClusterNode node : group.nodes()) {
                installShell(node);
            }
            SharedNodes.start(group);
            ClusterNode first = group.leader();
            await(
                    group,
                    "one failure is survivable",
                    () -> nodes(first).path("survivableFailures").asInt() == 1);

            ClusterNode second = breakHooksAndAwaitSuccessor(group, first);
            assertThat(nodes(second).path("survivableFailures").asInt(-1)).isZero();
            assertThat(json(second, "/api/health").findValuesAsText("AppVersion"))
                    .noneMatch(text -> text.contains(CODE));
            assertNoTransferUntilANodeIsRepaired(group, second, first);
        } finally {
            backend.stop();
        }
    }

    private static ClusterNode breakHooksAndAwaitSuccessor(NodeGroup group, ClusterNode leader) throws IOException {
        removeShell(group, leader);
        assertThat(status(leader, "/api/health")).isEqualTo(200);
        assertThat(json(leader, "/api/health").at("/Details/Problems").findValuesAsText("Code"))
                .contains(CODE);
        assertThat(leader.get("/metrics").orElseThrow().body())
                .containsPattern("quorate_node_problem\\{code=\"" + CODE + "\",?} 1");
        ClusterNode successor = group.leaderAmong(group.others(leader));
        await(
                group,
                "the new leader reports the old leader's hook problem",
                () -> nodes(successor).path("unable").findValuesAsText("code").contains(CODE));
        return successor;
    }

    private static void assertNoTransferUntilANodeIsRepaired(NodeGroup group, ClusterNode leader, ClusterNode unhealthy)
            throws IOException, InterruptedException {
        removeShell(group, leader);
        TimeUnit.SECONDS.sleep(OBSERVATION_PERIOD.toSeconds());
        assertThat(leader.logOutput()).doesNotContain("Transferring leadership");
        assertThat(nodes(leader).path("canFailOver").asBoolean(true)).isFalse();

        installShell(unhealthy);
        await(group, "the repaired node leads", unhealthy::isLeader);
        assertThat(problemCodes(unhealthy)).doesNotContain(CODE);
    }

    private static void installShells(NodeGroup group) throws IOException {
        for (ClusterNode node : group.nodes()) {
            node.file().set("ProcessesShellCommand", NodeFile.text(shell(node).toString()));
            installShell(node);
        }
    }

    /** In the node's working directory. */
    private static Path shell(ClusterNode node) {
        return node.file().path().resolveSibling("sh");
    }

    private static void installShell(ClusterNode node) throws IOException {
        Files.createSymbolicLink(shell(node), Path.of("/bin/sh"));
    }

    /** The reload only saves the wait for the next regular check. */
    private static void removeShell(NodeGroup group, ClusterNode node) throws IOException {
        Files.delete(shell(node));
        node.get("/api/reload-configuration");
        await(group, node + " reports hooks_cannot_start", () -> problemCodes(node).contains(CODE));
    }
}
