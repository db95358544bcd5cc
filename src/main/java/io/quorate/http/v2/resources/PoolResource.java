package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.NOT_SET;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.api.v2.PoolDocument;
import io.quorate.api.v2.PoolDocument.PoolRequest;
import io.quorate.http.Rejected;
import io.quorate.http.Settings;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.Texts;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.readmodel.ClusterView;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.RegistrationChange.SubmitPool;
import io.quorate.statemachine.Registrations.Pool;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Servers that scripts name together. */
final class PoolResource {

    /** A longer list is no pool but a mistake, or worse. */
    private static final int MOST_MEMBERS = 5_000;

    private final Finding finding;
    private final Changes changes;
    private final Settings settings;

    PoolResource(Finding finding, Changes changes, Settings settings) {
        this.finding = finding;
        this.changes = changes;
        this.settings = settings;
    }

    List<Endpoint> endpoints() {
        String pool = "pools/:pool";
        return List.of(
                Endpoint.get("pools", "All pools, by name")
                        .answersPage(PoolDocument.class)
                        .by(call -> list(call, key -> true)),
                Endpoint.get(pool, "One pool")
                        .answers(PoolDocument.class)
                        .mayFail(NOT_SET)
                        .by(call -> Reply.of(pool(changes.state(), call.path("pool"))
                                .orElseThrow(
                                        () -> new Rejected(NOT_SET, "there is no pool '" + call.path("pool") + "'")))),
                Endpoint.put(pool, "Sets the members of a pool, or renews its life")
                        .takes(PoolRequest.class)
                        .answers(PoolDocument.class)
                        .mayFail(UNRESOLVABLE_NAME)
                        .canBeTried()
                        .asks(this::put),
                Endpoint.delete(pool, "Removes a pool; nothing happens when there is none")
                        .answersNothing()
                        .canBeTried()
                        .asks(this::remove),
                Endpoint.get("clusters/:cluster/pools", "Pools with servers of a cluster, and those of its servers")
                        .answersPage(PoolDocument.class)
                        .mayFail(UNKNOWN_CLUSTER)
                        .by(this::ofCluster));
    }

    private Reply ofCluster(Call call) {
        ClusterView cluster = finding.cluster(call);
        return list(call, key -> cluster.member(key).isPresent());
    }

    private Reply list(Call call, Predicate<InstanceKey> shown) {
        Instant now = finding.now();
        List<PoolDocument> pools = changes.state().registrations().pools().entrySet().stream()
                .filter(pool -> now.isBefore(pool.getValue().expiresAt()))
                .map(pool -> document(pool, shown))
                .filter(pool -> !pool.instances().isEmpty())
                .toList();
        return Paging.byName(call, pools, PoolDocument::name, pool -> pool);
    }

    private Optional<PoolDocument> pool(ClusterState state, String name) {
        return Optional.ofNullable(state.registrations().pools().get(name))
                .filter(pool -> finding.now().isBefore(pool.expiresAt()))
                .map(pool -> document(Map.entry(name, pool), key -> true));
    }

    private PoolDocument document(Map.Entry<String, Pool> pool, Predicate<InstanceKey> shown) {
        List<InstanceKey> members =
                pool.getValue().members().stream().filter(shown).toList();
        return new PoolDocument(
                pool.getKey(),
                members.stream().map(InstanceKey::toString).toList(),
                pool.getValue().registeredAt(),
                pool.getValue().expiresAt(),
                lag(members));
    }

    /** A primary lags behind nobody; a replica that does not tell is left out. */
    private Optional<Long> lag(Collection<InstanceKey> members) {
        return members.stream()
                .flatMap(key -> finding.view().member(key).stream())
                .filter(Member::isLastCheckValid)
                .flatMap(member -> (member.isReplica() ? member.lag().seconds() : Optional.of(0L)).stream())
                .max(Long::compare);
    }

    private CompletionStage<Reply> put(Call call) {
        String name = Texts.required("pool", call.path("pool"));
        List<String> given = call.body(PoolRequest.class).instances();
        if (given.isEmpty() || given.size() > MOST_MEMBERS) {
            throw Texts.body("instances", "has " + given.size() + " servers; expected 1 to " + MOST_MEMBERS);
        }
        if (given.stream().anyMatch(Objects::isNull)) {
            throw Texts.body("instances", "has an element that is null; expected host:port");
        }
        List<CompletableFuture<InstanceKey>> keys = new ArrayList<>();
        given.forEach(text -> keys.add(finding.key("instances", text).toCompletableFuture()));
        return CompletableFuture.allOf(keys.toArray(CompletableFuture[]::new)).thenCompose(all -> {
            NavigableSet<InstanceKey> members = new TreeSet<>();
            keys.forEach(key -> members.add(key.join()));
            Instant now = finding.now();
            Instant until = now.plus(settings.registering().poolExpiry());
            return changes.make(
                    call,
                    new SubmitPool(name, members, now, until),
                    (state, id) -> Reply.of(pool(state, name)
                            .orElseGet(() -> document(Map.entry(name, new Pool(members, now, until)), key -> true))));
        });
    }

    private CompletionStage<Reply> remove(Call call) {
        Instant now = finding.now();
        return changes.make(
                call, new SubmitPool(call.path("pool"), new TreeSet<>(), now, now), (state, id) -> Reply.nothing());
    }
}
