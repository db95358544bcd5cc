package io.quorate.control.act.jobs.plan.rolling;

import io.quorate.control.act.jobs.plan.ClusterPlan;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.JobPlanner;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.util.List;

/** Plans a rolling restart or upgrade: each replica, a takeover, the old primary, and optionally a takeover back. */
public final class RollingPlanner implements JobPlanner {

    @Override
    public List<String> parameters() {
        return RollingOptions.NAMES;
    }

    @Override
    public List<String> problems(JobRequest request, List<Job> jobs) {
        return RollingOptions.problems(request);
    }

    @Override
    public ClusterPlan plan(JobRequest request, ClusterSnapshot cluster) {
        return new RestartOrder(RollingOptions.of(request), cluster).plan();
    }

    @Override
    public List<String> obstacles(JobRequest request, ClusterSnapshot cluster, JobStep step) {
        if (!step.type().equals(RollingSteps.RESTART)) {
            return List.of();
        }
        RestartCheck check = new RestartCheck(RollingOptions.of(request), cluster);
        List<String> obstacles = check.ofServer(cluster.primary());
        obstacles.addAll(cluster.topology()
                .member(step.server())
                .map(check::ofServerInService)
                .orElse(List.of(step.server() + " has left the cluster; attach it again, or cancel the job")));
        return obstacles;
    }
}
