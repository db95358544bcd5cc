package io.quorate.consensus.statemachine;

import io.quorate.model.TopologySnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pcollections.PSequence;

/** The recorded topology snapshots, oldest first, limited by count. */
public record TopologyHistory(List<TopologySnapshot> snapshots) {

    /**
     * The maximum total number of servers in all snapshots. Beyond it the oldest snapshots are dropped, but never the
     * newest.
     */
    static final int MAX_SERVERS = 20_000;

    static final int MAX_SNAPSHOTS = 1_000;

    public static final TopologyHistory EMPTY = new TopologyHistory(List.of());

    public TopologyHistory {
        snapshots = PersistentCollections.list(snapshots);
    }

    /** The newest snapshot taken at or before the given time. */
    public Optional<TopologySnapshot> at(Instant time) {
        for (int i = snapshots.size() - 1; i >= 0; i--) {
            if (!snapshots.get(i).at().isAfter(time)) {
                return Optional.of(snapshots.get(i));
            }
        }
        return Optional.empty();
    }

    /** Adds a snapshot, or merges it into the newest snapshot if both have the same time. */
    TopologyHistory with(TopologySnapshot added) {
        PSequence<TopologySnapshot> updatedSnapshots = PersistentCollections.list(snapshots);
        int lastIndex = updatedSnapshots.size() - 1;
        if (lastIndex >= 0 && updatedSnapshots.get(lastIndex).at().equals(added.at())) {
            List<TopologySnapshot.Placement> mergedServers =
                    new ArrayList<>(updatedSnapshots.get(lastIndex).servers());
            mergedServers.addAll(added.servers());
            updatedSnapshots = updatedSnapshots.with(lastIndex, new TopologySnapshot(added.at(), mergedServers));
        } else {
            updatedSnapshots = updatedSnapshots.plus(added);
        }
        return new TopologyHistory(withinLimits(updatedSnapshots));
    }

    private static PSequence<TopologySnapshot> withinLimits(PSequence<TopologySnapshot> allSnapshots) {
        PSequence<TopologySnapshot> remaining = allSnapshots;
        int serverCount =
                allSnapshots.stream().mapToInt(s -> s.servers().size()).sum();
        while (remaining.size() > 1 && (serverCount > MAX_SERVERS || remaining.size() > MAX_SNAPSHOTS)) {
            serverCount -= remaining.get(0).servers().size();
            remaining = remaining.minus(0);
        }
        return remaining;
    }
}
