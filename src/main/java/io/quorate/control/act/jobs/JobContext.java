package io.quorate.control.act.jobs;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import java.time.Duration;
import java.util.Optional;

/** What a job may use while it works on one cluster. Methods that wait or write may throw {@link JobInterrupted}. */
public interface JobContext {

    /** The job as it is stored now. */
    Job job();

    /** The job's work on this cluster, as it is stored now. */
    JobCluster work();

    /** The cluster as last observed; empty if it is unknown or has no primary. */
    Optional<ClusterSnapshot> cluster();

    RecoveryServices services();

    /** Rejects changes to servers once this node has lost the leadership in which the work began. */
    StepGuard guard();

    /** Throws {@link JobInterrupted} if the work must end. Call it before each change to a server. */
    void checkNotInterrupted();

    /** Waits, and throws {@link JobInterrupted} soon after the work must end. */
    void sleep(Duration duration);

    /** Probes a server now, and passes the result to the supervisors. Empty if no result arrives in time. */
    Optional<Observation> probe(InstanceKey server);

    /** Commits a change, such as a tag, to the replicated log. */
    Outcome commit(Change change);
}
