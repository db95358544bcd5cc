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
    public Optional<String> rejectionReason() {
        return log.state().recoveries().recoveries().stream()
                .filter(RecoveryRecord::isRunning)
                .map(recovery -> recovery.failure().key())
                .filter(this::isInTopology)
                .findFirst()
                .map(failedServer -> "a recovery of " + failedServer + " is running");
    }

    /** A server that restarts writable after a clone is more dangerous during a recovery than at any other time. */
    @Override
    public Optional<String> reasonNotToSetReadOnly() {
        return Optional.empty();
    }

    private boolean isInTopology(InstanceKey failedServer) {
        return topology.member(failedServer).isPresent();
    }
}
