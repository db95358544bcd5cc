package io.quorate.readiness;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.Topology;
import io.quorate.recovery.plan.IncompleteData;
import io.quorate.statemachine.MetadataChange;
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
 * no longer show the gap. A MariaDB position moves past a gap, and a lagging MySQL replica cannot be compared with the
 * end of its source's log. Removes such a tag once the gap is provably filled.
 */
final class GapTags {

    /** A gap, and the probe that first showed it. */
    private record Sighting(ReplicationGap gap, Optional<Instant> probed) {}

    private Map<InstanceKey, Sighting> sightings = Map.of();

    /**
     * The last probes of MariaDB servers without a source. A restored server shows which transactions it really has
     * only until it starts to replicate.
     */
    private Map<InstanceKey, Instance> unattached = Map.of();

    /**
     * Returns the tag changes that the latest probes call for. Call with all clusters, once per round.
     *
     * @param isExamined false for a server that has no new probe; its earlier findings are kept unchanged
     */
    synchronized List<MetadataChange> changes(Collection<Topology> clusters, Predicate<Member> isExamined) {
        Map<InstanceKey, Sighting> nextSightings = new HashMap<>();
        Map<InstanceKey, Instance> nextUnattached = new HashMap<>();
        List<MetadataChange> changes = new ArrayList<>();
        for (Topology topology : clusters) {
            for (Member member : topology.members()) {
                if (!member.isLastCheckValid()) {
                    continue;
                }
                if (!isExamined.test(member)) {
                    carryOver(member.key(), sightings, nextSightings);
                    carryOver(member.key(), unattached, nextUnattached);
                    continue;
                }
                Instance server = member.instance().orElseThrow();
                Optional<ReplicationGap> skipped = skippedOnAttaching(member, server, topology);
                if (!server.isReplica() && server.version().isMariaDb()) {
                    nextUnattached.put(member.key(), server);
                } else if (skipped.isPresent() && !member.annotations().tags().containsKey(ReplicationGap.TAG)) {
                    // Keep the earlier probe until the tag is stored, because the proposal can fail.
                    nextUnattached.put(member.key(), unattached.getOrDefault(member.key(), server));
                }
                Optional<ReplicationGap> confirmed = confirmed(member, topology, nextSightings);
                change(member, server, topology, confirmed.or(() -> skipped)).ifPresent(changes::add);
            }
        }
        sightings = nextSightings;
        unattached = nextUnattached;
        return changes;
    }

    private static <T> void carryOver(InstanceKey key, Map<InstanceKey, T> before, Map<InstanceKey, T> after) {
        T finding = before.get(key);
        if (finding != null) {
            after.put(key, finding);
        }
    }

    /**
     * The server's gap, once a second probe has confirmed it. One probe is not enough, because a probe does not read
     * all its values atomically. The exception is a MariaDB replica that is about to skip events with its own
     * server ID: the gap could be invisible by the next probe, so it counts at once.
     */
    private Optional<ReplicationGap> confirmed(
            Member member, Topology topology, Map<InstanceKey, Sighting> nextSightings) {
        Optional<ReplicationGap> gap =
                ReplicationGaps.observed(member, topology).filter(ReplicationGap::isPermanent);
        Sighting before = sightings.get(member.key());
        if (gap.isEmpty()) {
            // Keep the earlier observation. While the source takes writes, each new probe of the source hides the gap
            // until the replica's next probe.
            if (before != null && !before.gap().isFilledOn(member.instance().orElseThrow())) {
                nextSightings.put(member.key(), before);
            }
            return gap;
        }
        if (gap.get().kind() == ReplicationGap.Kind.OWN_SERVER_ID) {
            return gap;
        }
        Sighting now = new Sighting(gap.get(), member.observation().lastSeen());
        nextSightings.put(member.key(), now);
        return gap.filter(found -> before != null
                && !before.probed().equals(now.probed())
                && found.missing().contains(before.gap().missing()));
    }

    /**
     * The transactions that a restored MariaDB server skipped when it started to replicate, because they carry its own
     * server ID. With an empty binary log this can happen entirely between two probes, so the check uses the last probe
     * from before the server had a source.
     */
    private Optional<ReplicationGap> skippedOnAttaching(Member member, Instance server, Topology topology) {
        return Optional.ofNullable(unattached.get(member.key()))
                .filter(before -> before.serverId() == server.serverId()
                        && before.uptime().compareTo(server.uptime()) <= 0)
                .flatMap(before -> topology.sourceOf(member.key())
                        .flatMap(Member::instance)
                        .flatMap(source -> source.gtid().executed())
                        .flatMap(offered -> ReplicationGaps.ofOwnServerId(before, offered)))
                .filter(gap -> !gap.isFilledOn(server));
    }

    /**
     * The change to the server's tag, if any. If the server is also incomplete for another reason, such as a filter,
     * the tag gets a value without GTIDs, which only an operator can remove.
     */
    private static Optional<MetadataChange> change(
            Member member, Instance server, Topology topology, Optional<ReplicationGap> found) {
        Optional<ReplicationGap> tagged = ReplicationGap.tagged(member.annotations());
        if (tagged.isEmpty()) {
            boolean hasOtherReason = member.annotations().tags().containsKey(ReplicationGap.TAG);
            return found.map(gap -> put(member, hasOtherReason ? ReplicationGap.withUnknownTransactions() : gap));
        }
        if (tagged.get().missing().isEmpty()) {
            return Optional.empty();
        }
        if (topology.primary()
                .flatMap(primary -> IncompleteData.filterBetween(member, primary, topology))
                .isPresent()) {
            return Optional.of(put(member, ReplicationGap.withUnknownTransactions()));
        }
        return tagged.filter(gap -> gap.isFilledOn(server))
                .map(filled -> found.map(gap -> put(member, gap))
                        .orElseGet(() -> new MetadataChange.DeleteTag(member.key(), ReplicationGap.TAG)));
    }

    private static MetadataChange put(Member member, ReplicationGap gap) {
        return new MetadataChange.PutTag(member.key(), ReplicationGap.TAG, gap.tagValue());
    }
}
