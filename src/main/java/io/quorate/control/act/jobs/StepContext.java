package io.quorate.control.act.jobs;

import io.quorate.model.Verdict;
import io.quorate.model.jobs.JobStep;
import java.util.Map;

/** What a job may use while it runs one step. */
public interface StepContext extends JobContext {

    /** The step as it is stored now, with the results of earlier attempts. */
    JobStep step();

    /**
     * Commits the step's progress. Results are added to the earlier ones. A step holds at most 32 results; messages and
     * values are shortened to 1,000 characters.
     */
    void record(String message, Map<String, String> results);

    /**
     * Moves the primary role to the step's server, unless an earlier attempt of this step has done so.
     * Returns once this node sees the new topology. Records the recovery's UID as the result {@code recovery}.
     */
    StepResult takeOver();

    /** Objects if the cluster's primary has failed, or a recovery is running. A step that waits long should then stop. */
    Verdict checkPrimary();
}
