package io.quorate.service.port;

import io.quorate.consensus.log.NodeCluster;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * This node's membership in a Raft cluster or a shared backend.
 *
 * @param bindAddress the configured {@code RaftBind}
 * @param advertisedAddress the {@code host:port} at which other nodes reach this node ({@code RaftAdvertise})
 * @param defaultPort the port of a node that is named without one ({@code DefaultRaftPort}); 0 adds no port
 * @param tls the context for forwarding requests to a leader over HTTPS; empty for the JVM's trust store
 */
public record LocalMember(
        NodeCluster nodeCluster,
        String bindAddress,
        String advertisedAddress,
        int defaultPort,
        Optional<SSLContext> tls) {

    /** False on a shared backend. */
    public boolean isRaft() {
        return nodeCluster.isRaft();
    }
}
