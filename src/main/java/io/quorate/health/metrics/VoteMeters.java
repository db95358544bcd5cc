package io.quorate.health.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.Tally;

/** The metrics of the nodes' votes on failures, and of how the nodes share the probing. Not thread-safe. */
final class VoteMeters {

    private final Gauges gauges;
    private NodesReport report = NodesReport.NONE;

    VoteMeters(MeterRegistry registry, Gauges gauges) {
        this.gauges = gauges;
        FunctionCounter.builder("quorate.votes.refuted", this, meters -> (double) meters.report.refutedVoteCount())
                .description("Suspected failures that other nodes refuted while this node was leader.")
                .register(registry);
        FunctionCounter.builder("quorate.votes.timed.out", this, meters -> (double) meters.report.overdueVoteCount())
                .description("Votes that timed out while this node was leader.")
                .register(registry);
    }

    void update(NodesReport latestReport) {
        report = latestReport;
        for (Tally.Verdict verdict : Tally.Verdict.values()) {
            gauges.set(
                    "votes",
                    "Current votes on whether a source is unreachable, by verdict.",
                    report.tallies().stream()
                            .filter(tally -> tally.verdict() == verdict)
                            .count(),
                    "verdict",
                    Samples.label(verdict));
        }
        for (NodesReport.Entry entry : report.nodes()) {
            if (entry.node().id().equals(report.localNodeId())) {
                gauges.setBoolean(
                        "node.impaired",
                        "Whether this node cannot reach most servers while other nodes can.",
                        entry.isImpaired());
                entry.probedServerCount()
                        .ifPresent(count -> gauges.set("node.probed.servers", "Servers assigned to this node.", count));
            } else {
                entry.clockSkew()
                        .ifPresent(skew -> gauges.set(
                                "node.clock.skew.seconds",
                                "How far another node's wall clock is ahead of this node's.",
                                skew.toMillis() / 1000.0,
                                "peer",
                                entry.node().id()));
            }
        }
    }
}
