package io.quorate.control.act.jobs.plan;

import io.quorate.model.jobs.JobStep;
import java.util.List;

/**
 * The steps of a job on one cluster, or the reasons why the job cannot work there.
 *
 * @param notes risks that do not prevent the job
 * @param obstacles each names its remedy
 */
public record ClusterPlan(List<JobStep> steps, List<String> notes, List<String> obstacles) {

    /** The job leaves the cluster out. */
    public static final ClusterPlan NOTHING_TO_DO = new ClusterPlan(List.of(), List.of(), List.of());

    public ClusterPlan {
        steps = List.copyOf(steps);
        notes = List.copyOf(notes);
        obstacles = List.copyOf(obstacles);
    }

    public static ClusterPlan of(List<JobStep> steps) {
        return new ClusterPlan(steps, List.of(), List.of());
    }

    public static ClusterPlan blocked(String obstacle) {
        return new ClusterPlan(List.of(), List.of(), List.of(obstacle));
    }
}
