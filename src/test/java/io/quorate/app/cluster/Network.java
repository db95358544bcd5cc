package io.quorate.app.cluster;

import java.util.List;

/** The hosts that nodes run on. Close the network after the nodes have exited. */
public interface Network extends AutoCloseable {

    List<NodeHost> nodeHosts();

    /** All nodes use the same port, on different addresses. */
    int httpPort();

    int raftPort();

    @Override
    void close();
}
