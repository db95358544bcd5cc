package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.shared.NodeTable;
import io.quorate.consensus.journal.shared.NodeTable.Heartbeat;
import io.quorate.consensus.journal.shared.NodeTable.Identity;
import io.quorate.consensus.journal.shared.SharedStore;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The Quorate processes that use the shared backend, as last read from it. The log's thread refreshes the list; any
 * thread may read it.
 */
final class NodeRegistry {

    private static final Duration FORGET_AFTER = Duration.ofHours(1);

    private final Identity self;
    private volatile List<Heartbeat> heartbeats = List.of();

    private volatile List<String> problems = List.of();

    NodeRegistry(Identity self) {
        this.self = self;
    }

    Identity self() {
        return self;
    }

    /** Sets the codes of the failed health checks that the next heartbeats announce. */
    void setHealthProblems(List<String> codes) {
        problems = List.copyOf(codes);
    }

    void writeHeartbeat(SharedStore store, long appliedIndex) {
        NodeTable.writeHeartbeat(store, self, appliedIndex, problems);
    }

    void refresh(SharedStore store) {
        heartbeats = store.run(NodeTable::read);
    }

    /** Deletes the row of at most one process that has been down for a long time or was replaced by a restart. */
    void removeObsolete(SharedStore store) {
        heartbeats.stream()
                .filter(row -> !row.isActive() && (row.age().compareTo(FORGET_AFTER) > 0 || isReplaced(row)))
                .findFirst()
                .ifPresent(row -> NodeTable.remove(store, row.node().token()));
    }

    private boolean isReplaced(Heartbeat row) {
        return !row.node().equals(self)
                && heartbeats.stream()
                        .anyMatch(other -> other.age().compareTo(row.age()) < 0
                                && other.node().name().equals(row.node().name())
                                && other.node().uri().equals(row.node().uri()));
    }

    List<Heartbeat> members() {
        return heartbeats.stream().filter(row -> !isReplaced(row)).toList();
    }

    /** The active nodes, the one with the most recent heartbeat first. */
    Stream<Identity> activeNodes() {
        return members().stream()
                .filter(Heartbeat::isActive)
                .sorted(Comparator.comparing(Heartbeat::age))
                .map(Heartbeat::node);
    }

    Optional<Identity> byToken(String token) {
        return heartbeats.stream()
                .map(Heartbeat::node)
                .filter(node -> node.token().equals(token))
                .findFirst();
    }

    String nameOf(String token) {
        return byToken(token).map(Identity::name).orElse(token);
    }
}
