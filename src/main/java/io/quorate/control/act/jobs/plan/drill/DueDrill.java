package io.quorate.control.act.jobs.plan.drill;

import io.quorate.model.jobs.DrillSchedule;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobSchedule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** One scheduled time of one cluster's drill. */
public record DueDrill(String clusterId, Instant at) {

    /** How long a cluster may wait for the drills of other clusters that have the same time. */
    private static final Duration QUEUE_WINDOW = Duration.ofHours(1);

    private static final String REQUEST_PREFIX = "drill-schedule/";

    public static DueDrill latest(String clusterId, DrillSchedule schedule, Instant now) {
        return new DueDrill(clusterId, schedule.latestAt(now));
    }

    /** Stored with the job, so that the next leader does not repeat the drill. */
    public String requestId() {
        return prefixOfTime() + clusterId;
    }

    private String prefixOfTime() {
        return REQUEST_PREFIX + at + "/";
    }

    /**
     * Whether the drill may start now. Drills with the same time run one after another, and none follows one that has
     * stopped, because the cause may affect every cluster.
     */
    public boolean mayStart(List<Job> jobs, Instant now) {
        if (now.isAfter(at.plus(QUEUE_WINDOW))) {
            return false;
        }
        String prefix = prefixOfTime();
        List<Job> started =
                jobs.stream().filter(job -> job.requestId().startsWith(prefix)).toList();
        if (started.isEmpty()) {
            return !now.isAfter(at.plus(JobSchedule.DEFAULT_WINDOW));
        }
        return started.stream()
                .allMatch(job -> job.state().hasEnded() && !job.requestId().equals(requestId()));
    }
}
