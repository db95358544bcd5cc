package io.quorate.timeline;

import io.quorate.model.RecoveryStep;
import io.quorate.model.TimelineEntry;
import io.quorate.model.WriteOutage;
import io.quorate.statemachine.RecoveryHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The audited changes, detections and recoveries of the fleet, newest first. Immutable. */
public final class Timeline {

    /** @param isFleetWide whether the event affects every cluster, as disabling all recoveries does */
    record Item(TimelineEntry entry, Optional<String> clusterName, boolean isFleetWide) {}

    private static final Comparator<TimelineEntry> NEWEST_FIRST =
            Comparator.comparing(TimelineEntry::position, TimelineEntry.Position.NEWEST_FIRST);

    private final List<TimelineEntry> entries;
    private final List<TimelineEntry> fleetWideEntries = new ArrayList<>();
    private final Map<String, List<TimelineEntry>> entriesByCluster = new HashMap<>();
    private final RecoveryHistory history;
    private final Map<String, List<RecoveryStep>> stepsByRecoveryUid;

    Timeline(List<Item> items, RecoveryHistory history) {
        this.entries = items.stream().map(Item::entry).sorted(NEWEST_FIRST).toList();
        this.history = history;
        this.stepsByRecoveryUid = history.steps().stream().collect(Collectors.groupingBy(RecoveryStep::recoveryUid));
        for (Item item : items) {
            if (item.isFleetWide()) {
                fleetWideEntries.add(item.entry());
            } else {
                item.clusterName()
                        .ifPresent(name -> entriesByCluster
                                .computeIfAbsent(name, key -> new ArrayList<>())
                                .add(item.entry()));
            }
        }
    }

    public List<TimelineEntry> ofFleet() {
        return entries;
    }

    /** The entries of this cluster and those that affect every cluster. */
    public List<TimelineEntry> ofCluster(String name) {
        return Stream.concat(fleetWideEntries.stream(), entriesByCluster.getOrDefault(name, List.of()).stream())
                .sorted(NEWEST_FIRST)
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
