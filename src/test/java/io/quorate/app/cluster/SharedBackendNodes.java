package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.shared.SharedLogs;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.util.Map;

/** Node processes that start from the sample configuration for a shared backend. */
public final class SharedBackendNodes {

    private SharedBackendNodes() {}

    /** Configures nodes for a new schema, which they have to create. */
    public static QuorateCluster configure(SandboxServer backend, Network network, NodeOptions options)
            throws IOException {
        String schema = SharedLogs.newSchemaName();
        SharedLogs.createUserWithGrant(backend::execute, schema);
        Map<String, String> settings = SampleSettings.withoutListenerSettings("quorate-shared.conf.json");
        settings.put("MySQLOrchestratorPort", Integer.toString(backend.port()));
        settings.put("MySQLOrchestratorDatabase", NodeConfigFile.jsonString(schema));
        settings.put("MySQLOrchestratorPassword", NodeConfigFile.jsonString(SharedLogs.PASSWORD));
        settings.put("MySQLTopologyPassword", NodeConfigFile.jsonString("quorate"));
        settings.put("AuthenticationMethod", NodeConfigFile.jsonString("none"));
        settings.put("UseSSL", "false");
        settings.putAll(options.settings());
        QuorateCluster cluster = QuorateCluster.of(network, options);
        for (ClusterNode node : cluster.nodes()) {
            new NodeConfigFile(node.configFile().path(), settings)
                    .set(
                            "ListenAddress",
                            NodeConfigFile.jsonString(node.httpAddress().getHostString() + ":"
                                    + node.httpAddress().getPort()));
        }
        return cluster;
    }

    public static SandboxServer startDurableBackend() {
        return TestServers.sandbox(ServerDistribution.MYSQL_8_0)
                .start(ServerSpec.of(ServerDistribution.MYSQL_8_0)
                        .with("innodb-flush-log-at-trx-commit=1", "sync-binlog=1", "innodb-flush-method=fsync"));
    }

    /** Starts any stopped nodes, and waits until all nodes can reach the leader. */
    public static void start(QuorateCluster cluster) {
        cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(ClusterNode::start);
        cluster.await(
                "all nodes reach the leader",
                () -> cluster.nodes().stream().allMatch(node -> {
                    assertThat(node.isRunning()).as(node::logOutput).isTrue();
                    return node.get("/api/routed-leader-check")
                            .filter(PlainHttp.Response::isOk)
                            .isPresent();
                }));
    }
}
