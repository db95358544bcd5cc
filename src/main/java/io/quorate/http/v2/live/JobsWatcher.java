package io.quorate.http.v2.live;

import io.quorate.model.jobs.Job;
import io.quorate.service.api.v2.JobDocument;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Notices new jobs and the progress of known jobs. Not thread-safe. */
final class JobsWatcher {

    private final Consumer<JobDocument> onChanged;
    private Map<Long, Job> lastSeen;

    JobsWatcher(List<Job> jobs, Consumer<JobDocument> onChanged) {
        this.onChanged = onChanged;
        this.lastSeen = byId(jobs);
    }

    void compareWith(List<Job> jobs) {
        jobs.stream()
                .filter(job -> !job.equals(lastSeen.get(job.id())))
                .forEach(job -> onChanged.accept(JobDocument.withoutSteps(job)));
        lastSeen = byId(jobs);
    }

    private static Map<Long, Job> byId(List<Job> jobs) {
        Map<Long, Job> byId = new HashMap<>();
        jobs.forEach(job -> byId.put(job.id(), job));
        return byId;
    }
}
