package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes whose shared backend is a real SQL node of an NDB cluster. That cluster has no data nodes. */
@Tag(Rotation.TAG)
class NdbBackendIT {

    private static final String ENGINES =
            "SELECT COALESCE(GROUP_CONCAT(DISTINCT engine), 'none') FROM information_schema.tables WHERE table_name LIKE 'journal%'";

    @AutoClose
    private final SandboxServer sqlNode = TestServers.sandbox(ServerDistribution.MYSQL_8_4)
            .start(ServerSpec.of(ServerDistribution.MYSQL_8_4)
                    .with(
                            "ndbcluster",
                            "ndb-connectstring=127.0.0.1:" + FreePort.allocate(),
                            "ndb-wait-connected=0",
                            "ndb-wait-setup=0",
                            "innodb-flush-log-at-trx-commit=1",
                            "sync-binlog=1"));

    @Test
    void newTablesUseNdbOrTheNodeFailsWithTheCause() throws IOException {
        try (QuorateCluster cluster =
                SharedBackendNodes.configure(sqlNode, new LoopbackNetwork(1), NodeOptions.fromClasspath())) {
            ClusterNode node = cluster.nodes().get(0);
            node.start();

            assertThat(node.awaitExit()).isNotZero();
            assertThat(node.logOutput()).contains("from NDBCLUSTER", "ndb_mgm");
            assertThat(sqlNode.queryOne(ENGINES)).contains("none");
        }
    }

    @Test
    void existingInnoDbTablesKeepWorkingWithAFinding() throws IOException {
        try (QuorateCluster cluster =
                SharedBackendNodes.configure(sqlNode, new LoopbackNetwork(2), NodeOptions.fromClasspath())) {
            ClusterNode first = cluster.nodes().get(0);
            Path file = first.configFile().path();
            String shared = Files.readString(file);
            Files.writeString(file, shared.replaceFirst("\\{", "{\"LogMode\": \"single\","));
            first.start();
            cluster.await("the single node stores a change", () -> isOk(first, "disable-global-recoveries"));
            first.terminate();
            Files.writeString(file, shared);

            SharedBackendNodes.start(cluster);

            for (ClusterNode node : cluster.nodes()) {
                cluster.await(
                        node + " has the findings",
                        () -> hasFinding(node, "backend_not_shared") && hasFinding(node, "recoveries_disabled"));
            }
            assertThat(isOk(cluster.anyFollower(), "enable-global-recoveries")).isTrue();
            assertThat(sqlNode.queryOne(ENGINES)).contains("InnoDB");
        }
    }

    private static boolean isOk(ClusterNode node, String route) {
        return node.get("/api/" + route).filter(PlainHttp.Response::isOk).isPresent();
    }

    private static boolean hasFinding(ClusterNode node, String code) {
        return node.get("/api/v2/findings")
                .filter(response -> response.body().contains("\"" + code + "\""))
                .isPresent();
    }
}
