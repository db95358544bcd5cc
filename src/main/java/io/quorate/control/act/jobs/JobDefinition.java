package io.quorate.control.act.jobs;

import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.JobPlanner;
import io.quorate.model.findings.Finding;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.util.List;

/** One kind of job: how to plan it, and how to run its steps. One instance serves all jobs, on several threads. */
public interface JobDefinition {

    JobKind kind();

    JobPlanner planner();

    /** The obstacles that only the servers can reveal, such as a missing privilege. May block; must change nothing. */
    default List<String> preflight(JobRequest request, ClusterSnapshot cluster, List<JobStep> steps) {
        return List.of();
    }

    /** Whether the step discards data. Its arguments then say which, and the job starts only with the ID of its plan. */
    default boolean erases(JobStep step) {
        return false;
    }

    /**
     * Runs a step, and blocks until it has ended. Not called for {@link JobStep#TAKEOVER}. The next leader, or a resume,
     * calls this method again for a step that may be partly or fully done, so it must check what is left to do.
     */
    StepResult run(StepContext context);

    /**
     * Removes what the job has set on a cluster, after the work there has stopped or was cancelled. The job's state
     * tells which. The method may be called repeatedly. After a stop, a resume repeats only the unfinished step.
     *
     * @return what could not be removed, as sentences for the operator
     */
    default List<String> cleanUp(JobContext context) {
        return List.of();
    }

    /**
     * Whether the job's own work explains the finding, so that it does not stop the job. Findings about a server that is
     * out of service need no mention here.
     */
    default boolean expects(Finding finding, JobCluster work) {
        return false;
    }
}
