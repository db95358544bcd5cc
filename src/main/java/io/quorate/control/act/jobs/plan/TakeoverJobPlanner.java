package io.quorate.control.act.jobs.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.util.List;
import java.util.Optional;

/** Plans one takeover in each cluster. The target is chosen now, so that the job does what its preview showed. */
public final class TakeoverJobPlanner implements JobPlanner {

    public static final String TARGET = "target";

    @Override
    public List<String> parameters() {
        return List.of(TARGET);
    }

    @Override
    public List<String> problems(JobRequest request, List<Job> jobs) {
        Optional<String> target = request.parameter(TARGET);
        if (target.isEmpty()) {
            return List.of();
        }
        if (InstanceKey.parse(target.get()).filter(InstanceKey::isValid).isEmpty()) {
            return List.of("the target is '" + target.get() + "'; expected HOST:PORT");
        }
        return request.clusterIds().size() == 1
                ? List.of()
                : List.of("a target can be named only for one cluster; select one cluster, or omit the target");
    }

    @Override
    public ClusterPlan plan(JobRequest request, ClusterSnapshot cluster) {
        InstanceKey primary = cluster.primary().key();
        TakeoverTargets targets = new TakeoverTargets(cluster);
        return request.parameter(TARGET)
                .flatMap(InstanceKey::parse)
                .or(() -> targets.best(replica -> true))
                .map(target -> ClusterPlan.of(List.of(JobStep.takeover(primary, target))))
                .orElseGet(() -> ClusterPlan.blocked("no replica can take over from " + primary + " ("
                        + targets.describeObjections(replica -> true) + "); fix a replica, or name a target"));
    }
}
