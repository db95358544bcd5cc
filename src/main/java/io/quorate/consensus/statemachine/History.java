package io.quorate.consensus.statemachine;

import io.quorate.model.AuditRecord;
import io.quorate.model.DetectionRecord;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.model.TopologySnapshot;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The parts of the state that record past events. When a part grows too large, its oldest records are removed. */
public enum History {
    AUDITS,
    RECOVERIES,
    TOPOLOGIES,
    OPERATIONS;

    private record Item(Instant at, long bytes) {}

    /**
     * The time before which records must be removed so that the rest fit; empty if all fit. The newest record is always
     * kept.
     */
    public Optional<Instant> cutoff(ReplicatedState state, long maxBytes) {
        List<Item> newestFirst =
                items(state).sorted(Comparator.comparing(Item::at).reversed()).toList();
        long bytes = 0;
        for (int i = 0; i < newestFirst.size(); i++) {
            bytes += newestFirst.get(i).bytes();
            if (bytes > maxBytes && i > 0) {
                return Optional.of(newestFirst.get(i - 1).at());
            }
        }
        return Optional.empty();
    }

    private Stream<Item> items(ReplicatedState state) {
        return switch (this) {
            case AUDITS -> items(state.audits().records(), AuditRecord::at);
            case RECOVERIES ->
                Stream.of(
                                items(state.recoveries().detections(), DetectionRecord::startedAt),
                                items(state.recoveries().recoveries(), RecoveryRecord::startedAt),
                                items(state.recoveries().steps(), RecoveryStep::at))
                        .flatMap(Function.identity());
            case TOPOLOGIES -> items(state.topologies().snapshots(), TopologySnapshot::at);
            case OPERATIONS -> items(state.operations().entries().values(), OperationRegistry.Entry::updatedAt);
        };
    }

    private static <T> Stream<Item> items(Collection<T> records, Function<T, Instant> time) {
        return records.stream().map(item -> new Item(time.apply(item), Footprint.of(item)));
    }

    /**
     * Removes the records that are older than {@code cutoffTime}. Running operations are kept. A recovery is kept
     * if it is running, is within its block period, or still has a replica to repoint.
     */
    ReplicatedState trim(ReplicatedState state, Instant cutoffTime, Instant now) {
        return switch (this) {
            case AUDITS -> state.with(state.audits().withoutOlderThan(cutoffTime));
            case RECOVERIES -> state.with(state.recoveries().withoutOlderThan(cutoffTime, now));
            case TOPOLOGIES ->
                state.with(new TopologyHistory(state.topologies().snapshots().stream()
                        .filter(snapshot -> !snapshot.at().isBefore(cutoffTime))
                        .toList()));
            case OPERATIONS -> {
                SortedMap<String, OperationRegistry.Entry> retainedEntries =
                        new TreeMap<>(state.operations().entries());
                retainedEntries
                        .values()
                        .removeIf(entry ->
                                entry.result().isPresent() && entry.updatedAt().isBefore(cutoffTime));
                yield state.with(new OperationRegistry(retainedEntries));
            }
        };
    }
}
