package io.quorate.app.cluster;

import static io.quorate.app.cluster.HealthApi.await;
import static io.quorate.app.cluster.HealthApi.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.Main;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator replaces the jar of Connector/J. The node must work, and leave the driver's private fields alone. */
class ReplacedDriverIT {

    @Test
    void aNodeFailsOverWithAnotherVersion(@TempDir Path folder) throws IOException {
        Path driver = Path.of("target/drivers/older.jar").toAbsolutePath();
        Path loadedClasses = folder.resolve("classes.log");
        List<String> program = List.of(
                NodeOptions.javaCommand().get(0),
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=" + loadedClasses,
                "-cp",
                System.getProperty("java.class.path")
                        .replaceFirst("[^:]*/mysql-connector-j-[^:]*", Matcher.quoteReplacement(driver.toString())),
                Main.class.getName());
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(1)
                        .start();
                Network network = new LoopbackNetwork(1);
                QuorateCluster nodes = QuorateCluster.of(
                        network, new NodeOptions(program, ReplacedRuntimeIT.settings(servers, folder)))) {
            ClusterNode node = nodes.node(0);
            node.start();
            await(
                    nodes,
                    "the MySQL cluster is ready for a failover",
                    () -> json(node, "/api/v2/readiness").path("isReady").asBoolean());

            servers.primary().kill();

            await(nodes, "the failover has a successor", () -> Files.exists(folder.resolve("failed-over")));
        }
        assertThat(Files.readAllLines(loadedClasses).stream()
                        .filter(line -> line.matches(".*\\.(NativeSession|DriverMemory) source: .*")))
                .singleElement()
                .asString()
                .contains("NativeSession")
                .endsWith("older.jar");
    }
}
