package io.quorate.cluster;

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
    void threeNodesWithABackendFileEachImportOnce() throws Exception {
        try (SampleBackend sample = SampleBackend.unreachable();
                Network network = new LoopbackNetwork(3);
                NodeGroup group = NodeGroup.of(network, NodeOptions.classes())) {
            for (ClusterNode node : group.nodes()) {
                node.file()
                        .set(
                                "SQLite3DataFile",
                                NodeFile.text(
                                        sample.sqlite(folder, "orchestrator").toString()));
            }
            group.start();
            group.await(
                    "every node has the imported recovery steps",
                    () -> group.nodes().stream()
                            .allMatch(node ->
                                    read(node, "audit-recovery-steps/second").contains("FENCE")));
            ClusterNode first = group.leader();
            assertThat(read(first, "check-global-recoveries")).contains("disabled");
            assertThat(read(first, "enable-global-recoveries")).contains("OK");
            first.kill();

            ClusterNode next = group.leaderAmong(group.others(first));
            assertThat(read(next, "check-global-recoveries")).contains("enabled");
            String large = sample.sqlite(
                            folder,
                            "orchestrator",
                            "UPDATE topology_recovery_steps SET message = hex(zeroblob(1000000))")
                    .toString();
            var follower = group.others(first, next).get(0).http();
            assertThat(Main.execute(List.of(
                            "import", large, "--url", "http://" + follower.getHostString() + ":" + follower.getPort())))
                    .isZero();
            assertThat(read(next, "check-global-recoveries")).contains("disabled");
            assertThat(new ObjectMapper().readTree(read(next, "audit-recovery")).findValuesAsText("UID"))
                    .containsExactly("second", "first");
        }
    }
}
