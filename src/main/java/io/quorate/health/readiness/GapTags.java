package io.quorate.health.readiness;

import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.Topology;
import io.quorate.model.health.CutBinaryLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Records a replica's gap (transactions that it skipped) in the {@code incomplete-data} tag, because later probes may
 * no longer show the gap. On MariaDB, the GTID position advances past the gap. On MySQL, a lagging replica cannot be
 * compared with the end of its source's binary log. The tag is removed once the gap is provably filled.
 */
final class GapTags {

    /** A gap, and the probe that first showed it. */
    private record GapObservation(ReplicationGap gap, Optional<Instant> probedAt) {}

    private Map<InstanceKey, GapObservation> gapObservations = Map.of();

    /**
     * For each MariaDB server, the last probe in which it had no source. Once a server that was restored from a
     * backup starts to replicate, its GTID position no longer shows which transactions it really has.
     */
    private Map<InstanceKey, Instance> probesWithoutSource = Map.of();

    /** For each server whose tagged gap has its own GTIDs, the last probe that showed the gap to be open. */
    private Map<InstanceKey, Instance> probesWithOwnGap = Map.of();

    /**
     * Returns the tag changes that the latest probes call for. Call with all clusters, once per periodic check.
     *
     * @param hasNewProbe false for a server that has no new probe; its earlier findings are kept unchanged
     */
    synchronized List<RecordChange> tagChanges(Collection<Topology> clusters, Predicate<Member> hasNewProbe) {
        Map<InstanceKey, GapObservation> nextGapObservations = new HashMap<>();
        Map<InstanceKey, Instance> nextProbesWithoutSource = new HashMap<>();
        Map<InstanceKey, Instance> nextProbesWithOwnGap = new HashMap<>();
        List<RecordChange> tagChanges = new ArrayList<>();
        for (Topology topology : clusters) {
            for (Member member : topology.members()) {
                if (!member.isLastCheckValid()) {
                    continue;
                }
                if (!hasNewProbe.test(member)) {
                    carryOver(member.key(), gapObservations, nextGapObservations);
                    carryOver(member.key(), probesWithoutSource, nextProbesWithoutSource);
                    carryOver(member.key(), probesWithOwnGap, nextProbesWithOwnGap);
                    continue;
                }
                Instance server = member.instance().orElseThrow();
                if (awaitsOwnTransactions(member, topology)) {
                    // The server has skipped nothing yet, and its rejoin fetches what it lacks.
                    nextProbesWithoutSource.put(member.key(), server);
                    continue;
                }
                Optional<ReplicationGap> skippedGap = gapSkippedAtReplicationStart(member, server, topology);
                if (!server.isReplica() && server.version().isMariaDb()) {
                    nextProbesWithoutSource.put(member.key(), server);
                } else if (skippedGap.isPresent() && !member.record().has(IncompleteData.class)) {
                    // Keep the earlier probe until the tag is stored, because the proposal can fail.
                    nextProbesWithoutSource.put(member.key(), probesWithoutSource.getOrDefault(member.key(), server));
                }
                Optional<ReplicationGap> confirmedGap = confirmedGap(member, topology, nextGapObservations);
                Optional<ReplicationGap> divergence = divergenceByLocalWrite(member, server, nextProbesWithOwnGap);
                tagChange(
                                member,
                                server,
                                topology,
                                divergence.or(() -> confirmedGap).or(() -> skippedGap))
                        .ifPresent(tagChanges::add);
            }
        }
        gapObservations = nextGapObservations;
        probesWithoutSource = nextProbesWithoutSource;
        probesWithOwnGap = nextProbesWithOwnGap;
        return tagChanges;
    }

    private static boolean awaitsOwnTransactions(Member member, Topology topology) {
        return topology.sourceOf(member.key())
                .flatMap(Member::instance)
                .flatMap(Instance::executedGtids)
                .flatMap(held -> CutBinaryLog.transactionsToFetch(member, held))
                .isPresent();
    }

    private static <T> void carryOver(
            InstanceKey key, Map<InstanceKey, T> previousFindings, Map<InstanceKey, T> nextFindings) {
        T finding = previousFindings.get(key);
        if (finding != null) {
            nextFindings.put(key, finding);
        }
    }

