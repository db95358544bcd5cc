package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Rotation;
import io.quorate.consensus.raft.core.RaftSettings;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that are wiped, copied, isolated, added, removed or far behind. */
@Tag(Rotation.TAG)
class RaftNodeLifecycleIT {

    @TempDir
    Path folder;

    @Test
    void aWipedNodeIsReplacedAndVotesAgain() throws IOException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> wipedNode = nodes.follower();
            InProcessNodes.propose(nodes.leader(), "one");
            String address = wipedNode.settings().address();
            nodes.stop(address);
            deleteDatabase(nodes, address);
            nodes.start(address);
            InProcessNodes.waitUntil("the wiped node is a voter again", () -> isVoter(nodes, address));
            assertThat(nodes.node(address).state()).containsExactly("one");
            assertThat(nodes.leader()
                            .raftState()
                            .orElseThrow()
                            .configuration()
                            .orElseThrow()
                            .voters())
                    .hasSize(3);
        }
    }

    /** The isolated node's log holds a bootstrap entry that was never committed. */
    @Test
    void aNodeIsolatedDuringBootstrapJoinsTheClusterThatTheOthersFormed() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.faults.isolateFirstLeader();
            nodes.addresses().forEach(nodes::start);
            InProcessNodes.waitUntil(
                    "the first leader is isolated",
                    () -> !nodes.faults.isolatedAddresses().isEmpty());
            String firstLeader = nodes.faults.isolatedAddresses().iterator().next();
            InProcessNodes.waitUntil(
                    "another node is the leader",
                    () -> !nodes.leader().settings().address().equals(firstLeader));
            InProcessNodes.propose(nodes.leader(), "one");
            nodes.faults.heal();
            InProcessNodes.waitUntil(
                    "the first leader has the new leader's log",
                    () -> nodes.node(firstLeader).state().equals(List.of("one")));
            InProcessNodes.waitUntil("the node is a voter", () -> isVoter(nodes, firstLeader));
        }
    }

    /**
     * The isolated node bootstraps while only one other node is running. The third node starts later and becomes the
     * leader.
     */
    @Test
    void aNodeIsolatedDuringBootstrapJoinsALeaderThatItNeverHeardFrom() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.faults.isolateFirstLeader();
            nodes.start(nodes.addresses().get(0));
            nodes.start(nodes.addresses().get(1));
            InProcessNodes.waitUntil(
                    "the first leader is isolated",
                    () -> !nodes.faults.isolatedAddresses().isEmpty());
            String firstLeader = nodes.faults.isolatedAddresses().iterator().next();
            RaftNode<List<String>> lateNode = nodes.start(nodes.addresses().get(2));
            InProcessNodes.waitUntil(
                    "the other two nodes have bootstrapped a cluster",
                    () -> nodes.allNodes().stream()
                            .filter(node -> !node.settings().address().equals(firstLeader))
                            .allMatch(node -> node.leaderInfo().leader().isPresent()));
            nodes.transferLeadershipTo(lateNode);
            InProcessNodes.propose(lateNode, "one");
            nodes.faults.heal();
            InProcessNodes.waitUntil(
                    "the first leader has the new leader's log",
                    () -> nodes.node(firstLeader).state().equals(List.of("one")));
            InProcessNodes.waitUntil("the node is a voter", () -> isVoter(nodes, firstLeader));
        }
    }

    @Test
    void concurrentMembershipChangesAreSerialized() throws IOException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            RaftNode<List<String>> follower = nodes.follower();
            List<CompletableFuture<Void>> answers = new ArrayList<>();
            for (int priority = 1; priority <= 5; priority++) {
                for (RaftNode<List<String>> node : List.of(leader, follower)) {
                    NodeId nodeId = node.settings().node();
                    answers.add(node.changeMembership(new MembershipChange.SetPriority(nodeId, priority))
                            .toCompletableFuture());
                }
            }
            CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new)).join();
            assertThat(leader.raftState()
                            .orElseThrow()
                            .configuration()
                            .orElseThrow()
                            .members())
                    .filteredOn(member -> member.priority() == 5)
                    .hasSize(2);
        }
    }

    @Test
    void aNodeStartedOnACopyOfAnotherNodesDatabaseIsReadmitted() throws IOException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            InProcessNodes.propose(nodes.leader(), "one");
            String firstAddress = nodes.addresses().get(0);
            String secondAddress = nodes.addresses().get(1);
            nodes.stop(firstAddress);
            nodes.stop(secondAddress);
            deleteDatabase(nodes, firstAddress);
            Files.copy(nodes.database(secondAddress), nodes.database(firstAddress));
            copyIfExists(nodes, secondAddress, firstAddress, "-wal");
            nodes.start(secondAddress);
            nodes.start(firstAddress);
            InProcessNodes.waitUntil("the node is admitted with a new incarnation", () -> isVoter(nodes, firstAddress));
            assertThat(nodes.node(firstAddress).state()).containsExactly("one");
        }
    }

    @Test
    void aNodeGetsANewIncarnationIfItsJournalIsOlderThanItsMarkerFile() throws IOException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.addresses().forEach(address -> nodes.start(address, settings -> withDataFolder(settings)));
            InProcessNodes.propose(nodes.leader(), "one");
            String address = nodes.follower().settings().address();
            InProcessNodes.waitUntil("the follower is admitted as a voter", () -> isVoter(nodes, address));
            Object oldIncarnation = incarnation(nodes, address);
            nodes.stop(address);
            Path backup = folder.resolve("backup.db");
            Files.copy(nodes.database(address), backup);
            nodes.start(address, settings -> withDataFolder(settings));
            InProcessNodes.propose(nodes.leader(), "two");
            InProcessNodes.waitUntil(
                    "the follower has applied both entries",
                    () -> nodes.node(address).state().size() == 2);
            InProcessNodes.awaitResult(nodes.node(address).takeSnapshot());
            InProcessNodes.waitUntil("the marker file records a log index", () -> logIndexInMarkerFile(address) > 0);
            nodes.stop(address);
            deleteDatabase(nodes, address);
            Files.copy(backup, nodes.database(address));
            nodes.start(address, settings -> withDataFolder(settings));
            InProcessNodes.waitUntil("the follower is admitted as a voter", () -> isVoter(nodes, address));
            assertThat(incarnation(nodes, address)).isNotEqualTo(oldIncarnation);
            assertThat(nodes.node(address).state()).containsExactly("one", "two");
        }
    }

    private long logIndexInMarkerFile(String address) {
        Path marker = folder.resolve("data-" + address.substring(address.indexOf(':') + 1))
                .resolve("raft-quorate.marker");
        try {
            return Long.parseLong(Files.readAllLines(marker).get(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RaftNodeSettings withDataFolder(RaftNodeSettings settings) {
        Path dataFolder = folder.resolve("data-" + settings.advertisedPort());
        try {
            Files.createDirectories(dataFolder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return RaftNodeSettingsFixtures.withDataFolder(settings, dataFolder);
    }

    private static Object incarnation(InProcessNodes nodes, String address) {
        return nodes.leader()
                .raftState()
                .orElseThrow()
                .configuration()
                .orElseThrow()
                .member(new NodeId(address))
                .flatMap(Member::incarnation)
                .orElseThrow();
    }

    @Test
    void aLeaderWithoutAMajorityStepsDownAndRefusesRequests() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            String address = leader.settings().address();
            nodes.addresses().stream()
                    .filter(other -> !other.equals(address))
                    .toList()
                    .forEach(nodes::stop);
            InProcessNodes.waitUntil(
                    "the leader steps down", () -> !leader.leaderInfo().isSelf());
            assertThat(leader.holdsLeaderLease()).isFalse();
            assertThatThrownBy(() -> InProcessNodes.proposeOnce(leader, "lost")).isInstanceOf(NotProposed.class);
            assertThatThrownBy(() -> InProcessNodes.awaitResult(leader.readBarrier()))
                    .isInstanceOf(NotProposed.class);
        }
    }

    @Test
    void anIsolatedLeaderIsReplacedAndRejoinsAsAFollower() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            // Until all nodes are admitted, there may be no majority without the leader.
            InProcessNodes.waitUntil(
                    "all peers are admitted",
                    () -> nodes.leader().raftState().orElseThrow().peers().values().stream()
                            .allMatch(peer -> peer.isAdmitted()));
            InProcessNodes.propose(nodes.leader(), "zero");
            RaftNode<List<String>> oldLeader = nodes.leader();
            nodes.faults.isolate(oldLeader.settings().address());
            InProcessNodes.waitUntil(
                    "another node is the leader",
                    () -> nodes.allNodes().stream().anyMatch(n -> n != oldLeader && n.holdsLeaderLease()));
            assertThat(oldLeader.holdsLeaderLease()).isFalse();
            InProcessNodes.propose(nodes.leader(), "one");
            nodes.faults.heal();
            InProcessNodes.waitUntil(
                    "the old leader has caught up", () -> oldLeader.state().equals(List.of("zero", "one")));
        }
    }

    @Test
    void aLaggingNodeReceivesASnapshotInChunks() {
        RaftSettings frequentSnapshots = snapshotsEvery(20);
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.addresses()
                    .forEach(address -> nodes.start(address, settings -> settings.withRaft(frequentSnapshots)));
            String laggingAddress = nodes.follower().settings().address();
            nodes.stop(laggingAddress);
            String padding = "x".repeat(20_000);
            for (int i = 0; i < 100; i++) {
                InProcessNodes.propose(nodes.leader(), padding + i);
            }
            InProcessNodes.waitUntil(
                    "the leader has compacted its log",
                    () -> nodes.leader().raftState().orElseThrow().log().firstIndex() > 50);
            RaftNode<List<String>> restartedNode =
                    nodes.start(laggingAddress, settings -> settings.withRaft(frequentSnapshots));
            InProcessNodes.waitUntil(
                    "the lagging node has all 100 entries",
                    () -> restartedNode.state().size() == 100);
            nodes.stop(laggingAddress);
            RaftNode<List<String>> nodeAfterSecondRestart =
                    nodes.start(laggingAddress, settings -> settings.withRaft(frequentSnapshots));
            InProcessNodes.awaitResult(nodeAfterSecondRestart.ready());
            assertThat(nodeAfterSecondRestart.state()).hasSizeGreaterThan(50);
        }
    }

    @Test
    void aJoiningNodeCanTakeOverLeadershipAndRemoveTheOldLeader() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 1)) {
            nodes.startAll();
            RaftNode<List<String>> oldLeader = nodes.leader();
            InProcessNodes.propose(oldLeader, "one");
            String secondAddress = "127.0.0.1:" + FreePort.allocate();
            RaftNode<List<String>> joiningNode = nodes.start(
                    secondAddress,
                    settings -> RaftNodeSettingsFixtures.withWaitToJoin(
                            RaftNodeSettingsFixtures.defaults("127.0.0.1", settings.advertisedPort(), List.of())
                                    .withRaft(InProcessNodes.FAST_SETTINGS)));
            Member learner = new Member(
                    new NodeId(secondAddress),
                    Optional.empty(),
                    Suffrage.LEARNER,
                    0,
                    new TreeMap<>(Map.of(RaftNodeSettings.ADDRESS, secondAddress)));
            changeMembership(oldLeader, new MembershipChange.AddLearner(learner));
            InProcessNodes.waitUntil("the node is a voter", () -> isVoter(nodes, secondAddress));
            assertThat(joiningNode.state()).containsExactly("one");
            nodes.transferLeadershipTo(joiningNode);
            changeMembership(
                    joiningNode,
                    new MembershipChange.Remove(oldLeader.settings().node()));
            assertThat(InProcessNodes.propose(joiningNode, "two")).isEqualTo("2");
        }
    }

    @Test
    void aRemovedNodeIsNotifiedAndCanBeAddedAgain() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            RaftNode<List<String>> removedNode = nodes.follower();
            String address = removedNode.settings().address();
            changeMembership(
                    leader, new MembershipChange.Remove(removedNode.settings().node()));
            InProcessNodes.waitUntil(
                    "the node learns of its removal",
                    () -> removedNode.removalMessage().isPresent());
            assertThat(removedNode.removalMessage().orElseThrow())
                    .contains(address + ", was removed from the Raft cluster")
                    .contains("quorate raft add " + address);
            InProcessNodes.waitUntil(
                    "the removed node has no leader",
                    () -> removedNode.leaderInfo().leader().isEmpty());
            assertThatThrownBy(() -> InProcessNodes.proposeOnce(removedNode, "lost"))
                    .isInstanceOf(NotProposed.class)
                    .hasMessage(removedNode.removalMessage().orElseThrow());
            assertThat(InProcessNodes.propose(leader, "one")).isEqualTo("1");

            changeMembership(
                    leader,
                    new MembershipChange.AddLearner(new Member(
                            new NodeId(address),
                            Optional.empty(),
                            Suffrage.LEARNER,
                            0,
                            new TreeMap<>(Map.of(RaftNodeSettings.ADDRESS, address)))));
            InProcessNodes.waitUntil("the removed node is a voter again", () -> isVoter(nodes, address));
            assertThat(removedNode.removalMessage()).isEmpty();
            assertThat(removedNode.state()).containsExactly("one");
        }
    }

    /** By default, Docker sends SIGKILL ten seconds after SIGTERM. */
    @Test
    void aNodeShutsDownWithinTenSecondsWhenItsPeersAreDown() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.addresses().forEach(address -> nodes.start(address, RaftNodeSettingsFixtures::withAkkaCluster));
            InProcessNodes.waitUntil(
                    "all three nodes are up in the Akka cluster",
                    () -> nodes.addresses().stream().allMatch(address -> nodes.akkaClusterSize(address) == 3));
            nodes.stop(nodes.addresses().get(0));
            nodes.stop(nodes.addresses().get(1));
            long startNanos = System.nanoTime();
            nodes.shutDownGracefully(nodes.addresses().get(2));
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(Duration.ofSeconds(10));
        }
    }

    /** An invalid address is now refused, but Raft logs of earlier versions may contain one. */
    @Test
    void aMemberWithAnInvalidAddressDoesNotPreventStartup() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            nodes.start(address, RaftNodeSettingsFixtures::withAkkaCluster);
            changeMembership(
                    nodes.leader(),
                    new MembershipChange.AddLearner(new Member(
                            new NodeId("invalid-member"),
                            Optional.empty(),
                            Suffrage.LEARNER,
                            0,
                            new TreeMap<>(Map.of(RaftNodeSettings.ADDRESS, "node_4:1")))));
            nodes.stop(address);
            nodes.start(address, RaftNodeSettingsFixtures::withAkkaCluster);
            InProcessNodes.waitUntil("the node has joined its Akka cluster", () -> nodes.akkaClusterSize(address) == 1);
            assertThat(InProcessNodes.propose(nodes.leader(), "one")).isEqualTo("1");
        }
    }

    @Test
    void membershipFollowsAChangedNodeList() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 4)) {
            List<String> oldList = nodes.addresses().subList(0, 3);
            List<String> newList = nodes.addresses().subList(1, 4);
            oldList.forEach(address -> nodes.start(address, settings -> withNodeList(settings, oldList)));
            InProcessNodes.propose(nodes.leader(), "one");
            InProcessNodes.waitUntil(
                    "the node list is recorded in the Raft log",
                    () -> nodes.leader().stateAtIndex().index() >= 3);
            for (String address : oldList) {
                nodes.stop(address);
                if (newList.contains(address)) {
                    nodes.start(address, settings -> withNodeList(settings, newList));
                }
            }
            nodes.start(newList.get(2), settings -> withNodeList(settings, newList));
            InProcessNodes.waitUntil(
                    "the voters match the new node list",
                    () -> voterIds(nodes.leader())
                            .equals(newList.stream().sorted().toList()));
            assertThat(nodes.leader().state()).containsExactly("one");
        }
    }

    @Test
    void nodesWithDifferentNodeListsDoNotBootstrap() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 2)) {
            String unstartedAddress = "127.0.0.1:" + FreePort.allocate();
            nodes.start(nodes.addresses().get(0));
            nodes.start(
                    nodes.addresses().get(1),
                    settings -> withNodeList(
                            settings,
                            List.of(nodes.addresses().get(0), nodes.addresses().get(1), unstartedAddress)));
            InProcessNodes.awaitResult(nodes.node(0).ready());
            InProcessNodes.awaitResult(nodes.node(1).ready());
            assertThatThrownBy(() -> InProcessNodes.proposeOnce(nodes.node(0), "one"))
                    .isInstanceOf(NotProposed.class);
            assertThat(nodes.node(0).raftState().orElseThrow().configurationIndex())
                    .isZero();
        }
    }

    @Test
    void aDamagedDatabaseStopsTheNodeWithRepairInstructions() throws IOException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 1)) {
            nodes.startAll();
            for (int i = 0; i < 50; i++) {
                InProcessNodes.propose(nodes.leader(), "searchable entry " + i);
            }
            String address = nodes.addresses().get(0);
            nodes.stop(address);
            byte[] bytes = Files.readAllBytes(nodes.database(address));
            String text = new String(bytes, StandardCharsets.ISO_8859_1);
            // Corrupt every occurrence, because unused SQLite pages may hold copies of the entry.
            for (int offset = text.indexOf("searchable entry 7");
                    offset >= 0;
                    offset = text.indexOf("searchable entry 7", offset + 1)) {
                bytes[offset] ^= 1;
            }
            Files.write(nodes.database(address), bytes);
            RaftNode<List<String>> node = nodes.start(address);
            assertThat(InProcessNodes.awaitResult(node.failed()))
                    .contains(nodes.database(address).getFileName().toString())
                    .contains("move")
                    .contains("rebuild");
            assertThat(node.holdsLeaderLease()).isFalse();
        }
    }

    private static void changeMembership(RaftNode<List<String>> node, MembershipChange change) {
        InProcessNodes.retryUntilAccepted(
                () -> Optional.ofNullable(InProcessNodes.awaitResult(node.changeMembership(change))));
    }

    private static RaftNodeSettings withNodeList(RaftNodeSettings settings, List<String> nodeList) {
        return RaftNodeSettingsFixtures.defaults("127.0.0.1", settings.advertisedPort(), nodeList)
                .withRaft(InProcessNodes.FAST_SETTINGS);
    }

    private static List<String> voterIds(RaftNode<?> node) {
        return node.raftState().orElseThrow().configuration().orElseThrow().voters().stream()
                .map(member -> member.id().text())
                .toList();
    }

    /**
     * Whether the node has committed the leader's configuration, is a voter in it, and is admitted with its current
     * incarnation.
     */
    private static boolean isVoter(InProcessNodes nodes, String address) {
        var raft = nodes.node(address).raftState();
        Optional<Configuration> configuration = raft.flatMap(state -> state.configuration());
        return configuration.isPresent()
                && configuration.get().isVoter(new NodeId(address))
                && raft.orElseThrow().commitIndex() >= raft.orElseThrow().configurationIndex()
                && nodes.leader()
                        .raftState()
                        .map(state ->
                                state.configurationIndex() == raft.orElseThrow().configurationIndex()
                                        && (nodes.leader() == nodes.node(address)
                                                || isAdmitted(state.peers().get(new NodeId(address)))))
                        .orElse(false);
    }

    private static boolean isAdmitted(
            io.quorate.consensus.raft.core.@org.jspecify.annotations.Nullable PeerStatus status) {
        return status != null && status.isAdmitted();
    }

    private static RaftSettings snapshotsEvery(int entries) {
        RaftSettings defaults = RaftSettings.of(Duration.ofMillis(500));
        return new RaftSettings(
                defaults.electionTimeout(),
                defaults.heartbeat(),
                defaults.lease(),
                defaults.leaseReads(),
                defaults.maxAppendBytes(),
                defaults.maxAppendEntries(),
                defaults.maxInflightMessages(),
                defaults.maxInflightBytes(),
                defaults.maxPendingProposals(),
                defaults.maxPendingBytes(),
                entries,
                defaults.snapshotBytes(),
                entries / 4);
    }

    private static void deleteDatabase(InProcessNodes nodes, String address) throws IOException {
        for (String suffix : List.of("", "-wal", "-shm", ".lock")) {
            Files.deleteIfExists(Path.of(nodes.database(address) + suffix));
        }
    }

    private static void copyIfExists(InProcessNodes nodes, String from, String to, String suffix) throws IOException {
        Path source = Path.of(nodes.database(from) + suffix);
        if (Files.exists(source)) {
            Files.copy(source, Path.of(nodes.database(to) + suffix));
        }
    }
}
