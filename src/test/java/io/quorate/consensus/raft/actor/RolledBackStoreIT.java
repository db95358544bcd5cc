package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.membership.Incarnation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopped node's journal is backed up, and the backup is restored after the node has acknowledged more entries. */
@Tag(Rotation.TAG)
class RolledBackStoreIT {

    private static final List<String> ENTRIES =
            IntStream.range(0, 20).mapToObj(i -> "entry" + i).toList();

    @TempDir
    Path folder;

    @TempDir
    Path backupFolder;

    @Test
    void aRolledBackFollowerIsReadmittedUnderANewIncarnation() throws IOException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            String rolledBackNode = address(nodes.follower());
            backUpStore(nodes, rolledBackNode);
            RaftState leaderState = proposeEntriesAndWaitUntilAppliedOn(nodes, rolledBackNode);
            Incarnation oldIncarnation = raftState(nodes, rolledBackNode).incarnation();
            nodes.stop(rolledBackNode);
            restoreStore(nodes, rolledBackNode);

            nodes.start(rolledBackNode);
            awaitReady(nodes, rolledBackNode);

            Incarnation newIncarnation = raftState(nodes, rolledBackNode).incarnation();
            // On a busy machine another leader may have been elected, which knows nothing of the acknowledgements.
            if (raftState(nodes, rolledBackNode).term() == leaderState.term()) {
                assertThat(newIncarnation).isNotEqualTo(oldIncarnation);
            }
            nodes.stop(rolledBackNode);
            nodes.start(rolledBackNode);
            awaitReady(nodes, rolledBackNode);
            assertThat(raftState(nodes, rolledBackNode).incarnation()).isEqualTo(newIncarnation);

            nodes.stop(addressOtherThan(nodes, rolledBackNode, address(nodes.leader())));
            InProcessNodes.propose(nodes.leader(), "last");
            InProcessNodes.waitUntil(
                    "the rolled-back node applies the last entry",
                    () -> nodes.node(rolledBackNode).state().contains("last"));
            assertThat(nodes.node(rolledBackNode).state()).containsSubsequence(ENTRIES);
        }
    }

    /** The only node that still has the entries can send but not receive, so it cannot be elected. */
    @Test
    void aRolledBackLeaderDoesNotHelpElectALaggingNode() throws IOException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            String rolledBackNode = address(nodes.follower());
            backUpStore(nodes, rolledBackNode);
            nodes.transferLeadershipTo(nodes.node(rolledBackNode));
            String nodeWithEntries = addressOtherThan(nodes, rolledBackNode, rolledBackNode);
            String laggingNode = addressOtherThan(nodes, rolledBackNode, nodeWithEntries);
            nodes.faults.isolate(laggingNode);
            proposeEntriesAndWaitUntilAppliedOn(nodes, nodeWithEntries);
            InProcessNodes.awaitResult(nodes.node(nodeWithEntries).takeSnapshot());
            nodes.stop(rolledBackNode);
            restoreStore(nodes, rolledBackNode);

            nodes.faults.cut(rolledBackNode, nodeWithEntries);
            nodes.faults.cut(laggingNode, nodeWithEntries);
            nodes.faults.isolatedAddresses().clear();
            InProcessNodes.waitUntil(
                    "the lagging node reports that it is not ready",
                    () -> raftState(nodes, laggingNode).notReadyReason().isPresent());
            InProcessNodes.awaitResult(nodes.start(rolledBackNode).ready());

            Awaitility.await()
                    .during(Duration.ofSeconds(5))
                    .atMost(InProcessNodes.TIMEOUT)
                    .until(() -> nodes.allNodes().stream().noneMatch(RaftNode::holdsLeaderLease));
            assertThat(raftState(nodes, rolledBackNode).notReadyReason()).isPresent();

            nodes.faults.heal();
            awaitReady(nodes, rolledBackNode);
            InProcessNodes.waitUntil(
                    "every node has the entries",
                    () -> nodes.allNodes().stream()
                            .allMatch(node -> node.state().containsAll(ENTRIES)));
        }
    }

    private void backUpStore(InProcessNodes nodes, String address) throws IOException {
        awaitReady(nodes, address);
        nodes.stop(address);
        for (Path file : databaseFiles(folder, nodes, address)) {
            Files.copy(file, backupFolder.resolve(file.getFileName()));
        }
        nodes.start(address);
        awaitReady(nodes, address);
    }

    private void restoreStore(InProcessNodes nodes, String address) throws IOException {
        for (Path file : databaseFiles(folder, nodes, address)) {
            Files.delete(file);
        }
        for (Path file : databaseFiles(backupFolder, nodes, address)) {
            Files.copy(file, folder.resolve(file.getFileName()));
        }
    }

    private static List<Path> databaseFiles(Path directory, InProcessNodes nodes, String address) throws IOException {
        String name = nodes.database(address).getFileName().toString();
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith(name))
                    .toList();
        }
    }

    private static RaftState proposeEntriesAndWaitUntilAppliedOn(InProcessNodes nodes, String address) {
        ENTRIES.forEach(entry -> InProcessNodes.propose(nodes.leader(), entry));
        RaftState leaderState = raftState(nodes, address(nodes.leader()));
        InProcessNodes.waitUntil(
                "the node has the entries", () -> nodes.node(address).state().containsAll(ENTRIES));
        return leaderState;
    }

    private static void awaitReady(InProcessNodes nodes, String address) {
        InProcessNodes.waitUntil(
                address + " is ready",
                () -> nodes.node(address)
                        .raftState()
                        .filter(state -> state.leader().isPresent()
                                && state.notReadyReason().isEmpty())
                        .isPresent());
    }

    private static RaftState raftState(InProcessNodes nodes, String address) {
        return nodes.node(address).raftState().orElseThrow();
    }

    private static String address(RaftNode<?> node) {
        return node.settings().address();
    }

    private static String addressOtherThan(InProcessNodes nodes, String firstExcluded, String secondExcluded) {
        return nodes.addresses().stream()
                .filter(address -> !address.equals(firstExcluded) && !address.equals(secondExcluded))
                .findFirst()
                .orElseThrow();
    }
}
