package io.quorate.operations.run;

import io.quorate.concurrent.Deadline;
import io.quorate.concurrent.Tasks;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterScope;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Probes servers in parallel, on the connections that the plan will use, and updates their topology with the results.
 *
 * @param limit after this time a server counts as unreachable, and its connection is closed
 */
public record TopologyProbe(ServerConnections connections, Tasks tasks, Duration limit) {

    /** Uses a timeout that suits an operator's request. */
    public TopologyProbe(ServerConnections connections, Tasks tasks) {
        this(connections, tasks, Duration.ofSeconds(10));
    }

    /**
     * Probes the given servers and returns the updated topology. Blocks for at most {@code timeout}. An unreachable
     * server stays in the topology, with a failed last probe.
     */
    public Topology refresh(Topology known, Collection<InstanceKey> keys) {
        Instant began = tasks.instant();
        Deadline deadline = tasks.deadline(limit);
        Map<InstanceKey, CompletableFuture<Observation>> probes = new TreeMap<>();
        for (InstanceKey key : new TreeSet<>(keys)) {
            known.member(key).ifPresent(member -> probes.put(key, tasks.fork(() -> probe(member, known, began))));
        }
        tasks.waitFor(CompletableFuture.allOf(probes.values().toArray(CompletableFuture[]::new)), deadline.left());
        List<Observation> observations = new ArrayList<>();
        for (Member member : known.members()) {
            CompletableFuture<Observation> probe = probes.get(member.key());
            if (probe == null) {
                observations.add(member.observation());
            } else if (probe.isDone() && !probe.isCompletedExceptionally()) {
                observations.add(tasks.await(probe));
            } else {
                observations.add(abort(member, began));
            }
        }
        return Topology.of(known.name(), observations, annotations(known));
    }

    private Observation probe(Member member, Topology known, Instant began) {
        Instance instance;
        try {
            instance = connections.to(member.key()).probe();
        } catch (ServerException e) {
            return member.observation().failed(e.failure(), began, tasks.instant());
        }
        Observation seen =
                member.observation().succeeded(withDerivedState(instance, member.instance()), began, tasks.instant());
        return member.observation().multiSource().isPresent() || ClusterScope.isMultiSource(instance)
                ? seen.viewedAs(
                        ClusterScope.of(known).view(seen.instance().orElseThrow()),
                        member.observation().isHome())
                : seen;
    }

    private Observation abort(Member member, Instant began) {
        Instant now = tasks.instant();
        connections.to(member.key()).close();
        String message = member.key() + " did not answer within " + limit.toSeconds() + " s";
        return member.observation().failed(new ProbeFailure(ProbeFailure.Kind.TIMEOUT, message, false), began, now);
    }

    /**
     * Copies the errant GTIDs and the Pseudo-GTID flag from the previous probe, because probing a single server cannot
     * determine them.
     */
    private static Instance withDerivedState(Instance seen, Optional<Instance> before) {
        GtidState fresh = seen.gtid();
        Instance marked = before.filter(Instance::usesPseudoGtid).isPresent() ? seen.withPseudoGtid(true) : seen;
        return before.flatMap(b -> b.gtid().errant())
                .map(errant -> marked.withGtid(fresh.withErrant(errant)))
                .orElse(marked);
    }

    static Function<InstanceKey, Annotations> annotations(Topology known) {
        return key -> known.member(key).map(Member::annotations).orElse(Annotations.NONE);
    }
}
