package io.quorate.control.act.jobs.plan.drill;

import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.WorkState;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

/** A cluster's most recent drill that has ended or stopped. */
public record LastDrill(long jobId, Instant startedAt, JobCluster work) {

    /** By cluster ID. */
    public static Map<String, LastDrill> byCluster(List<Job> jobs) {
        Map<String, LastDrill> drills = new HashMap<>();
        for (Job job : jobs) {
            for (JobCluster work : job.kind() == JobKind.DRILL ? job.clusters() : List.<JobCluster>of()) {
                if (work.hasEnded() || work.state() == WorkState.STOPPED) {
                    work.steps()
                            .get(0)
                            .progress()
                            .startedAt()
                            .ifPresent(startedAt -> drills.merge(
                                    work.clusterId(),
                                    new LastDrill(job.id(), startedAt, work),
                                    BinaryOperator.maxBy(Comparator.comparing(LastDrill::startedAt))));
                }
            }
        }
        return drills;
    }

    public DrillResult result() {
        return DrillResult.ofDrill(work);
    }
}
