package io.quorate.app.cluster;

import static io.quorate.app.cluster.HealthApi.await;
import static io.quorate.app.cluster.HealthApi.problemCodes;
import static io.quorate.app.cluster.HealthApi.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Blocked output, a hung disk or a hung hook must not stop a node from responding, transferring leadership or exiting.
 */
@Tag(Rotation.TAG)
class BlockedNodeIT {

    /** Sends the output of node 0 into a full pipe, and replaces its {@code logger} by a program that reads nothing. */
    private static final String BLOCK_OUTPUT_SCRIPT = """
            case $PWD in */node0) ;; *) exec "$@" ;; esac
            printf '#!/bin/sh\\nwhile kill -0 $PPID; do sleep 1; done\\n' >logger && chmod +x logger
            mkfifo pipe && exec 3<>pipe
            dd if=/dev/zero of=pipe bs=4096 oflag=nonblock 2>/dev/null
            PATH=$PWD:$PATH exec "$@" >&3 2>&3
            """;

    private static NodeOptions withBlockedOutput() {
        List<String> program = new ArrayList<>(List.of("sh", "-c", BLOCK_OUTPUT_SCRIPT, "sh"));
        program.addAll(NodeOptions.fromClasspath().launchCommand());
        return new NodeOptions(program, Map.of("EnableSyslog", "true", "AuditToSyslog", "true"));
    }

    @Test
    void aNodeWithBlockedOutputStillServesRequestsAndExitsOnSigterm() {
        try (Network network = new LoopbackNetwork(1);
                QuorateCluster nodes =
                        QuorateCluster.of(network, withBlockedOutput().with("RaftEnabled", "false"))) {
            ClusterNode node = nodes.node(0);
            node.start();
            await(
                    nodes,
                    "the node reports log_output_blocked",
                    () -> problemCodes(node).contains("log_output_blocked"));
            assertThat(status(node, "/api/health")).isEqualTo(200);

            node.terminate();
            assertThat(node.awaitExit()).isZero();
        }
    }

    @Test
    @Tag("long")
    void aLeaderWithBlockedOutputAndAHungDiskIsReplacedAndExits() {
        SmallDisk.freezingUnavailabilityReason().ifPresent(Assumptions::abort);
        try (SmallDisk disk = SmallDisk.mountFreezable(64);
                Network network = new LoopbackNetwork(3);
                QuorateCluster nodes = QuorateCluster.of(
                        network,
                        withBlockedOutput(),
                        network.nodeHosts().stream().map(NodeHost::peerAddress).toList(),
                        Map.of(0, disk.folder().resolve("data")))) {
            nodes.start();
            ClusterNode node = nodes.node(0);
            String id = HealthApi.json(node, "/api/v2/raft").path("self").asText();
            await(nodes, "node 0 leads", () -> {
                node.request("POST", "/api/v2/raft/transfer/" + id, "", "");
                return node.isLeader();
            });

            disk.freeze();
            try {
                await(nodes, "the node fails its health check", () -> status(node, "/api/health") == 500);
                assertThat(status(node, "/api/raft-health")).isNotEqualTo(200);
                nodes.awaitLeaderAmong(nodes.others(node));
                await(nodes, "the node exits", () -> hasExited(node));
            } finally {
                disk.thaw();
            }
            assertThat(node.awaitExit()).isEqualTo(1);
        }
    }

    @Test
    @Tag("long")
    void aSingleNodeIsUnhealthyOnlyWhileItsDiskHangsAndCanStillBeStopped() {
        SmallDisk.freezingUnavailabilityReason().ifPresent(Assumptions::abort);
        try (SmallDisk disk = SmallDisk.mountFreezable(64);
                Network network = new LoopbackNetwork(1);
                QuorateCluster nodes = QuorateCluster.of(
                        network,
                        NodeOptions.fromClasspath().with("RaftEnabled", "false"),
                        List.of(network.nodeHosts().get(0).peerAddress()),
                        Map.of(0, disk.folder().resolve("data")))) {
            ClusterNode node = nodes.node(0);
            node.start();
            nodes.leader();
            try {
                disk.freeze();
                await(
                        nodes,
                        "the node reports journal_unwritable",
                        () -> problemCodes(node).contains("journal_unwritable"));
                assertThat(status(node, "/api/health")).isEqualTo(500);
                disk.thaw();
                await(nodes, "the node is healthy again", () -> status(node, "/api/health") == 200);

                disk.freeze();
                node.process().toHandle().destroy();
                await(nodes, "the node exits", () -> hasExited(node));
            } finally {
                disk.thaw();
            }
        }
    }

    @Test
    @Tag("long")
    void aLeaderWithAHungHookExitsAndAnotherNodeCompletesTheFailover(@TempDir Path folder) throws IOException {
        Path hookStartedFolder = folder.resolve("started");
        String hook =
                "if mkdir " + hookStartedFolder + "; then while [ -d " + hookStartedFolder + " ]; do sleep 1; done; fi";
        NodeOptions options = NodeOptions.fromClasspath()
                .with("PreFailoverProcesses", NodeConfigFile.jsonArray(List.of(hook)))
                .with("HookTimeoutSeconds", "3600");
        try (MonitoredCluster cluster = new MonitoredCluster(
                TestServers.topology(ServerDistribution.MYSQL_8_0), "quorate-multi-dc.conf.json", options)) {
            cluster.start(ClusterNode::start);
            ClusterNode leader = cluster.raftCluster().node(0);
            cluster.servers().primary().kill();
            cluster.await("the hook runs", () -> Files.exists(hookStartedFolder));
            assertThat(status(leader, "/api/health")).isEqualTo(200);

            leader.terminate();
            assertThat(leader.awaitExit()).isZero();
            cluster.await(
                    "another node completes the failover",
                    () -> cluster.get(1, "recoveries")
                            .findValuesAsText("isSuccessful")
                            .contains("true"));
        }
    }

    /**
     * Treats a process that has released its memory as exited. The kernel cannot finish an exit while the file system
     * is frozen: the process is a zombie or waits to close its files, but in both states its memory is released.
     * Reading the process's command line instead could block until the file system is thawed.
     */
    private static boolean hasExited(ClusterNode node) {
        try {
            return !Files.readString(Path.of("/proc/" + node.process().pid() + "/status"))
                    .contains("VmSize:");
        } catch (IOException processGone) {
            return true;
        }
    }
}
