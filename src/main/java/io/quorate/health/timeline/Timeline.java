package io.quorate.health.timeline;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.model.RecoveryStep;
import io.quorate.model.TimelineEntry;
import io.quorate.service.api.WriteOutage;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The audited changes, detections and recoveries of the fleet, newest first. Immutable. */
public final class Timeline {

    /** @param isFleetWide whether the event affects every cluster, as disabling all recoveries does */
    record Item(TimelineEntry entry, Optional<String> clusterName, boolean isFleetWide) {}

    private static final Comparator<Item> NEWEST_FIRST =
            Comparator.comparing(item -> item.entry().position(), TimelineEntry.Position.NEWEST_FIRST);

    private final List<Item> items;
    private final List<TimelineEntry> entries;
    private final RecoveryHistory history;
    private final Map<String, List<RecoveryStep>> stepsByRecoveryUid;

    Timeline(List<Item> items, RecoveryHistory history) {
        this(
                items.stream(),
                history,
                history.steps().stream().collect(Collectors.groupingBy(RecoveryStep::recoveryUid)));
    }

    private Timeline(Stream<Item> items, RecoveryHistory history, Map<String, List<RecoveryStep>> stepsByRecoveryUid) {
        this.items = items.sorted(NEWEST_FIRST).toList();
        this.entries = this.items.stream().map(Item::entry).toList();
        this.history = history;
        this.stepsByRecoveryUid = stepsByRecoveryUid;
    }

    /** Adds the items of new audit records, and drops those of the records before {@code oldestId}. */
    Timeline withAudits(List<Item> newItems, long oldestId) {
        Stream<Item> keptItems = items.stream()
                .filter(item -> item.entry().kind() != TimelineEntry.Kind.AUDIT
                        || item.entry().id() >= oldestId);
        return new Timeline(Stream.concat(newItems.stream(), keptItems), history, stepsByRecoveryUid);
    }

    public List<TimelineEntry> ofFleet() {
        return entries;
    }

    /** The entries of this cluster and those that affect every cluster. */
    public List<TimelineEntry> ofCluster(String name) {
        Optional<String> clusterName = Optional.of(name);
        return items.stream()
                .filter(item -> item.isFleetWide() || item.clusterName().equals(clusterName))
                .map(Item::entry)
                .toList();
    }

    /** Empty unless the entry is a change of primary. Reads the recovery's steps, so ask only for displayed entries. */
    public Optional<Duration> writeOutageOf(TimelineEntry entry) {
        return entry.recoveryUid()
                .filter(uid ->
                        entry.kind() == TimelineEntry.Kind.RECOVERY || entry.kind() == TimelineEntry.Kind.TAKEOVER)
                .flatMap(history::recovery)
                .flatMap(recovery ->
                        WriteOutage.of(recovery, stepsByRecoveryUid.getOrDefault(recovery.uid(), List.of())));
    }
}
