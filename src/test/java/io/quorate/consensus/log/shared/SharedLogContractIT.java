package io.quorate.consensus.log.shared;

import io.quorate.Rotation;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.log.ReplicatedLogContract;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Runs the {@link ReplicatedLogContract} tests on a follower, so that they also cover forwarding to the leader. */
@Tag(Rotation.TAG)
class SharedLogContractIT extends ReplicatedLogContract {

    private final SandboxServer server = TestServers.sharedServer(ServerDistribution.MYSQL_8_0);
    private final SharedLogs logs = new SharedLogs(server::execute, backendSettings());

    Map<String, ?> backendSettings() {
        return Map.of();
    }

    @SuppressWarnings("NullAway.Init") // set by start(), before each test
    private SharedLog follower;

    @Override
    protected ReplicatedLog start() {
        logs.start(server.port());
        follower = logs.start(server.port());
        return follower;
    }

    @Override
    protected void stop() {
        logs.close();
    }

    @Override
    protected NodeCluster nodeCluster() {
        return follower.nodeCluster();
    }
}
