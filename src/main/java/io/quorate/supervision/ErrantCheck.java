package io.quorate.supervision;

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
     * A replica that has transactions which its source's last probe lacks. They may be errant, or the source's probe
     * may just be older.
     *
     * @param executed the replica's GTID set at the time {@code probedAt}; to be compared with a later probe of the
     *     source
     * @param verified an earlier GTID set of the replica, after which the source has already been probed
     */
    private record Suspect(InstanceKey source, GtidSet executed, Instant readBy, Optional<GtidSet> verified) {}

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
    Observation fill(
            Observation probe,
            Map<InstanceKey, Observation> known,
            Function<InstanceKey, List<RecoveryRecord>> recoveries) {
        Channel channel = new Channel(
                probe.key(),
                probe.instance()
                        .flatMap(Instance::channel)
                        .map(ReplicationChannel::name)
                        .orElse(""));
        Optional<Suspect> before = Optional.ofNullable(suspects.remove(channel));
        Optional<Observation> source =
                probe.instance().flatMap(Instance::upstream).map(known::get);
        Optional<GtidSet> replicaGtids = executed(probe);
        Optional<GtidSet> sourceGtids = source.flatMap(ErrantCheck::executed);
        if (replicaGtids.isEmpty() || sourceGtids.isEmpty()) {
            return probe;
        }
        Instance instance = probe.instance().orElseThrow();
        Lineage lineage = lineage(instance, known, recoveries);
        Optional<GtidSet> errant = ErrantGtids.of(replicaGtids.get(), sourceGtids.get(), lineage);
        if (errant.filter(set -> !set.isEmpty()).isPresent()) {
            Suspect suspect = advance(before, probe, source.orElseThrow());
            suspects.put(channel, suspect);
            errant = ErrantGtids.confirmed(
                    replicaGtids.get(),
                    sourceGtids.get(),
                    lineage,
                    localWriters(instance, known, recoveries),
                    suspect.verified());
        }
        return errant.map(set ->
                        probe.withInstance(instance.withGtid(instance.gtid().withErrant(set))))
                .orElse(probe);
    }

    private static Optional<GtidSet> executed(Observation observation) {
        return observation.instance().flatMap(instance -> instance.gtid().executed());
    }

    private static Suspect advance(Optional<Suspect> before, Observation probe, Observation source) {
        Optional<Suspect> waiting = before.filter(suspect -> suspect.source().equals(source.key()));
        if (waiting.isPresent()
                && source.lastSeen().filter(waiting.get().readBy()::isBefore).isEmpty()) {
            return waiting.get();
        }
        return new Suspect(
                source.key(),
                executed(probe).orElseThrow(),
                probe.lastChecked().orElse(Instant.MAX),
                waiting.map(Suspect::executed));
    }

    /** The identities of the replica itself and of the primaries that its source has replaced. */
    private static Lineage localWriters(
            Instance replica,
            Map<InstanceKey, Observation> known,
            Function<InstanceKey, List<RecoveryRecord>> recoveries) {
        List<Instance> writers = new ArrayList<>(List.of(replica));
        for (RecoveryRecord recovery : replica.upstream().map(recoveries).orElse(List.of())) {
            if (recovery.kind().replacesPrimary() && recovery.successor().equals(replica.upstream())) {
                Optional.ofNullable(known.get(recovery.failure().key()))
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

    private static Lineage lineage(
            Instance instance,
            Map<InstanceKey, Observation> known,
            Function<InstanceKey, List<RecoveryRecord>> recoveries) {
        List<UUID> uuids = new ArrayList<>();
        List<Long> serverIds = new ArrayList<>();
        Set<InstanceKey> walked = new HashSet<>(Set.of(instance.key()));
        Optional<InstanceKey> at = instance.upstream();
        while (at.isPresent() && walked.add(at.get())) {
            Optional<Observation> seen = Optional.ofNullable(known.get(at.get()));
            Optional<Instance> ancestor = seen.flatMap(Observation::instance);
            ancestor.ifPresent(a -> {
                GtidSource.parseUuid(a.serverUuid()).ifPresent(uuids::add);
                a.group().flatMap(g -> GtidSource.parseUuid(g.groupName())).ifPresent(uuids::add);
                serverIds.add(a.serverId());
            });
            at = ancestor.flatMap(Instance::upstream)
                    .or(() -> seen.flatMap(s -> Promotions.replacedBy(s, recoveries.apply(s.key()))));
        }
        if (at.isPresent() && at.get().equals(instance.key())) {
            // With circular replication, the server's own transactions come back to it and are not errant.
            GtidSource.parseUuid(instance.serverUuid()).ifPresent(uuids::add);
            serverIds.add(instance.serverId());
        }
        instance.group().flatMap(g -> GtidSource.parseUuid(g.groupName())).ifPresent(uuids::add);
        return Lineage.none().withUuids(uuids).withServerIds(serverIds);
    }
}
