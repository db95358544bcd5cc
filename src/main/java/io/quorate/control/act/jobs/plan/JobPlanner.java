package io.quorate.control.act.jobs.plan;

import io.quorate.model.Member;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.util.List;

/** Plans one kind of job. Implementations change nothing. */
public interface JobPlanner {

    /** The names of the parameters that this kind accepts. A request with any other parameter is refused. */
    List<String> parameters();

    /**
     * What is wrong with the parameters, as sentences that name the remedy. {@link #plan} is called only if the list is
     * empty.
     *
     * @param jobs the stored jobs
     */
    List<String> problems(JobRequest request, List<Job> jobs);

    /** What is wrong with the parameters, given all servers of the selected clusters. */
    default List<String> problemsAmong(JobRequest request, List<Member> servers) {
        return List.of();
    }

    ClusterPlan plan(JobRequest request, ClusterSnapshot cluster);

    /** Repeats the checks of {@link #plan} for a step that has not begun. A takeover checks itself. */
    default List<String> obstacles(JobRequest request, ClusterSnapshot cluster, JobStep step) {
        return List.of();
    }
}
