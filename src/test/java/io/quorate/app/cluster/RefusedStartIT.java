package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.app.Main;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a node refuses to start, it must exit before it creates or changes a store. */
@Tag(Rotation.TAG)
class RefusedStartIT {

    @Test
    void aNodeWhoseHttpPortIsInUseExitsAndLeavesItsDataDirectoryEmpty() throws IOException {
        try (QuorateCluster cluster = QuorateCluster.of(new LoopbackNetwork(1), NodeOptions.fromClasspath());
                ServerSocket listener = new ServerSocket()) {
            ClusterNode node = cluster.node(0);
            listener.bind(node.httpAddress());
            node.start();
            assertThat(node.awaitExit()).isOne();
            assertThat(node.logOutput()).contains("ListenAddress");
            assertThat(node.dataFolder()).isEmptyDirectory();
        }
    }

    @Test
    void enablingRaftOnAnExistingStoreRequiresBackupAndRestore(@TempDir Path folder) {
        NodeOptions options =
                NodeOptions.fromClasspath().with("ObserveOnly", "true").with("RaftEnabled", "false");
        Path backupFile = folder.resolve("state.backup");
        try (QuorateCluster cluster = QuorateCluster.of(new LoopbackNetwork(1), options)) {
            ClusterNode node = cluster.node(0);
            node.start();
            cluster.await("the node leads", node::isLeader);
            assertThat(node.request("POST", "/hraftd/key", "", "{\"k\": \"kept\"}")
                            .filter(PlainHttp.Response::isOk))
                    .isPresent();
            assertThat(runCommand("backup", backupFile, node.httpAddress())).isZero();
            node.terminate();
            node.awaitExit();

            node.configFile().set("RaftEnabled", "true");
            node.start();
            assertThat(node.awaitExit()).isOne();
            assertThat(node.logOutput()).contains("quorate backup", "StartWithNewStore", "quorate restore");
            assertThat(node.dataFolder().resolve("raft")).doesNotExist();

            node.configFile().set("StartWithNewStore", "true");
            node.start();
            cluster.await("the node leads", node::isLeader);
            assertThat(runCommand("restore", backupFile, node.httpAddress())).isZero();
            assertThat(node.get("/hraftd/key/k").orElseThrow().body()).contains("kept");
        }
    }

    private static int runCommand(String command, Path file, InetSocketAddress nodeAddress) {
        return Main.execute(List.of(
                command,
                file.toString(),
                "--url",
                "http://" + nodeAddress.getHostString() + ":" + nodeAddress.getPort()));
    }
}
