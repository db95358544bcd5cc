package io.quorate.control.diagnose.supervision;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.WriteCheckResult;
import java.util.Optional;
import java.util.function.Consumer;

/** The inputs of one cluster's {@link Supervisor}. Each method queues its work and returns at once. */
interface SupervisedCluster {

    /** @param onPublished receives the observation once the read model shows it */
    void observe(Observation observation, Optional<Consumer<Observation>> onPublished);

    void observeWrite(WriteCheckResult result);

    /** The server no longer belongs to the cluster. */
    void remove(InstanceKey server);

    /** The tags, downtimes or other metadata of the cluster's servers may have changed. */
    void metadataChanged();

    void recover(RecoverCommand command);

    /** Resumes the recovery, unless another recovery of its server is running. May be called repeatedly. */
    void resume(RecoveryRecord interruptedRecovery);

    /** Runs the action if the cluster is empty and no recovery, reconnect or command is pending. */
    void ifIdle(Runnable action);

    void stop();
}
