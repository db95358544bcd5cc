package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.Maintenance;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecordEntry;
import io.quorate.model.ServerRecord;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.pcollections.TreePMap;

/**
 * The downtimes, maintenance locks, promotion rules, tags and name overrides of servers and clusters. Expired entries
 * stay until housekeeping removes them, so readers must check the time.
 *
 * @param nextMaintenanceId the ID of the next maintenance
 * @param storedTags the operators' tags. Before log format 9, the entries of the servers' records are stored here too
 * @param hostnameOverrides the host name that replicas use for a server instead of its own name
 * @param aliasOverrides manual aliases by cluster name
 * @param permanentRules promotion rules that do not expire. A rule in {@code candidates} overrides them until it
 *     expires. Absent while empty, so that nodes without log format 5 can read the snapshot
 * @param losslessEnds the evidence about failed lossless primaries that have not rejoined. Absent while empty; needs log format 8
 * @param discards empty while there is no record, which needs format 8; read {@link #discardRecords()} instead
 * @param records absent while empty; needs log format 9. Read {@link #recordOf} instead
 */
public record ServerMetadata(
        SortedMap<InstanceKey, Downtime> downtimes,
        SortedMap<InstanceKey, Maintenance> maintenances,
        SortedMap<InstanceKey, Candidate> candidates,
        @JsonProperty("tags") SortedMap<InstanceKey, SortedMap<String, String>> storedTags,
        @JsonProperty("unresolved") SortedMap<InstanceKey, String> hostnameOverrides,
        SortedMap<String, String> aliasOverrides,
        long nextMaintenanceId,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<InstanceKey, PromotionRule> permanentRules,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<InstanceKey, LosslessEnd> losslessEnds,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Discards> discards,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<InstanceKey, ServerRecord> records) {

    /** A registered promotion rule and when it was last registered. */
    public record Candidate(PromotionRule rule, Instant registeredAt) {}

    public static final ServerMetadata EMPTY = new ServerMetadata(
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            1,
            TreePMap.empty(),
            TreePMap.empty(),
            Optional.empty(),
            TreePMap.empty());

    public ServerMetadata {
        downtimes = TrackedMap.of(downtimes);
        maintenances = TrackedMap.of(maintenances);
        candidates = TrackedMap.of(candidates);
        storedTags = TrackedMap.of(storedTags);
        records = TrackedMap.of(Objects.requireNonNullElse(records, TreePMap.empty()));
        hostnameOverrides = PersistentCollections.map(hostnameOverrides);
        aliasOverrides = PersistentCollections.map(aliasOverrides);
        permanentRules = PersistentCollections.map(Objects.requireNonNullElse(permanentRules, TreePMap.empty()));
        losslessEnds = PersistentCollections.map(Objects.requireNonNullElse(losslessEnds, TreePMap.empty()));
    }

    public Discards discardRecords() {
        return discards.orElse(Discards.EMPTY);
    }

    static <K, V> SortedMap<K, V> plus(SortedMap<K, V> map, K key, V value) {
        return map instanceof TrackedMap<K, V> tracked
                ? tracked.plus(key, value)
                : PersistentCollections.map(map).plus(key, value);
    }

    static <K, V> SortedMap<K, V> minus(SortedMap<K, V> map, K key) {
        return map instanceof TrackedMap<K, V> tracked
                ? tracked.minus(key)
                : PersistentCollections.map(map).minus(key);
    }

    /** The metadata of one server, as annotations for a topology. */
    Annotations annotationsOf(
            InstanceKey key, SortedMap<String, String> tagTexts, Optional<ClusterDowntime> clusterDowntime) {

        Downtime downtime = downtimes.get(key);
        boolean mayReissueGtids = discardRecords().barsPromotionOf(key);
        if (clusterDowntime.isEmpty()
                && !mayReissueGtids
                && tagTexts.isEmpty()
                && !records.containsKey(key)
                && downtime == null
                && !maintenances.containsKey(key)
                && !candidates.containsKey(key)
                && !permanentRules.containsKey(key)
                && !losslessEnds.containsKey(key)
                && !hostnameOverrides.containsKey(key)) {
            return Annotations.NONE;
        }
        return new Annotations(
                Optional.ofNullable(downtime),
                clusterDowntime,
                Optional.ofNullable(maintenances.get(key)),
                Optional.ofNullable(candidates.get(key))
                        .map(Candidate::rule)
                        .or(() -> Optional.ofNullable(permanentRules.get(key))),
                tagTexts,
                recordOf(key),
                hostnameOverrides.getOrDefault(key, ""),
                losslessEndOf(key),
                mayReissueGtids);
    }

    public ServerRecord recordOf(InstanceKey server) {
        return ReservedTags.addTo(storedRecordOf(server), server, storedTagsOf(server));
    }

    SortedMap<String, String> storedTagsOf(InstanceKey server) {
        return storedTags.getOrDefault(server, TreePMap.empty());
    }

    public Optional<LosslessEnd> losslessEndOf(InstanceKey server) {
        return Optional.ofNullable(losslessEnds.get(server));
    }

    /** The servers whose metadata differs from that in the earlier state. */
    public Set<InstanceKey> changedSince(ServerMetadata before) {
        Set<InstanceKey> changedServers = new HashSet<>();
        MapDifference.collectChangedKeys(changedServers, before.downtimes, downtimes);
        MapDifference.collectChangedKeys(changedServers, before.maintenances, maintenances);
        MapDifference.collectChangedKeys(changedServers, before.candidates, candidates);
        MapDifference.collectChangedKeys(changedServers, before.permanentRules, permanentRules);
        MapDifference.collectChangedKeys(changedServers, before.storedTags, storedTags);
        MapDifference.collectChangedKeys(changedServers, before.records, records);
        MapDifference.collectChangedKeys(changedServers, before.hostnameOverrides, hostnameOverrides);
        MapDifference.collectChangedKeys(changedServers, before.losslessEnds, losslessEnds);
        MapDifference.collectChangedKeys(
                changedServers,
                before.discardRecords().byServer(),
                discardRecords().byServer());
        return changedServers;
    }

    ServerMetadata withDowntimes(SortedMap<InstanceKey, Downtime> newDowntimes) {
        return edited(draft -> draft.downtimes = newDowntimes);
    }

    ServerMetadata withMaintenances(SortedMap<InstanceKey, Maintenance> newMaintenances, long nextId) {
        return edited(draft -> {
            draft.maintenances = newMaintenances;
            draft.nextMaintenanceId = nextId;
        });
    }

    ServerMetadata withCandidates(SortedMap<InstanceKey, Candidate> newCandidates) {
        return edited(draft -> draft.candidates = newCandidates);
    }

    ServerMetadata withPermanentRules(SortedMap<InstanceKey, PromotionRule> newRules) {
        return edited(draft -> draft.permanentRules = newRules);
    }

    ServerMetadata withTag(InstanceKey server, String name, String value) {
        ServerMetadata without = withoutTag(server, name);
        return without.withServer(
                server, plus(without.storedTagsOf(server), name, value), without.storedRecordOf(server));
    }

    /** Also removes the entry that the tag shows. */
    ServerMetadata withoutTag(InstanceKey server, String name) {
        ServerRecord record = storedRecordOf(server);
        return withServer(
                server,
                minus(storedTagsOf(server), name),
                ReservedTags.find(name).map(row -> record.without(row.type())).orElse(record));
    }

    ServerMetadata withEntry(InstanceKey server, RecordEntry entry) {
        return withServer(
                server,
                minus(storedTagsOf(server), ReservedTags.of(entry.getClass()).name()),
                storedRecordOf(server).with(entry));
    }

    /** Turns the server's reserved tags into entries. A value that Quorate has not written stays as it is. */
    ServerMetadata withTagsMigrated(InstanceKey server) {
        ServerMetadata migrated = withoutTag(server, ReservedTags.OBSOLETE);
        for (Map.Entry<String, String> tag : storedTagsOf(server).entrySet()) {
            RecordEntry entry = TagText.parse(tag.getKey(), tag.getValue()).orElse(null);
            migrated = entry == null ? migrated : migrated.withEntry(server, entry);
        }
        return migrated;
    }

    private ServerRecord storedRecordOf(InstanceKey server) {
        return records.getOrDefault(server, ServerRecord.EMPTY);
    }

    private ServerMetadata withServer(InstanceKey server, SortedMap<String, String> tags, ServerRecord record) {
        return edited(draft -> {
            draft.storedTags = tags.isEmpty() ? minus(storedTags, server) : plus(storedTags, server, tags);
            draft.records = record.entries().isEmpty() ? minus(records, server) : plus(records, server, record);
        });
    }

    /** @param end empty to remove the record */
    ServerMetadata withLosslessEnd(InstanceKey server, Optional<LosslessEnd> end) {
        return edited(draft -> draft.losslessEnds =
                end.map(record -> plus(losslessEnds, server, record)).orElseGet(() -> minus(losslessEnds, server)));
    }

    ServerMetadata withHostnameOverrides(SortedMap<InstanceKey, String> newOverrides) {
        return edited(draft -> draft.hostnameOverrides = newOverrides);
    }

    ServerMetadata withAliasOverrides(SortedMap<String, String> newOverrides) {
        return edited(draft -> draft.aliasOverrides = newOverrides);
    }

    ServerMetadata withDiscards(Discards newDiscards) {
        return edited(draft -> draft.discards = Optional.of(newDiscards).filter(all -> !all.equals(Discards.EMPTY)));
    }

    /** Removes expired downtimes, maintenance locks and promotion rules. */
    ServerMetadata withoutExpired(Instant now, Instant promotionRuleCutoff) {
        return edited(draft -> {
            draft.downtimes = filtered(downtimes, d -> d.isActiveAt(now));
            draft.maintenances = filtered(maintenances, m -> m.isActiveAt(now));
            draft.candidates = filtered(candidates, c -> c.registeredAt().isAfter(promotionRuleCutoff));
        });
    }

    private static <K, V> SortedMap<K, V> filtered(SortedMap<K, V> map, java.util.function.Predicate<V> shouldKeep) {
        TreeMap<K, V> remaining = new TreeMap<>();
        for (Map.Entry<K, V> entry : map.entrySet()) {
            if (shouldKeep.test(entry.getValue())) {
                remaining.put(entry.getKey(), entry.getValue());
            }
        }
        return remaining;
    }

    private ServerMetadata edited(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new ServerMetadata(
                draft.downtimes,
                draft.maintenances,
                draft.candidates,
                draft.storedTags,
                draft.hostnameOverrides,
                draft.aliasOverrides,
                draft.nextMaintenanceId,
                draft.permanentRules,
                draft.losslessEnds,
                draft.discards,
                draft.records);
    }

    private final class Draft {
        SortedMap<InstanceKey, Downtime> downtimes = ServerMetadata.this.downtimes;
        SortedMap<InstanceKey, Maintenance> maintenances = ServerMetadata.this.maintenances;
        SortedMap<InstanceKey, Candidate> candidates = ServerMetadata.this.candidates;
        SortedMap<InstanceKey, SortedMap<String, String>> storedTags = ServerMetadata.this.storedTags;
        SortedMap<InstanceKey, ServerRecord> records = ServerMetadata.this.records;
        SortedMap<InstanceKey, String> hostnameOverrides = ServerMetadata.this.hostnameOverrides;
        SortedMap<String, String> aliasOverrides = ServerMetadata.this.aliasOverrides;
        long nextMaintenanceId = ServerMetadata.this.nextMaintenanceId;
        SortedMap<InstanceKey, PromotionRule> permanentRules = ServerMetadata.this.permanentRules;
        SortedMap<InstanceKey, LosslessEnd> losslessEnds = ServerMetadata.this.losslessEnds;
        Optional<Discards> discards = ServerMetadata.this.discards;
    }
}
