package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The configurations in the snapshot and the log, in order. The last one is in effect, whether or not it is committed
 * (thesis §4.1). Truncating it from the log restores the previous one.
 */
record Configurations(List<IndexedConfiguration> history) {

    /** A configuration with the index of its log entry. */
    record IndexedConfiguration(long index, Configuration configuration) {}

    Configurations {
        history = List.copyOf(history);
    }

    static Configurations of(Optional<SnapshotMeta> snapshot, Log log) {
        Configurations snapshotConfigurations = new Configurations(snapshot.stream()
                .map(meta -> new IndexedConfiguration(meta.configurationIndex(), meta.configuration()))
                .toList());
        long snapshotIndex = snapshot.map(SnapshotMeta::index).orElse(0L);
        return snapshotConfigurations.with(log.slice(Math.max(snapshotIndex + 1, log.firstIndex()), log.lastIndex()));
    }

    /** Adds the configurations in newly appended entries. */
    Configurations with(List<Entry> entries) {
        List<IndexedConfiguration> configurations = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.content() instanceof Entry.Membership membership) {
                configurations.add(new IndexedConfiguration(entry.index(), membership.configuration()));
            }
        }
        if (configurations.isEmpty()) {
            return this;
        }
        configurations.addAll(0, history);
        return new Configurations(configurations);
    }

    /** Drops the configurations at index {@code from} and later. */
    Configurations truncate(long from) {
        return history.isEmpty() || history.get(history.size() - 1).index < from
                ? this
                : new Configurations(
                        history.stream().filter(indexed -> indexed.index < from).toList());
    }

    Optional<IndexedConfiguration> latest() {
        return at(Long.MAX_VALUE);
    }

    /** The configuration in effect at an index; empty before the first configuration, or if it was compacted away. */
    Optional<IndexedConfiguration> at(long index) {
        for (int i = history.size() - 1; i >= 0; i--) {
            if (history.get(i).index <= index) {
                return Optional.of(history.get(i));
            }
        }
        return Optional.empty();
    }
}
