package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.run.TopologyProbe;
import io.quorate.model.Annotations;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.PrimaryRole;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the current state of servers for a running recovery. Thread-safe. */
public record RecoveryProbes(RecoveryContext context) {

    /** The timeout for reading the end of a binary log; long enough for a busy server. */
    private static final Duration BINLOG_END_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Probes a server that may be down or hung. Uses a new connection, so that no other step waits behind the probe.
     *
     * @return empty, with the reason in the timeline, if the server does not answer within the timeout
     */
    public Optional<Instance> probe(InstanceKey key, Duration timeout) {
        try (ServerGateway server = context.gateways().withTimeout(key, timeout)) {
            return Optional.of(server.probe());
        } catch (ServerException e) {
            context.record(key + " is unreachable: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Runs {@link #probe} in parallel, and returns the servers that answered, in the given order. */
    public Map<InstanceKey, Instance> probeAll(List<InstanceKey> keys, Duration timeout) {
        List<Optional<Instance>> answers = context.tasks().inParallel(keys, key -> probe(key, timeout));
        Map<InstanceKey, Instance> instances = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            InstanceKey key = keys.get(i);
            answers.get(i).ifPresent(server -> instances.put(key, server));
        }
        return instances;
    }

    /**
     * Returns the topology with new observations of these servers, probed in parallel on the recovery's connections.
     */
    public Topology refresh(Topology knownTopology, Collection<InstanceKey> keys, Duration timeout) {
        return new TopologyProbe(context.connections(), context.tasks(), timeout).refresh(knownTopology, keys);
    }

    /** As {@link #refresh}, but first adds those of the servers that have left the topology. */
    public Topology refreshWith(Topology knownTopology, Collection<InstanceKey> keys, Duration timeout) {
        return refresh(withServers(knownTopology, keys, key -> Optional.empty()), keys, timeout);
    }

    /** Adds those of the servers that have left the topology, each with its last observation if there is one. */
    public Topology withServers(
            Topology knownTopology,
            Collection<InstanceKey> keys,
            Function<InstanceKey, Optional<Observation>> lastObservation) {
        List<Observation> observations = Stream.concat(
                        knownTopology.members().stream().map(Member::observation),
                        keys.stream()
                                .filter(key -> knownTopology.member(key).isEmpty())
                                .map(key -> lastObservation.apply(key).orElseGet(() -> Observation.unprobed(key))))
                .toList();
        Function<InstanceKey, Annotations> stored = context.state().annotationsIn(knownTopology.name());
        return Topology.of(
                knownTopology.name(),
                observations,
                key -> knownTopology.member(key).map(Member::annotations).orElseGet(() -> stored.apply(key)));
    }

    /** A server without a source forms a topology of its own, and takes its replicas out of the recovery's topology. */
    public List<InstanceKey> recordedReplicasOf(InstanceKey source) {
        return context.state().fleet().lastKnown().values().stream()
                .filter(server -> server.profile().channels().stream()
                        .anyMatch(channel -> channel.source().equals(source)))
                .map(LastKnownServer::key)
                .sorted()
                .toList();
    }

    /**
     * Returns the topology with the primary's current {@link PrimaryRole}, the settings that it had before a restart. The topology
     * from the diagnosis may predate that entry. If the entry is not committed yet, it is derived from the server's last stored state.
     */
    public Topology withCurrentRole(Topology probedTopology, InstanceKey primary) {
        ReplicatedState state = context.state();
        Optional<PrimaryRole> role = state.recordOf(primary)
                .get(PrimaryRole.class)
                .or(() -> Optional.ofNullable(state.fleet().lastKnown().get(primary))
                        .flatMap(lastKnownState -> probedTopology
                                .member(primary)
                                .flatMap(member ->
                                        PrimaryRole.interruptedByRestart(lastKnownState, member.observation()))));
        return Topology.of(
                probedTopology.name(),
                probedTopology.members().stream().map(Member::observation).toList(),
                key -> {
                    Annotations annotations =
                            probedTopology.member(key).map(Member::annotations).orElse(Annotations.NONE);
                    return key.equals(primary) ? annotations.with(PrimaryRole.class, role) : annotations;
                });
    }

    /**
     * Reads in the background where a new source's binary log ends, for hooks that repoint further replicas. A failure
     * is recorded in the timeline and does not fail the recovery.
     */
    public CompletionStage<BinlogCoordinates> readBinlogEnd(InstanceKey successor) {
        return context.tasks().fork(() -> {
            try (ServerGateway server = context.services().gateways().withTimeout(successor, BINLOG_END_TIMEOUT)) {
                return server.readBinlogEnd().orElse(BinlogCoordinates.NONE);
            } catch (ServerException e) {
                return unknownBinlogEnd(successor, e);
            }
        });
    }

    /** Like {@link #readBinlogEnd}, but needs no login. No step may use the server's connection meanwhile. */
    public CompletionStage<BinlogCoordinates> readBinlogEndOnOpenConnection(InstanceKey successor) {
        return context.tasks().fork(() -> {
            try {
                return TimedQuery.run(context, successor, BINLOG_END_TIMEOUT, ServerGateway::readBinlogEnd)
                        .orElse(BinlogCoordinates.NONE);
            } catch (ServerException | TimeoutException e) {
                return unknownBinlogEnd(successor, e);
            }
        });
    }

    private BinlogCoordinates unknownBinlogEnd(InstanceKey successor, Exception error) {
        context.record("the binary log position of " + successor + " is not known: " + error.getMessage());
        return BinlogCoordinates.NONE;
    }
}
