package io.quorate.app.cluster;

import static io.quorate.app.cluster.HealthApi.await;
import static io.quorate.app.cluster.HealthApi.json;
import static io.quorate.app.cluster.HealthApi.problemCodes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A package upgrade replaces the Java runtime under a running node. The node runs on a copy of the tests' runtime. */
class ReplacedRuntimeIT {

    @TempDir
    Path folder;

    @Test
    void hooksStillRunAfterTheJavaRuntimeIsReplaced() throws IOException {
        runAfterRuntimeUpgrade(List.of(), (quorateCluster, servers) -> {
            servers.primary().kill();
            await(quorateCluster, "the failover hooks have run", () -> Files.exists(folder.resolve("failed-over")));
            assertThat(problemCodes(quorateCluster.node(0))).doesNotContain("hooks_cannot_start");
        });
    }

    @Test
    @Tag("long")
    void aNodeThatCannotStartProcessesIsNotReady() throws IOException {
        runAfterRuntimeUpgrade(List.of("-Djdk.lang.Process.launchMechanism=POSIX_SPAWN"), (quorateCluster, servers) -> {
            ClusterNode node = quorateCluster.node(0);
            await(
                    quorateCluster,
                    "the node reports hooks_cannot_start",
                    () -> problemCodes(node).contains("hooks_cannot_start"));
            assertThat(json(node, "/api/v2/readiness").at("/clusters/0/state").asText())
                    .isEqualTo("not_ready");
            assertThat(HealthApi.status(node, "/api/health")).isEqualTo(200);
        });
    }

    private void runAfterRuntimeUpgrade(List<String> jvmOptions, BiConsumer<QuorateCluster, SandboxTopology> assertions)
            throws IOException {
        Path runtime = copyOfRuntime();
        List<String> program = new ArrayList<>(NodeOptions.fromClasspath().launchCommand());
        program.set(0, runtime.resolve("bin/java").toString());
        program.addAll(1, jvmOptions);
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(1)
                        .start();
                Network network = new LoopbackNetwork(1);
                QuorateCluster quorateCluster =
                        QuorateCluster.of(network, new NodeOptions(program, settings(servers, folder)))) {
            ClusterNode node = quorateCluster.node(0);
            node.start();
            await(
                    quorateCluster,
                    "the MySQL cluster is ready for a failover",
                    () -> json(node, "/api/v2/readiness").path("isReady").asBoolean());
            simulateJdkUpgrade(runtime.resolve("lib/jspawnhelper"));
            assertions.accept(quorateCluster, servers);
        } finally {
            // JUnit would warn of each symbolic link in the copy.
            Commands.run("rm", "-rf", runtime.toString());
        }
    }

    /** A single node, which creates the file {@code failed-over} in the folder after a failover. */
    static Map<String, String> settings(SandboxTopology servers, Path folder) {
        return Map.of(
                "RaftEnabled", "false",
                "MySQLTopologyUser", NodeConfigFile.jsonString("quorate"),
                "MySQLTopologyPassword", NodeConfigFile.jsonString("quorate"),
                "MySQLHostnameResolveMethod", NodeConfigFile.jsonString("none"),
                "DiscoverySeeds",
                        NodeConfigFile.jsonArray(servers.servers().stream()
                                .map(server -> server.key().toString())
                                .toList()),
                "RecoverMasterClusterFilters", NodeConfigFile.jsonArray(List.of("*")),
                "PreFailoverProcesses", NodeConfigFile.jsonArray(List.of("true")),
                "PostFailoverProcesses", NodeConfigFile.jsonArray(List.of("touch " + folder.resolve("failed-over"))));
    }

    private Path copyOfRuntime() throws IOException {
        Path copy = Files.createDirectory(folder.resolve("runtime"));
        for (String part : List.of("bin", "conf", "lib")) {
            Commands.run(
                    "cp", "-aH", Path.of(System.getProperty("java.home"), part).toString(), copy.toString());
        }
        return copy;
    }

    /**
     * The JDK starts processes through this helper, which refuses a JVM of another version. This method changes the
     * helper's version. If the helper has no version check, the method deletes it instead, which simulates an
     * upgrade that installs the JDK in a new directory.
     */
    private static void simulateJdkUpgrade(Path spawnHelper) throws IOException {
        String version = Runtime.version().toString();
        String helperContent = Files.readString(spawnHelper, ISO_8859_1);
        Files.delete(spawnHelper);
        if (helperContent.contains(version)) {
            Files.writeString(spawnHelper, helperContent.replace(version, "9" + version.substring(1)), ISO_8859_1);
            assertThat(spawnHelper.toFile().setExecutable(true)).isTrue();
        }
    }
}
