package io.quorate.control.act.jobs;

import io.quorate.control.act.jobs.plan.JobPlanner;
import io.quorate.model.jobs.JobKind;

/** A kind of job that consists only of takeovers, which the runner carries out itself. */
public record TakeoverJob(JobKind kind, JobPlanner planner) implements JobDefinition {

    @Override
    public StepResult run(StepContext context) {
        return StepResult.stop("this version of Quorate does not know the step type '"
                + context.step().type() + "'; upgrade this node");
    }
}