    /**
     * The server's gap, once a second probe has confirmed it. One probe is not enough, because a probe does not read
     * all its values atomically. The exception is a MariaDB replica that is about to skip events with its own
     * server ID: the gap could be invisible by the next probe, so it counts at once.
     */
    private Optional<ReplicationGap> confirmedGap(
            Member member, Topology topology, Map<InstanceKey, GapObservation> nextGapObservations) {
        Optional<ReplicationGap> gap =
                ReplicationGaps.observedGapOf(member, topology).filter(ReplicationGap::isPermanent);
        GapObservation previousObservation = gapObservations.get(member.key());
        if (gap.isEmpty()) {
            // Keep the earlier observation. On a source that takes writes, the gap is visible only if the replica
            // was probed after the source.
            if (previousObservation != null
                    && !previousObservation.gap().isFilledOn(member.instance().orElseThrow())) {
                nextGapObservations.put(member.key(), previousObservation);
            }
            return gap;
        }
        if (gap.get().kind() == ReplicationGap.Kind.OWN_SERVER_ID) {
            return gap;
        }
        GapObservation currentObservation =
                new GapObservation(gap.get(), member.observation().lastSeen());
        nextGapObservations.put(member.key(), currentObservation);
        return gap.filter(detectedGap -> previousObservation != null
                && !previousObservation.probedAt().equals(currentObservation.probedAt())
                && detectedGap.missing().contains(previousObservation.gap().missing()));
    }

    /**
     * The transactions that a restored MariaDB server skipped when it started to replicate, because they carry its own
     * server ID. With an empty binary log this can happen entirely between two probes, so the check uses the last probe
     * from before the server had a source.
     */
    private Optional<ReplicationGap> gapSkippedAtReplicationStart(Member member, Instance server, Topology topology) {
        return Optional.ofNullable(probesWithoutSource.get(member.key()))
                .filter(earlierProbe -> earlierProbe.serverId() == server.serverId()
                        && earlierProbe.uptime().compareTo(server.uptime()) <= 0)
                .flatMap(earlierProbe -> topology.sourceOf(member.key())
                        .flatMap(Member::instance)
                        .flatMap(Instance::executedGtids)
                        .flatMap(sourceGtids -> ReplicationGaps.ofOwnServerId(earlierProbe, sourceGtids)))
                .filter(gap -> !gap.isFilledOn(server));
    }

    /**
     * Replication skips a server's own transactions, and a restore needs a restart. If such a gap closes without a restart or
     * a new server ID, a local write has reused its GTIDs.
     */
    private Optional<ReplicationGap> divergenceByLocalWrite(
            Member member, Instance server, Map<InstanceKey, Instance> nextProbesWithOwnGap) {
        ReplicationGap gap = IncompleteData.recordedGap(member)
                .filter(tagged -> !tagged.reusableBy(server).isEmpty())
                .orElse(null);
        if (gap == null) {
            return Optional.empty();
        }
        if (!gap.isFilledOn(server)) {
            nextProbesWithOwnGap.put(member.key(), server);
            return Optional.empty();
        }
        Instance earlier = probesWithOwnGap.get(member.key());
        if (earlier == null
                || earlier.serverId() != server.serverId()
                || earlier.uptime().compareTo(server.uptime()) > 0) {
            return Optional.empty();
        }
        // Keep the earlier probe until the tag is stored, because the proposal can fail.
        nextProbesWithOwnGap.put(member.key(), earlier);
        return Optional.of(ReplicationGap.diverged());
    }

    /**
     * The change to the server's tag, if any. If the server is also incomplete for another reason, such as a filter,
     * the tag gets a value without GTIDs. Such a tag is never removed automatically.
     */
    private static Optional<RecordChange> tagChange(
            Member member, Instance server, Topology topology, Optional<ReplicationGap> detectedGap) {
        Optional<ReplicationGap> taggedGap = IncompleteData.recordedGap(member);
        if (taggedGap.isEmpty()) {
            boolean hasOtherReason = member.record().has(IncompleteData.class);
            return detectedGap.map(
                    gap -> putGapTag(member, hasOtherReason ? ReplicationGap.withUnknownTransactions() : gap));
        }
        if (taggedGap.get().missing().isEmpty()) {
            return Optional.empty();
        }
        if (topology.primary()
                .flatMap(primary -> IncompleteData.describeFilterBetween(member, primary, topology))
                .isPresent()) {
            return Optional.of(putGapTag(member, ReplicationGap.withUnknownTransactions()));
        }
        return taggedGap
                .filter(gap -> gap.isFilledOn(server))
                .map(filledGap -> detectedGap
                        .map(gap -> putGapTag(member, gap))
                        .orElseGet(() -> RecordChange.remove(member.key(), member.record(), IncompleteData.class)
                                .orElseThrow()));
    }

    private static RecordChange putGapTag(Member member, ReplicationGap gap) {
        return RecordChange.put(member, IncompleteData.of(gap));
    }
}
