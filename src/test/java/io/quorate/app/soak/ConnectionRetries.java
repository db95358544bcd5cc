package io.quorate.app.soak;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.demo.sandbox.SandboxServer;
import java.util.List;

/**
 * Makes MySQL's I/O threads give up on a dead source quickly. With the defaults of 8.4 and later, that takes ten
 * minutes.
 */
final class ConnectionRetries {

    private ConnectionRetries() {}

    static void shorten(SandboxServer replica, String channel) {
        String change = replica.version() >= 80_023
                ? "CHANGE REPLICATION SOURCE TO SOURCE_RETRY_COUNT = 1, SOURCE_CONNECT_RETRY = 1"
                : "CHANGE MASTER TO MASTER_RETRY_COUNT = 1, MASTER_CONNECT_RETRY = 1";
        replica.replication().stop();
        Sql.execute(replica, change + " FOR CHANNEL '" + channel + "'");
        replica.replication().start();
    }

    /** Suspends all nodes, injects the fault, and resumes the nodes when every I/O thread has stopped. */
    static void exhaustWhileNodesArePaused(SoakEnvironment environment, String channel, Runnable fault) {
        List<ClusterNode> nodes = environment.nodes().quorateCluster().nodes();
        nodes.forEach(ClusterNode::pause);
        try {
            fault.run();
            for (SandboxServer replica : environment.reachableServers()) {
                SoakEnvironment.await(
                        "the I/O thread of " + replica + " gives up",
                        () -> Channel.of(replica, channel)
                                .orElseThrow()
                                .ioThread()
                                .equals("No"));
            }
        } finally {
            nodes.forEach(ClusterNode::resume);
        }
    }
}
