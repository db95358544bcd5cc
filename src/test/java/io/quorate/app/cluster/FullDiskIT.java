package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node whose disk is full prints the reason and exits. The other nodes keep serving clients, and the node rejoins
 * once there is free space.
 */
@Tag(Rotation.TAG)
class FullDiskIT {

    private static final int NODE_COUNT = 3;
    private static final int DISK_MEGABYTES = 24;

    private final List<SmallDisk> disks = new ArrayList<>();

    @BeforeEach
    void mount() {
        SmallDisk.unavailabilityReason().ifPresent(Assumptions::abort);
        for (int i = 0; i < NODE_COUNT; i++) {
            disks.add(SmallDisk.mount(DISK_MEGABYTES));
        }
    }

    @AfterEach
    void unmount() {
        disks.forEach(SmallDisk::close);
    }

    @Test
    void aNodeWithAFullDiskExitsWithAnErrorMessageAndTheOthersKeepServing() {
        Map<Integer, Path> dataFolders = new HashMap<>();
        for (int i = 0; i < NODE_COUNT; i++) {
            dataFolders.put(i, disks.get(i).folder().resolve("data"));
        }
        try (Network network = new LoopbackNetwork(NODE_COUNT);
                QuorateCluster raftCluster = QuorateCluster.of(
                                network,
                                NodeOptions.fromClasspath(),
                                network.nodeHosts().stream()
                                        .map(NodeHost::peerAddress)
                                        .toList(),
                                dataFolders)
                        .start();
                CheckedWorkload checkedWorkload = CheckedWorkload.begin(raftCluster, "full-disk")) {
            ClusterNode follower = raftCluster.anyFollower();
            fillDiskAndAwaitExit(raftCluster, follower);
            checkedWorkload.awaitProgress();
            freeDiskAndRestart(raftCluster, follower);

            ClusterNode leader = raftCluster.leader();
            fillDiskAndAwaitExit(raftCluster, leader);
            raftCluster.awaitLeaderAmong(raftCluster.others(leader));
            checkedWorkload.awaitProgress();
            freeDiskAndRestart(raftCluster, leader);
            checkedWorkload.verify();
        }
    }

    /** The clients keep writing, so the node soon hits the full disk. */
    private void fillDiskAndAwaitExit(QuorateCluster raftCluster, ClusterNode node) {
        disks.get(node.number()).fill();
        raftCluster.await(node + " exits", () -> !node.isRunning());
        assertThat(node.process().exitValue()).isNotZero();
        assertThat(node.logOutput()).containsIgnoringCase("disk is full");
    }

    private void freeDiskAndRestart(QuorateCluster raftCluster, ClusterNode node) {
        disks.get(node.number()).deleteFillerFile();
        node.start();
        raftCluster.awaitHealthy();
    }
}
