package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterScope;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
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
 * @param timeout after this time a server counts as unreachable, and its connection is closed
 */
public record TopologyProbe(ServerConnections connections, Tasks tasks, Duration timeout) {

    private static final Duration RECONNECT_POLL_INTERVAL = Duration.ofMillis(50);

    /** Uses a timeout that suits an operator's request. */
    public TopologyProbe(ServerConnections connections, Tasks tasks) {
        this(connections, tasks, Duration.ofSeconds(10));
    }

    /**
     * Probes the given servers and returns the updated topology. Blocks for at most {@code timeout}. An unreachable
     * server stays in the topology, with a failed last probe.
     */
    public Topology refresh(Topology knownTopology, Collection<InstanceKey> keys) {
        Instant startedAt = tasks.instant();
        Deadline deadline = tasks.deadline(timeout);
        Map<InstanceKey, CompletableFuture<Observation>> probes = new TreeMap<>();
        for (InstanceKey key : new TreeSet<>(keys)) {
            knownTopology
                    .member(key)
                    .ifPresent(member -> probes.put(key, tasks.fork(() -> probe(member, knownTopology, startedAt))));
        }
        tasks.waitFor(CompletableFuture.allOf(probes.values().toArray(CompletableFuture[]::new)), deadline.remaining());
        List<Observation> observations = new ArrayList<>();
        for (Member member : knownTopology.members()) {
            CompletableFuture<Observation> probe = probes.get(member.key());
            if (probe == null) {
                observations.add(member.observation());
            } else if (probe.isDone() && !probe.isCompletedExceptionally()) {
                observations.add(tasks.await(probe));
            } else {
                observations.add(abort(member, startedAt));
            }
        }
        return Topology.of(knownTopology.name(), observations, annotations(knownTopology));
    }

    /**
     * As {@link #refresh}, but probes the replicas again that a forced reconnect may have stopped for a moment. A plan would
     * leave such a replica stopped, as if an operator had stopped it.
     */
    public Topology refreshAfterReconnects(Topology knownTopology, Collection<InstanceKey> keys, ReplicatedLog log) {
        Topology probed = refresh(knownTopology, keys);
        List<InstanceKey> halfStopped = keys.stream()
                .filter(key -> probed.member(key)
                        .flatMap(Member::channel)
                        .filter(channel -> channel.ioThread() == ThreadState.STOPPED
                                && channel.sqlThread().isRunning())
                        .isPresent())
                .toList();
        Deadline deadline = tasks.deadline(timeout);
        while (halfStopped.stream().anyMatch(key -> isReconnecting(key, log)) && !deadline.isExpired()) {
            tasks.sleep(RECONNECT_POLL_INTERVAL);
        }
        return halfStopped.isEmpty() ? probed : refresh(probed, halfStopped);
    }

    private static boolean isReconnecting(InstanceKey replica, ReplicatedLog log) {
        return log.state().recordOf(replica).has(ReconnectIntent.class);
    }

    private Observation probe(Member member, Topology knownTopology, Instant startedAt) {
        Instance instance;
        try {
            instance = connections.to(member.key()).probe();
        } catch (ServerException e) {
            return member.observation().failed(e.failure(), startedAt, tasks.instant());
        }
        Observation observation = member.observation()
                .succeeded(
                        withDerivedState(withLastingStall(instance, member), member.instance()),
                        startedAt,
                        tasks.instant());
        return member.observation().multiSource().isPresent() || ClusterScope.isMultiSource(instance)
                ? observation.withClusterView(
                        ClusterScope.of(knownTopology)
                                .view(observation.instance().orElseThrow()),
                        member.observation().isHomeCluster())
                : observation;
    }

    private Observation abort(Member member, Instant startedAt) {
        Instant now = tasks.instant();
        connections.to(member.key()).close();
        String message = member.key() + " did not answer within " + timeout.toSeconds() + " s";
        return member.observation().failed(new ProbeFailure(ProbeFailure.Kind.TIMEOUT, message, false), startedAt, now);
    }

    /** Most stalls show only in consecutive probes on one connection. */
    private static Instance withLastingStall(Instance probed, Member member) {
        Optional<ReplicaStall> stall = member.instance()
                .filter(earlier -> probed.impairments().replicaStall().isEmpty())
                .flatMap(earlier ->
                        earlier.impairments().replicaStall().filter(found -> found.persists(earlier, probed)));
        return stall.isEmpty()
                ? probed
                : probed.withImpairments(probed.impairments().withReplicaStall(stall));
    }

    /**
     * Copies the errant GTIDs and the Pseudo-GTID flag from the previous probe, because probing a single server cannot
     * determine them.
     */
    private static Instance withDerivedState(Instance probedInstance, Optional<Instance> previousInstance) {
        GtidState probedGtidState = probedInstance.gtid();
        Instance withPseudoGtidFlag =
                previousInstance.filter(Instance::usesPseudoGtid).isPresent()
                        ? probedInstance.withPseudoGtid(true)
                        : probedInstance;
        return previousInstance
                .flatMap(previous -> previous.gtid().errant())
                .map(errant -> withPseudoGtidFlag.withGtid(probedGtidState.withErrant(errant)))
                .orElse(withPseudoGtidFlag);
    }

    static Function<InstanceKey, Annotations> annotations(Topology knownTopology) {
        return key -> knownTopology.member(key).map(Member::annotations).orElse(Annotations.NONE);
    }
}
