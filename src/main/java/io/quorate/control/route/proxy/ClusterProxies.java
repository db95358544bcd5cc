package io.quorate.control.route.proxy;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.List;

/** The proxies of all clusters, as jobs use them. Thread-safe. */
public interface ClusterProxies {

    /**
     * @param closedConnections how many connections were still open at the deadline
     * @param problems one sentence for each proxy that may still send connections to the server
     */
    record DrainResult(int closedConnections, List<String> problems) {
        public DrainResult {
            problems = List.copyOf(problems);
        }

        public boolean isDrained() {
            return problems.isEmpty();
        }
    }

    /**
     * Takes a replica out of all proxies of its cluster, waits for its connections to end, and closes those that are
     * open at the deadline. Blocks, and works only on the leader. The replica must be in downtime or maintenance, which
     * keeps it out of the proxies under any leader. It returns when that has ended and it has caught up. A cluster
     * without proxies counts as drained.
     */
    DrainResult drain(InstanceKey replica, Duration limit);

    /** The configured addresses at which applications reach the primary of the server's cluster. Does not block. */
    List<InstanceKey> writerAddresses(InstanceKey member);
}
