package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.NOT_SET;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.consensus.statemachine.Registrations.Pool;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.RequestFields;
import io.quorate.model.InstanceKey;
import io.quorate.service.FleetLookup;
import io.quorate.service.Pools;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.PoolDocument;
import io.quorate.service.api.v2.PoolDocument.PoolRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Pools: named sets of servers, such as those behind one load balancer. */
record PoolResource(FleetLookup fleet, Pools pools) {

    List<Endpoint> endpoints() {
        String poolPath = "pools/:pool";
        return List.of(
                Endpoint.get("pools", "All pools, by name")
                        .returnsPage(PoolDocument.class)
                        .handledBy(call -> list(call, key -> true)),
                Endpoint.get(poolPath, "One pool")
                        .returns(PoolDocument.class)
                        .mayFailWith(NOT_SET)
                        .handledBy(call -> Reply.of(pool(fleet.state(), call.path("pool"))
                                .orElseThrow(
                                        () -> new Rejected(NOT_SET, "there is no pool '" + call.path("pool") + "'")))),
                Endpoint.put(poolPath, "Sets or renews the members of a pool")
                        .takes(PoolRequest.class)
                        .returns(PoolDocument.class)
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .handledAsyncBy(this::put),
                Endpoint.delete(poolPath, "Removes a pool, if it exists")
                        .returnsNoContent()
                        .supportsDryRun()
                        .handledAsyncBy(this::remove),
                Endpoint.get("clusters/:cluster/pools", "Pools, limited to the servers of one cluster")
                        .returnsPage(PoolDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::listForCluster));
    }

    private Reply listForCluster(Call call) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        return list(call, key -> cluster.member(key).isPresent());
    }

    private Reply list(Call call, Predicate<InstanceKey> filter) {
        List<PoolDocument> documents = pools.activePools(fleet.state()).entrySet().stream()
                .map(pool -> document(pool, filter))
                .filter(pool -> !pool.instances().isEmpty())
                .toList();
        return Paging.byName(call, documents, PoolDocument::name, pool -> pool);
    }

    private Optional<PoolDocument> pool(ReplicatedState state, String name) {
        return Optional.ofNullable(pools.activePools(state).get(name))
                .map(pool -> document(Map.entry(name, pool), key -> true));
    }

    private PoolDocument document(Map.Entry<String, Pool> pool, Predicate<InstanceKey> filter) {
        List<InstanceKey> members =
                pool.getValue().members().stream().filter(filter).toList();
        return new PoolDocument(
                pool.getKey(),
                members.stream().map(InstanceKey::toString).toList(),
                pool.getValue().registeredAt(),
                pool.getValue().expiresAt(),
                Pools.maxLag(members.stream().flatMap(key -> fleet.view().member(key).stream())));
    }

    private CompletionStage<Reply> put(Call call) {
        String name = RequestFields.required("pool", call.path("pool"));
        List<String> instanceNames = call.body(PoolRequest.class).instances();
        if (instanceNames.isEmpty()) {
            throw Rejected.invalidField("instances", "is empty; expected at least one server");
        }
        if (instanceNames.stream().anyMatch(Objects::isNull)) {
            throw Rejected.invalidField("instances", "has an element that is null; expected host:port");
        }
        return pools.submit(call, name, instanceNames, text -> fleet.resolveKey("instances", text))
                .thenApply(pool -> Reply.of(document(Map.entry(name, pool), key -> true)));
    }

    private CompletionStage<Reply> remove(Call call) {
        return pools.submit(call, call.path("pool"), List.of(), fleet::resolveKey)
                .thenApply(ignored -> Reply.noContent());
    }
}
