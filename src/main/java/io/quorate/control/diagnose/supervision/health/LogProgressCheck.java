package io.quorate.control.diagnose.supervision.health;

import io.quorate.consensus.log.LogProgress;
import io.quorate.model.nodes.HealthProblem;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Fails if log entries are waiting and this node applies none of them. A node that is behind but makes progress passes.
 */
public final class LogProgressCheck implements HealthCheck {

    static final int STALLED_TICKS = 15;

    private final Supplier<LogProgress> progress;
    private long lastAppliedIndex;
    private int stalledTicks;

    public LogProgressCheck(Supplier<LogProgress> progress) {
        this.progress = progress;
    }

    @Override
    public Optional<HealthProblem> tick() {
        LogProgress currentProgress = progress.get();
        stalledTicks =
                currentProgress.appliedIndex() == lastAppliedIndex && currentProgress.expectedIndex() > lastAppliedIndex
                        ? stalledTicks + 1
                        : 0;
        lastAppliedIndex = currentProgress.appliedIndex();
        return stalledTicks < STALLED_TICKS
                ? Optional.empty()
                : Optional.of(new HealthProblem(
                        HealthProblem.Code.LOG_STALLED,
                        "this node has applied no log entry for " + STALLED_TICKS + " s or more and is "
                                + (currentProgress.expectedIndex() - lastAppliedIndex)
                                + " entries behind, so its responses are stale; check the disks of the nodes and the network"
                                + " between them"));
    }
}
