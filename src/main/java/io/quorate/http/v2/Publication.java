package io.quorate.http.v2;

import io.quorate.http.Settings;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.publishing.HostNames;
import io.quorate.publishing.PrimaryEntries;
import io.quorate.readmodel.ClusterView;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.KeyValueChange.Condition;
import io.quorate.statemachine.KeyValueChange.WriteKeyValues;
import io.quorate.statemachine.KeyValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * What is published of the heads of clusters in the key-value store, for proxies and scripts; from there it is carried
 * into the stores outside.
 */
public final class Publication {

    private final HostNames hostNames;
    private final Supplier<ClusterState> state;
    private final String prefix;

    /** @param state as applied here */
    public Publication(HostNames hostNames, Supplier<ClusterState> state, Settings settings) {
        this.hostNames = hostNames;
        this.state = state;
        this.prefix = settings.registering().keyPrefix().replaceAll("/+$", "") + "/";
    }

    /**
     * What there is to publish.
     *
     * @param heads how many clusters have a head that takes writes
     * @param change what is to be agreed on; it takes no effect where somebody published meanwhile
     * @param objection why it must not be published; empty when it may
     */
    public record Pairs(int heads, Map<String, String> pairs, WriteKeyValues change, Optional<String> objection) {}

    /** @param clusters asked for after the state was read */
    public CompletionStage<Pairs> of(Supplier<Collection<ClusterView>> clusters) {
        // The state first: what a recovery publishes while heads are looked for is newer than what is found.
        ClusterState before = state.get();
        List<CompletableFuture<Map<String, String>>> found = new ArrayList<>();
        List<Condition> unchanged = new ArrayList<>();
        TreeSet<String> stale = new TreeSet<>();
        Optional<String> busy = Optional.empty();
        for (ClusterView cluster : clusters.get()) {
            Optional<InstanceKey> head = writableHead(cluster);
            if (head.isPresent()) {
                busy = busy.or(() -> running(cluster, before));
                String base = prefix + cluster.alias();
                found.add(PrimaryEntries.of(hostNames, base, head.get()).toCompletableFuture());
                unchanged.add(Condition.version(base, before.keyValues().version(base)));
                stale.addAll(PrimaryEntries.partsOf(base));
            }
        }
        Optional<String> objection = busy;
        return CompletableFuture.allOf(found.toArray(CompletableFuture[]::new)).thenApply(all -> {
            Map<String, String> pairs = new LinkedHashMap<>();
            found.forEach(some -> pairs.putAll(some.join()));
            stale.removeAll(pairs.keySet());
            return new Pairs(
                    found.size(),
                    pairs,
                    new WriteKeyValues(unchanged, new TreeMap<>(pairs), stale),
                    objection.or(() -> problem(pairs)));
        });
    }

    private static Optional<String> running(ClusterView cluster, ClusterState state) {
        return state.recoveries().recoveries().stream()
                .filter(RecoveryRecord::isRunning)
                .filter(r -> r.failure().clusterName().equals(cluster.name()))
                .findFirst()
                .map(r -> "recovery " + r.uid() + " of " + cluster.alias()
                        + " is running and will publish who takes over; ask again when it has ended");
    }

    private static Optional<String> problem(Map<String, String> pairs) {
        return pairs.keySet().stream()
                .map(KeyValues::problemWithKey)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** The first head that was probed, if it answers and takes writes: a dead one was writable when it was last seen. */
    private static Optional<InstanceKey> writableHead(ClusterView cluster) {
        return cluster.topology().heads().stream()
                .filter(head -> head.instance().isPresent())
                .findFirst()
                .filter(Member::isLastCheckValid)
                .filter(head -> !head.instance().map(Instance::isReadOnly).orElse(true))
                .map(Member::key);
    }
}
