package io.quorate.service;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.KeyValueChange.Condition;
import io.quorate.consensus.statemachine.KeyValueChange.WriteKeyValues;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.route.publishing.PrimaryEntries;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.port.Ports;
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
 * Publishes the primary of each cluster in Quorate's key-value store. The entries are copied from there to external
 * stores.
 */
public record Publication(FleetLookup fleet, Changes changes, Ports ports, String keyPrefix) {

    /** The published entries, and the number of writable primaries that they describe. */
    public record PublishedEntries(int primaryCount, Map<String, String> pairs) {}

    /**
     * Publishes the writable primaries of the clusters. Refused while one of the clusters has a running recovery, or if
     * another primary is published for it while this request runs.
     */
    public CompletionStage<PublishedEntries> publish(Requester requester, Supplier<Collection<ClusterView>> clusters) {
        ObserveOnly.refuseUnlessDryRun(ports, requester);
        // Read the key versions before the DNS lookups. If a recovery publishes a primary during the lookups, the
        // version check then keeps this request from overwriting it.
        ReplicatedState initialState = fleet.state();
        List<CompletableFuture<Map<String, String>>> entryFutures = new ArrayList<>();
        List<Condition> versionConditions = new ArrayList<>();
        TreeSet<String> staleKeys = new TreeSet<>();

        for (ClusterView cluster : clusters.get()) {
            Optional<InstanceKey> primary = writablePrimary(cluster);
            if (primary.isPresent()) {
                describeRunningRecovery(cluster, initialState).ifPresent(Publication::refuse);
                String baseKey = keyPrefix.replaceAll("/+$", "") + "/" + cluster.alias();
                entryFutures.add(PrimaryEntries.of(ports.hostNames(), baseKey, primary.get())
                        .toCompletableFuture());
                versionConditions.add(
                        Condition.version(baseKey, initialState.keyValues().version(baseKey)));
                staleKeys.addAll(PrimaryEntries.keysUnder(baseKey));
            }
        }

        return CompletableFuture.allOf(entryFutures.toArray(CompletableFuture[]::new))
                .thenCompose(ignored -> {
                    Map<String, String> pairs = new LinkedHashMap<>();
                    entryFutures.forEach(entries -> pairs.putAll(entries.join()));
                    staleKeys.removeAll(pairs.keySet());
                    findInvalidKeyError(pairs).ifPresent(Publication::refuse);
                    PublishedEntries result = new PublishedEntries(entryFutures.size(), pairs);
                    return pairs.isEmpty()
                            ? CompletableFuture.completedFuture(result)
                            : changes.propose(
                                            requester,
                                            new WriteKeyValues(versionConditions, new TreeMap<>(pairs), staleKeys))
                                    .thenApply(state -> result);
                });
    }

    private static Optional<String> describeRunningRecovery(ClusterView cluster, ReplicatedState state) {
        return Claims.recoveryIn(state, cluster.topology())
                .map(recovery -> "recovery " + recovery.id() + " of " + cluster.alias()
                        + " is running and will publish the new primary; retry when it has ended");
    }

    private static Optional<String> findInvalidKeyError(Map<String, String> pairs) {
        return pairs.keySet().stream()
                .map(KeyValues::findKeyError)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /**
     * Returns the cluster's primary if it is reachable and writable. Reachability is checked because a dead primary
     * still appears writable in its last successful probe.
     */
    private static Optional<InstanceKey> writablePrimary(ClusterView cluster) {
        return cluster.topology().roots().stream()
                .filter(primary -> primary.instance().isPresent())
                .findFirst()
                .filter(Member::isLastCheckValid)
                .filter(primary -> !primary.instance().map(Instance::isReadOnly).orElse(true))
                .map(Member::key);
    }

    private static void refuse(String reason) {
        throw new Rejected(ProblemCode.REFUSED, "Cannot publish: " + reason);
    }
}
