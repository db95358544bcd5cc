package io.quorate.control.act.jobs;

import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.statemachine.JobRegistry;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.StepProgress;
import io.quorate.model.jobs.WorkState;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the progress of jobs to the log file and the audit log, and so to each cluster's timeline. Not thread-safe. */
final class JobAudit {

    private static final Logger LOG = LoggerFactory.getLogger(JobAudit.class);

    private final Audit audit;
    private final Instant startedAt;
    private JobRegistry previous = JobRegistry.EMPTY;

    /** @param startedAt older changes are not recorded, because a node that starts applies them again */
    JobAudit(Audit audit, Instant startedAt) {
        this.audit = audit;
        this.startedAt = startedAt;
    }

    /** Every node tracks the jobs, so that it knows what is new once it becomes the leader. */
    @SuppressWarnings("ReferenceEquality") // An unchanged job is the same object.
    void update(JobRegistry current, boolean isLeader) {
        if (isLeader && current != previous) {
            Map<Long, Job> before = new HashMap<>();
            previous.jobs().forEach(job -> before.put(job.id(), job));
            for (Job job : current.jobs()) {
                Job earlier = before.get(job.id());
                if (earlier != job && !job.updatedAt().isBefore(startedAt)) {
                    for (int i = 0; i < job.clusters().size(); i++) {
                        JobCluster work = job.clusters().get(i);
                        recordChanges(
                                job,
                                earlier == null
                                        ? asPlanned(work)
                                        : earlier.clusters().get(i),
                                work);
                    }
                }
            }
        }
        previous = current;
    }

    private static JobCluster asPlanned(JobCluster work) {
        return work.withState(WorkState.PENDING, "")
                .withSteps(work.steps().stream()
                        .map(step -> step.withProgress(StepProgress.PENDING))
                        .toList());
    }

    private void recordChanges(Job job, JobCluster before, JobCluster work) {
        if (work.hasBegun() && !before.hasBegun()) {
            record("job-started", job, work, "started on " + work.alias());
        }
        for (int i = 0; i < work.steps().size(); i++) {
            JobStep step = work.steps().get(i);
            if (step.state() == WorkState.DONE && before.steps().get(i).state() != WorkState.DONE) {
                String position = (i + 1) + " of " + work.steps().size();
                record("job-step", job, work, "finished step " + position + ": " + step.description());
            }
        }
        if (work.state() == before.state()) {
            return;
        }
        if (work.state() == WorkState.DONE) {
            record("job-finished", job, work, "finished on " + work.alias());
        } else if (work.state() == WorkState.STOPPED) {
            record("job-stopped", job, work, "stopped on " + work.alias() + ": " + work.message());
        } else if (job.state() == JobState.EXPIRED) {
            record("job-expired", job, work, "expired: " + job.message());
        } else if (work.state() == WorkState.CANCELLED) {
            record("job-cancelled", job, work, "was cancelled on " + work.alias());
        }
    }

    private void record(String type, Job job, JobCluster work, String event) {
        String subject = "Job " + job.id() + " (" + job.kind().apiName() + ") ";
        LOG.info("{}{}", subject, event);
        audit.record(type, Optional.of(work.expectedPrimary()), job.owner(), subject + event);
    }
}
