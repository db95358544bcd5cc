package io.quorate.service;

import io.quorate.consensus.statemachine.RegistrationChange.SubmitPool;
import io.quorate.consensus.statemachine.Registrations.Pool;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Named sets of servers, such as those behind a load balancer. A pool expires unless it is submitted again. */
public record Pools(FleetLookup fleet, Changes changes, Duration expiry) {

    private static final int MAX_MEMBERS = 5_000;

    public SortedMap<String, Pool> activePools(ReplicatedState state) {
        SortedMap<String, Pool> pools = new TreeMap<>(state.registrations().pools());
        pools.values().removeIf(pool -> !fleet.now().isBefore(pool.expiresAt()));
        return pools;
    }

    /** Replaces the members. An empty list removes the pool. */
    public CompletionStage<Pool> submit(
            Requester requester,
            String name,
            List<String> servers,
            Function<String, CompletionStage<InstanceKey>> resolver) {
        if (servers.size() > MAX_MEMBERS) {
            throw Rejected.invalidField(
                    "instances", "has " + servers.size() + " servers; expected at most " + MAX_MEMBERS);
        }
        List<CompletableFuture<InstanceKey>> keys = servers.stream()
                .map(resolver)
                .map(CompletionStage::toCompletableFuture)
                .toList();
        return CompletableFuture.allOf(keys.toArray(CompletableFuture[]::new)).thenCompose(ignored -> {
            NavigableSet<InstanceKey> members = new TreeSet<>();
            keys.forEach(key -> members.add(key.join()));
            Instant now = fleet.now();
            return changes.propose(requester, new SubmitPool(name, members, now, now.plus(expiry)))
                    .thenApply(
                            state -> activePools(state).getOrDefault(name, new Pool(members, now, now.plus(expiry))));
        });
    }

    /** The highest known lag of the reachable servers, in seconds. A primary counts as zero. */
    public static Optional<Long> maxLag(Stream<Member> members) {
        return members.filter(Member::isLastCheckValid)
                .flatMap(member -> (member.isReplica() ? member.lag().seconds() : Optional.of(0L)).stream())
                .max(Long::compare);
    }
}
