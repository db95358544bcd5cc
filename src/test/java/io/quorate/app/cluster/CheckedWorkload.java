package io.quorate.app.cluster;

/**
 * Runs client load against a cluster and polls every node's {@code leader-check}, until {@link #verify} checks the
 * results.
 */
final class CheckedWorkload implements AutoCloseable {

    private final RecordingClients clients;
    private final LeaderCheckPoller leaderPoller;

    private CheckedWorkload(QuorateCluster nodeProcesses, String name) {
        this.leaderPoller = new LeaderCheckPoller(nodeProcesses);
        this.clients = new RecordingClients(nodeProcesses, name);
    }

    /** Starts any stopped nodes, and waits until the cluster is healthy and serves the clients. */
    static CheckedWorkload begin(QuorateCluster nodeProcesses, String name) {
        nodeProcesses.nodes().stream().filter(node -> !node.isRunning()).forEach(ClusterNode::start);
        nodeProcesses.awaitHealthy();
        CheckedWorkload checkedWorkload = new CheckedWorkload(nodeProcesses, name);
        checkedWorkload.awaitProgress();
        return checkedWorkload;
    }

    /** Waits until 60 more writes are acknowledged. */
    void awaitProgress() {
        clients.awaitAcknowledged(60);
    }

    /** Stops the load, and asserts that the history is linearizable and that there were never two leaders. */
    void verify() {
        clients.assertLinearizable();
        leaderPoller.assertNeverTwoLeaders();
    }

    @Override
    public void close() {
        clients.close();
        leaderPoller.close();
    }
}
