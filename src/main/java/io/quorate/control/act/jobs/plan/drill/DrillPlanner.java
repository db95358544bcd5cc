package io.quorate.control.act.jobs.plan.drill;

import io.quorate.control.act.jobs.plan.ClusterPlan;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.JobPlanner;
import io.quorate.control.act.jobs.plan.TakeoverJobPlanner;
import io.quorate.control.act.jobs.plan.TakeoverTargets;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Plans a takeover, the takeover back, and the report. The target is chosen as for any other takeover job. */
public final class DrillPlanner implements JobPlanner {

    public static final String TAKEOVER = "drill-takeover";
    public static final String REPORT = "drill-report";

    private final JobPlanner takeovers = new TakeoverJobPlanner();

    @Override
    public List<String> parameters() {
        return takeovers.parameters();
    }

    @Override
    public List<String> problems(JobRequest request, List<Job> jobs) {
        return takeovers.problems(request, jobs);
    }

    @Override
    public ClusterPlan plan(JobRequest request, ClusterSnapshot cluster) {
        ClusterPlan takeover = takeovers.plan(request, cluster);
        if (takeover.steps().isEmpty()) {
            return takeover;
        }
        InstanceKey primary = cluster.primary().key();
        InstanceKey target = takeover.steps().get(0).server();
        List<String> obstacles = new ArrayList<>(takeover.obstacles());
        obstacles.addAll(new TakeoverTargets(cluster).obstaclesToReturn());
        Optional<Instance> targetInstance = cluster.topology().instance(target);
        cluster.primary()
                .instance()
                .flatMap(from ->
                        targetInstance.flatMap(to -> checkCanary(from, to).objection()))
                .ifPresent(obstacles::add);
        return new ClusterPlan(
                List.of(
                        takeoverStep(target, target + " takes over from " + primary),
                        takeoverStep(primary, primary + " takes over again"),
                        JobStep.of(REPORT, primary, JobStep.Effect.NONE, Map.of(), "judge the drill")),
                takeover.notes(),
                obstacles);
    }

    private static JobStep takeoverStep(InstanceKey to, String description) {
        return JobStep.of(TAKEOVER, to, JobStep.Effect.PROMOTES_SERVER, Map.of(), description + " under the canary");
    }

    /** The canary writes wherever {@code read_only} is off, which is safe only if that marks the primary. */
    public static Verdict checkCanary(Instance primary, Instance target) {
        if (primary.isReadOnly()) {
            return Verdict.refused("the primary " + primary.key() + " is read-only; run set-writeable first");
        }
        return target.isReadOnly() || target.key().equals(primary.key())
                ? Verdict.allowed()
                : Verdict.refused("the replica " + target.key() + " is writable, so the canary could create errant"
                        + " transactions there; run set-read-only first");
    }
}
