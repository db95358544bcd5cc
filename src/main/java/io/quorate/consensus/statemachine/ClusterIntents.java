package io.quorate.consensus.statemachine;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.RequiredGtids;
import io.quorate.model.intent.ServerIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The stored {@link ClusterIntent} of each cluster that has one. Like the {@link ClusterRegistry}, it is kept under the
 * primary and moves with each promotion, so a cluster that has no ID yet can have an intent too.
 */
public record ClusterIntents(SortedMap<InstanceKey, ClusterIntent> byPrimary) {

    public static final ClusterIntents EMPTY = new ClusterIntents(TreePMap.empty());

    /** The index key of the intents that have entries for servers. */
    private static final Object UNFINISHED = true;

    public ClusterIntents {
        byPrimary = IndexedMap.of(byPrimary, ClusterIntents::indexKeys);
    }

    private static List<Object> indexKeys(ClusterIntent intent) {
        List<Object> keys = new ArrayList<>(intent.servers().keySet());
        keys.add(intent.recoveryUid());
        if (!intent.servers().isEmpty()) {
            keys.add(UNFINISHED);
        }
        return keys;
    }

    private IndexedMap<InstanceKey, ClusterIntent> indexed() {
        return IndexedMap.of(byPrimary, ClusterIntents::indexKeys);
    }

    public Optional<ClusterIntent> ofPrimary(InstanceKey primary) {
        return Optional.ofNullable(byPrimary.get(primary));
    }

    public Optional<RequiredGtids> requiredOf(InstanceKey primary) {
        return ofPrimary(primary).flatMap(ClusterIntent::required);
    }

    /** The intent that has an entry for the server. */
    public Optional<ClusterIntent> changing(InstanceKey server) {
        return indexed().find(server).findFirst();
    }

    public Optional<ServerIntent> entryOf(InstanceKey server) {
        return changing(server).flatMap(intent -> intent.server(server));
    }

    /** The intent to which this recovery, or an interrupted one that it resumes, was the last to add. */
    public Optional<ClusterIntent> of(RecoveryRecord recovery, RecoveryHistory history) {
        return history.attemptsUpTo(recovery).stream()
                .flatMap(attempt -> indexed().find(attempt.uid()))
                .reduce((earlier, later) -> later);
    }

    public Stream<InstanceKey> unfinishedServers() {
        return indexed().find(UNFINISHED).flatMap(intent -> intent.servers().keySet().stream());
    }

    /** Merges the update into its primary's intent. A server has an entry in at most one intent. */
    ClusterIntents with(ClusterIntent update) {
        ClusterIntents others = this;
        for (InstanceKey server : update.servers().keySet()) {
            others = others.withoutServer(server);
        }
        return others.put(others.ofPrimary(update.primary())
                .map(stored -> stored.mergedWith(update))
                .orElse(update));
    }

    ClusterIntents withoutServer(InstanceKey server) {
        return changing(server)
                .map(intent -> put(intent.without(List.of(server))))
                .orElse(this);
    }

    /** Does nothing without an intent. The change may name another primary. */
    ClusterIntents changed(Optional<ClusterIntent> intent, UnaryOperator<ClusterIntent> change) {
        return intent.map(stored -> new ClusterIntents(indexed().minus(stored.primary())).with(change.apply(stored)))
                .orElse(this);
    }

    ClusterIntents put(ClusterIntent intent) {
        return new ClusterIntents(
                intent.isEmpty() ? indexed().minus(intent.primary()) : indexed().plus(intent.primary(), intent));
    }

    /** Adopts a change of primary that no recovery has published. A candidate takes all servers of its recovery along. */
    ClusterIntents withPrimaryChanged(InstanceKey from, InstanceKey to) {
        return changed(
                ofPrimary(from),
                intent -> intent.withPrimary(
                        to,
                        intent.server(to)
                                .filter(entry -> entry.role() == ServerIntent.Role.CANDIDATE)
                                .map(ServerIntent::recoveryUid)
                                .orElse("")));
    }

    /** @param settled the servers whose entries the recovery has reached or given up */
    ClusterIntents withRecoveryEnded(RecoveryRecord recovery, List<InstanceKey> settled, RecoveryHistory history) {
        return changed(
                of(recovery, history),
                intent -> recovery.successor()
                        .map(successor -> recovery.kind().replacesPrimary()
                                ? intent.withPrimary(successor, recovery.uid())
                                : intent.withNewSource(successor, recovery.uid()))
                        .orElse(intent)
                        .without(settled));
    }

    /** An operator who removes the tag that announces work on a candidate cancels that work. */
    ClusterIntents withTagRemoved(InstanceKey server, String tag) {
        return entryOf(server)
                        .filter(entry -> CandidateTag.isCancelledByRemovalOf(entry, tag))
                        .isPresent()
                ? withoutServer(server)
                : this;
    }

    /** Drops what belongs to a forgotten server, or to a recovery whose record has expired. */
    ClusterIntents withoutExpired(RecoveryHistory history, Set<InstanceKey> monitoredServers) {
        ClusterIntents remaining = this;
        for (ClusterIntent intent : byPrimary.values()) {
            remaining = remaining.put(intent.without(intent.serversWhere(
                            entry -> history.recovery(entry.recoveryUid()).isEmpty()))
                    .without(intent.servers().keySet().stream()
                            .filter(key -> !monitoredServers.contains(key))
                            .toList())
                    .withRequired(intent.required()
                            .filter(required ->
                                    history.recovery(required.recoveryUid()).isPresent())));
        }
        return remaining;
    }
}
