package io.quorate.control.observe.readmodel;

import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.model.Annotations;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

@NullMarked
public final class ClusterViews {

    private ClusterViews() {}

    /** The cluster as a node sees it that knows none of its servers. */
    public static ClusterView withoutServers(ClusterView cluster) {
        return new ClusterView(
                Topology.of(cluster.name(), List.of(), _ -> Annotations.NONE),
                new ClusterView.Analysis(List.of(), AnalysisChangelog.EMPTY, Map.of()),
                new ClusterView.ClusterIdentity(
                        cluster.id(), cluster.alias(), Optional.empty(), new TreeMap<>(), Optional.empty()),
                cluster.domain());
    }
}
