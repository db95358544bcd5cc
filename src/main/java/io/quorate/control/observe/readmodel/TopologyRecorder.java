package io.quorate.control.observe.readmodel;

import io.quorate.consensus.statemachine.TopologyChange.RecordTopologies;
import io.quorate.model.Member;
import io.quorate.model.TopologySnapshot;
import io.quorate.model.TopologySnapshot.Placement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Builds the changes that record a snapshot of the current topologies. */
public final class TopologyRecorder {

    /** Servers per change, because the replicated log limits the size of a change. */
    private static final int MAX_BATCH_SIZE = 2_000;

    /** Servers beyond this number are not recorded. */
    private static final int MAX_SERVERS = 20_000;

    private TopologyRecorder() {}

    /** The changes, to be proposed in order; empty if no server is known. */
    public static List<RecordTopologies> changes(FleetView view, Instant recordedAt) {
        // A multi-source replica belongs to several clusters, but is recorded only in its default ("home") cluster.
        List<Placement> placements = view.clusters().stream()
                .flatMap(cluster -> cluster.topology().members().stream()
                        .filter(member -> member.observation().isHomeCluster())
                        .map(member -> placement(cluster, member)))
                .limit(MAX_SERVERS)
                .toList();
        List<RecordTopologies> changes = new ArrayList<>();
        for (int from = 0; from < placements.size(); from += MAX_BATCH_SIZE) {
            int to = Math.min(placements.size(), from + MAX_BATCH_SIZE);
            changes.add(new RecordTopologies(new TopologySnapshot(recordedAt, placements.subList(from, to))));
        }
        return changes;
    }

    private static Placement placement(ClusterView cluster, Member member) {
        return new Placement(member.key(), member.observation().upstream(), cluster.name());
    }
}
