package io.quorate.control.act.jobs.plan.drill;

import io.quorate.model.jobs.DrillSchedule;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobSchedule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One scheduled time of one cluster's drill. */
public record DueDrill(String clusterId, Instant at) {

    /** How long a cluster may wait for the drills of other clusters that have the same time. */
    private static final Duration QUEUE_WINDOW = Duration.ofHours(1);

    public static DueDrill latest(String clusterId, DrillSchedule schedule, Instant now) {
        return new DueDrill(clusterId, schedule.latestAt(now));
    }

    /** Before log format 10, the scheduled time is stored only in this ID. */
    public String requestId() {
        return "drill-schedule/" + at + "/" + clusterId;
    }

    /**
     * Whether the drill may start now. Drills with the same time run one after another, and none follows one that has
     * stopped, because the cause may affect every cluster.
     */
    public boolean mayStart(List<Job> jobs, Instant now) {
        if (now.isAfter(at.plus(QUEUE_WINDOW))) {
            return false;
        }

        List<Job> started = jobs.stream()
                .filter(job -> job.scheduledFor().equals(Optional.of(at)))
                .toList();
        if (started.isEmpty()) {
            return !now.isAfter(at.plus(JobSchedule.DEFAULT_WINDOW));
        }
        return started.stream()
                .allMatch(
                        job -> job.state().hasEnded() && job.cluster(clusterId).isEmpty());
    }
}
