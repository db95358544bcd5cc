package io.quorate.operations.run;

import io.quorate.log.ReplicatedLog;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.operations.executor.StepGuard;
import java.util.Optional;

/**
 * A guard that stops an operation while a recovery is running in the same topology, because recoveries take precedence
 * over operations.
 */
record RunningRecoveryGuard(ReplicatedLog log, Topology topology) implements StepGuard {

    @Override
    public Optional<String> objection() {
        return log.state().recoveries().recoveries().stream()
                .filter(RecoveryRecord::isRunning)
                .map(r -> r.failure().key())
                .filter(this::isInTopology)
                .findFirst()
                .map(failed -> "a recovery of " + failed + " is running");
    }

    private boolean isInTopology(InstanceKey failed) {
        return topology.member(failed).isPresent();
    }
}
