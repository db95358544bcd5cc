package io.quorate.control.diagnose.supervision;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.ErrantGtids;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.Lineage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Finds a replica's errant transactions by comparing its probe with the probes of its sources. Not thread-safe. */
final class ErrantCheck {

    /**
     * A replica with transactions that its source did not have at the source's last probe. They may be errant, or that
     * probe may just be older than the replica's probe.
     *
     * @param executedGtids the replica's GTID set at the time {@code probedAt}; to be compared with a later probe of
     *     the source
     * @param gtidsBeforeSourceProbe an earlier GTID set of the replica, which was read before the source's latest probe
     *     and can therefore be compared with that probe
     */
    private record Suspect(
            InstanceKey source, GtidSet executedGtids, Instant probedAt, Optional<GtidSet> gtidsBeforeSourceProbe) {}

    /**
     * Identifies a replica's channel, because a multi-source replica is checked separately for each of its clusters.
     */
    private record Channel(InstanceKey replica, String name) {}

    private final Map<Channel, Suspect> suspects = new HashMap<>();

    /**
     * Returns the observation with its errant GTID set, computed from the latest probes of the replica's sources.
     *
     * @param recoveries gives the recoveries and takeovers that involve a server. They are needed when a source failed
     *     just after its promotion: its last probe then shows it as a replica, with fewer of the old primary's
     *     transactions than its replicas have
     */
    Observation withErrantGtids(
            Observation probe,
            Map<InstanceKey, Observation> latestObservations,
            Function<InstanceKey, List<RecoveryRecord>> recoveries) {
        Channel channel = new Channel(
                probe.key(), probe.channel().map(ReplicationChannel::name).orElse(""));
        Optional<Suspect> previousSuspect = Optional.ofNullable(suspects.remove(channel));
        Optional<Observation> source =
                probe.instance().flatMap(Instance::upstream).map(latestObservations::get);
        Optional<GtidSet> replicaGtids = executedGtids(probe);
        Optional<GtidSet> sourceGtids = source.flatMap(ErrantCheck::executedGtids);
        if (replicaGtids.isEmpty() || sourceGtids.isEmpty()) {
            return probe;
        }
        Instance instance = probe.instance().orElseThrow();
        Lineage lineage = ancestorLineage(instance, latestObservations, recoveries);
        Optional<GtidSet> errantGtids = ErrantGtids.of(replicaGtids.get(), sourceGtids.get(), lineage);
        if (errantGtids.filter(set -> !set.isEmpty()).isPresent()) {
            Suspect suspect = updateSuspect(previousSuspect, probe, source.orElseThrow());
            suspects.put(channel, suspect);
            errantGtids = ErrantGtids.confirmed(
                    replicaGtids.get(),
                    sourceGtids.get(),
                    lineage,
                    replicaAndReplacedPrimaries(instance, latestObservations, recoveries),
                    suspect.gtidsBeforeSourceProbe());
        }
        return errantGtids
                .map(set -> probe.withInstance(instance.withGtid(instance.gtid().withErrant(set))))
                .orElse(probe);
    }

    private static Optional<GtidSet> executedGtids(Observation observation) {
        return observation.instance().flatMap(Instance::executedGtids);
    }

    private static Suspect updateSuspect(Optional<Suspect> previousSuspect, Observation probe, Observation source) {
        Optional<Suspect> pendingSuspect =
                previousSuspect.filter(suspect -> suspect.source().equals(source.key()));
        if (pendingSuspect.isPresent()
                && source.lastSeen()
                        .filter(pendingSuspect.get().probedAt()::isBefore)
                        .isEmpty()) {
            return pendingSuspect.get();
        }
        return new Suspect(
                source.key(),
                executedGtids(probe).orElseThrow(),
                probe.lastChecked().orElse(Instant.MAX),
                pendingSuspect.map(Suspect::executedGtids));
    }

    /** The identities of the replica itself and of the primaries that its source has replaced. */
    private static Lineage replicaAndReplacedPrimaries(
            Instance replica,
            Map<InstanceKey, Observation> latestObservations,
            Function<InstanceKey, List<RecoveryRecord>> recoveries) {
        List<Instance> writers = new ArrayList<>(List.of(replica));
        for (RecoveryRecord recovery : replica.upstream().map(recoveries).orElse(List.of())) {
            if (recovery.kind().replacesPrimary() && recovery.successor().equals(replica.upstream())) {
                Optional.ofNullable(latestObservations.get(recovery.failure().key()))
                        .flatMap(Observation::instance)
                        .ifPresent(writers::add);
            }
        }
        return Lineage.none()
                .withUuids(writers.stream()
                        .flatMap(w -> GtidSource.parseUuid(w.serverUuid()).stream())
                        .toList())
                .withServerIds(writers.stream().map(Instance::serverId).toList());
    }

    private static boolean isBeingPromoted(Instance server, Function<InstanceKey, List<RecoveryRecord>> recoveries) {
        List<RecoveryRecord> running = server.upstream().map(recoveries).orElse(List.of()).stream()
                .filter(RecoveryRecord::isRunning)
                .toList();
        return Promotions.isBeingPromoted(server.key(), running);
    }

    private static Lineage ancestorLineage(
            Instance instance,
            Map<InstanceKey, Observation> latestObservations,
            Function<InstanceKey, List<RecoveryRecord>> recoveries) {
        List<UUID> uuids = new ArrayList<>();
        List<Long> serverIds = new ArrayList<>();
        Set<InstanceKey> visited = new HashSet<>(Set.of(instance.key()));
        Optional<InstanceKey> ancestorKey = instance.upstream();
        while (ancestorKey.isPresent() && visited.add(ancestorKey.get())) {
            Optional<Observation> ancestorObservation = Optional.ofNullable(latestObservations.get(ancestorKey.get()));
            Optional<Instance> ancestor = ancestorObservation.flatMap(Observation::instance);
            ancestor.ifPresent(a -> {
                GtidSource.parseUuid(a.serverUuid()).ifPresent(uuids::add);
                a.group().flatMap(g -> GtidSource.parseUuid(g.groupName())).ifPresent(uuids::add);
                serverIds.add(a.serverId());
            });
            ancestorKey = ancestor.flatMap(Instance::upstream)
                    .or(() -> ancestorObservation.flatMap(
                            s -> Promotions.replacedPrimaryOf(s, recoveries.apply(s.key()))));
        }
        // With circular replication, the server's own transactions come back to it. A takeover makes its target
        // writable before it removes that server's source.
        if (ancestorKey.equals(Optional.of(instance.key()))
                || (!instance.isReadOnly() && isBeingPromoted(instance, recoveries))) {
            GtidSource.parseUuid(instance.serverUuid()).ifPresent(uuids::add);
            serverIds.add(instance.serverId());
        }
        instance.group().flatMap(g -> GtidSource.parseUuid(g.groupName())).ifPresent(uuids::add);
        return Lineage.none().withUuids(uuids).withServerIds(serverIds);
    }
}
