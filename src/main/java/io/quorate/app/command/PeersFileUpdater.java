package io.quorate.app.command;

import io.quorate.app.kv.PeersFile;
import io.quorate.app.node.Node;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.consensus.log.NodeClusterStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps {@code peers.json} up to date while a node runs. Uses its own thread. */
final class PeersFileUpdater implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(PeersFileUpdater.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Node node;
    private final PeersFile file;
    private List<String> writtenMemberIds = List.of();

    private PeersFileUpdater(Node node, PeersFile file) {
        this.node = node;
        this.file = file;
    }

    static void start(Node node, Path folder) {
        PeersFileUpdater updater = new PeersFileUpdater(node, new PeersFile(folder));
        var _ = PeriodicTask.newDaemonScheduler("peers-file")
                .scheduleWithFixedDelay(updater, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void run() {
        writtenMemberIds = writeIfChanged();
    }

    private List<String> writeIfChanged() {
        List<String> memberIds =
                node.nodeCluster().map(nodeCluster -> nodeCluster.status().members()).orElse(List.of()).stream()
                        .map(NodeClusterStatus.MemberStatus::id)
                        .toList();
        if (memberIds.isEmpty() || memberIds.equals(writtenMemberIds)) {
            return writtenMemberIds;
        }
        try {
            file.write(memberIds);
            return memberIds;
        } catch (IOException e) {
            LOG.warn("peers.json could not be written: {}", e.getMessage());
            return writtenMemberIds;
        }
    }
}
