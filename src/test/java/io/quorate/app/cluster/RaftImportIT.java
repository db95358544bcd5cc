package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.Main;
import io.quorate.app.migration.SampleBackend;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class RaftImportIT {
    @TempDir
    private Path folder;

    private static String read(ClusterNode node, String route) {
        return node.get("/api/" + route).map(PlainHttp.Response::body).orElse("");
    }

    @Test
    void theClusterImportsOnlyOnceEvenIfEveryNodeHasAnOrchestratorBackendFile() throws Exception {
        try (SampleBackend sample = SampleBackend.withUnreachableServers();
                Network network = new LoopbackNetwork(3);
                QuorateCluster cluster = QuorateCluster.of(network, NodeOptions.fromClasspath())) {
            for (ClusterNode node : cluster.nodes()) {
                node.configFile()
                        .set(
                                "SQLite3DataFile",
                                NodeConfigFile.jsonString(sample.writeSqliteFile(folder, "orchestrator")
                                        .toString()));
            }
            cluster.start();
            cluster.await(
                    "every node has the imported recovery steps",
                    () -> cluster.nodes().stream()
                            .allMatch(node ->
                                    read(node, "audit-recovery-steps/second").contains("FENCE")));
            ClusterNode oldLeader = cluster.leader();
            assertThat(read(oldLeader, "check-global-recoveries")).contains("disabled");
            assertThat(read(oldLeader, "enable-global-recoveries")).contains("OK");
            oldLeader.kill();

            ClusterNode newLeader = cluster.awaitLeaderAmong(cluster.others(oldLeader));
            assertThat(read(newLeader, "check-global-recoveries")).contains("enabled");
            String largeBackendFile = sample.writeSqliteFile(
                            folder,
                            "orchestrator",
                            "UPDATE topology_recovery_steps SET message = hex(zeroblob(1000000))")
                    .toString();
            var followerAddress = cluster.others(oldLeader, newLeader).get(0).httpAddress();
            assertThat(Main.execute(List.of(
                            "import",
                            largeBackendFile,
                            "--url",
                            "http://" + followerAddress.getHostString() + ":" + followerAddress.getPort())))
                    .isZero();
            assertThat(read(newLeader, "check-global-recoveries")).contains("disabled");
            assertThat(new ObjectMapper()
                            .readTree(read(newLeader, "audit-recovery"))
                            .findValuesAsText("UID"))
                    .containsExactly("second", "first");
        }
    }
}
