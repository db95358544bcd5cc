package io.quorate.control.observe.readmodel;

import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Map;

/** Test shorthands for {@link ViewPublisher}. */
public final class ViewPublisherFixtures {

    private ViewPublisherFixtures() {}

    /** Publishes a topology without diagnoses. */
    public static void publishUnanalyzed(ViewPublisher publisher, Topology topology) {
        publisher.publish(topology, List.of(), AnalysisChangelog.EMPTY, Map.of());
    }
}
