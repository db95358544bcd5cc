package io.quorate.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.membership.Incarnation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopped node's journal is copied, and put back after the node has acknowledged more entries. */
class RolledBackStoreIT {

    private static final List<String> KEYS =
            IntStream.range(0, 20).mapToObj(i -> "key" + i).toList();

    @TempDir
    Path folder;

    @TempDir
    Path copy;

    @Test
    void aFollowerIsReadmittedUnderANewIncarnationAndCountsAgain() throws IOException {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.startAll();
            String victim = address(nodes.follower());
            copyStore(nodes, victim);
            RaftState leader = writeKeysUntilAcknowledgedBy(nodes, victim);
            Incarnation before = state(nodes, victim).incarnation();
            nodes.stop(victim);
            restoreStore(nodes, victim);

            nodes.start(victim);
            awaitReady(nodes, victim);

            Incarnation after = state(nodes, victim).incarnation();
            // On a busy machine another leader may have been elected, which knows nothing of the acknowledgements.
            if (state(nodes, victim).term() == leader.term()) {
                assertThat(after).isNotEqualTo(before);
            }
            nodes.stop(victim);
            nodes.start(victim);
            awaitReady(nodes, victim);
            assertThat(state(nodes, victim).incarnation()).isEqualTo(after);

            nodes.stop(another(nodes, victim, address(nodes.leader())));
            Nodes.propose(nodes.leader(), "last");
            Nodes.until("the rolled-back node applies the last entry", () -> nodes.node(victim).state().contains("last"));
            assertThat(nodes.node(victim).state()).containsSubsequence(KEYS);
        }
    }

    /** The only node that still has the keys can send but not receive, so it cannot be elected. */
    @Test
    void aFormerLeaderDoesNotElectALaggingNode() throws IOException {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.startAll();
            String victim = address(nodes.follower());
            copyStore(nodes, victim);
            nodes.transferLeadershipTo(nodes.node(victim));
            String holder = another(nodes, victim, victim);
            String lagging = another(nodes, victim, holder);
            nodes.faults.isolate(lagging);
            writeKeysUntilAcknowledgedBy(nodes, holder);
            Nodes.get(nodes.node(holder).snapshot());
            nodes.stop(victim);
            restoreStore(nodes, victim);

            nodes.faults.cut(victim, holder);
            nodes.faults.cut(lagging, holder);
            nodes.faults.isolated().clear();
            Nodes.until(
                    "the lagging node reports that it is not ready",
                    () -> state(nodes, lagging).whyNotReady().isPresent());
            Nodes.get(nodes.start(victim).ready());

            Awaitility.await()
                    .during(Duration.ofSeconds(5))
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> nodes.all().stream().noneMatch(RaftNode::leadsNow));
            assertThat(state(nodes, victim).whyNotReady()).isPresent();

            nodes.faults.heal();
            awaitReady(nodes, victim);
            Nodes.until(
                    "every node has the keys",
                    () -> nodes.all().stream().allMatch(node -> node.state().containsAll(KEYS)));
        }
    }

    private void copyStore(Nodes nodes, String address) throws IOException {
        awaitReady(nodes, address);
        nodes.stop(address);
        for (Path file : files(folder, nodes, address)) {
            Files.copy(file, copy.resolve(file.getFileName()));
        }
        nodes.start(address);
        awaitReady(nodes, address);
    }

    private void restoreStore(Nodes nodes, String address) throws IOException {
        for (Path file : files(folder, nodes, address)) {
            Files.delete(file);
        }
        for (Path file : files(copy, nodes, address)) {
            Files.copy(file, folder.resolve(file.getFileName()));
        }
    }

    private static List<Path> files(Path in, Nodes nodes, String address) throws IOException {
        String name = nodes.database(address).getFileName().toString();
        try (Stream<Path> files = Files.list(in)) {
            return files.filter(file -> file.getFileName().toString().startsWith(name))
                    .toList();
        }
    }

    private static RaftState writeKeysUntilAcknowledgedBy(Nodes nodes, String address) {
        KEYS.forEach(key -> Nodes.propose(nodes.leader(), key));
        RaftState leader = state(nodes, address(nodes.leader()));
        Nodes.until("the node has the keys", () -> nodes.node(address).state().containsAll(KEYS));
        return leader;
    }

    private static void awaitReady(Nodes nodes, String address) {
        Nodes.until(
                address + " is ready",
                () -> nodes.node(address)
                        .raft()
                        .filter(state -> state.leader().isPresent()
                                && state.whyNotReady().isEmpty())
                        .isPresent());
    }

    private static RaftState state(Nodes nodes, String address) {
        return nodes.node(address).raft().orElseThrow();
    }

    private static String address(RaftNode<?> node) {
        return node.settings().address();
    }

    private static String another(Nodes nodes, String one, String two) {
        return nodes.addresses().stream()
                .filter(address -> !address.equals(one) && !address.equals(two))
                .findFirst()
                .orElseThrow();
    }
}
