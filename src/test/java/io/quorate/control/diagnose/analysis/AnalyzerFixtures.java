package io.quorate.control.diagnose.analysis;

import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;

/** Test shorthands for {@link Analyzer}. */
public final class AnalyzerFixtures {

    private AnalyzerFixtures() {}

    public static List<Diagnosis> analyze(Topology topology, AnalysisSettings settings, Instant now) {
        return Analyzer.analyze(
                topology, settings, AnalysisMemory.startingAt(Instant.EPOCH).updatedWith(topology), now);
    }
}
