package io.quorate.service.api.v2;

import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobSchedule;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.StepProgress;
import io.quorate.model.jobs.WorkState;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

@ApiDoc("Planned work on one cluster or many, and its progress. A new leader continues a job.")
public record JobDocument(
        long id,

        @ApiDoc("One of takeover, rolling-restart, evacuate, drill and rejoin-all.")
        String kind,

        @ApiDoc("What the job does, such as 'rolling upgrade to 8.4'.")
        String title,

        @ApiDoc("A stopped job met something unexpected, and waits for resume or cancel. The states succeeded,"
                + " failed (a drill that did not pass), cancelled and expired are final.")
        JobState state,

        @ApiDoc("Why the job is in its state.") Optional<String> message,

        @ApiDoc("Whether the leader is working on the job. A paused or stopped job first finishes the steps that"
                + " have begun, and cleans up.")
        boolean isWorking,

        String owner,
        Optional<String> reason,
        Map<String, String> parameters,
        int concurrency,
        @ApiDoc("Null if the job was started at once.") Optional<JobStartTime> schedule,
        Instant createdAt,
        @ApiDoc("When the first step began.") Optional<Instant> startedAt,
        Optional<Instant> endedAt,
        int doneSteps,
        int totalSteps,

        @ApiDoc("The clusters' aliases when the job was planned.")
        List<String> clusters,

        @ApiDoc("The IDs of the same clusters, which stay when an alias changes.")
        List<String> clusterIds,

        @ApiDoc("The steps on each cluster. Null in lists and events.")
        Optional<List<JobWork>> work) {

    @ApiDoc("When a scheduled job starts.")
    public record JobStartTime(
            Instant at,

            @ApiDoc("The same time in the zone in which it was given, such as '2030-03-01 03:00:00 Europe/Berlin'.")
            String localTime,

            @ApiDoc("The job expires if it has begun no step by then.")
            Instant expiresAt) {

        private static final DateTimeFormatter LOCAL_TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");

        static JobStartTime of(JobSchedule schedule) {
            String zone = schedule.zone().equals("Z") ? "UTC" : schedule.zone();
            return new JobStartTime(
                    schedule.at(), LOCAL_TIME.format(schedule.localTime()) + " " + zone, schedule.expiresAt());
        }
    }

    /** Unlike {@link WorkState}, tells running work from work that a paused or stopped job holds. */
    public enum JobWorkState {
        PENDING,
        RUNNING,
        WAITING,
        DONE,
        STOPPED,
        CANCELLED,
        SKIPPED;

        static JobWorkState of(Job job, JobCluster work) {
            return switch (work.state()) {
                case PENDING -> PENDING;
                case RUNNING -> job.state() == JobState.CANCELLING || job.mayRun(work) ? RUNNING : WAITING;
                case DONE -> DONE;
                case STOPPED -> STOPPED;
                case CANCELLED -> CANCELLED;
                case SKIPPED -> SKIPPED;
            };
        }
    }

    @ApiDoc("A job's work on one cluster.")
    public record JobWork(
            String cluster,
            String clusterId,
            @ApiDoc("The primary when the job was planned.") String primary,

            @ApiDoc("Waiting work has begun, and continues when the job is resumed.")
            JobWorkState state,

            @ApiDoc("Why the work stopped or was skipped, or what the cleanup could not do.")
            Optional<String> message,

            List<JobWorkStep> steps,
            @ApiDoc("Null until a drill has a result.") Optional<DrillReportDocument> drill) {

        static JobWork of(Job job, JobCluster work, Map<String, DrillReportDocument> drills) {
            return new JobWork(
                    work.alias(),
                    work.clusterId(),
                    work.primary().toString(),
                    JobWorkState.of(job, work),
                    text(work.message()),
                    work.steps().stream().map(JobWorkStep::of).toList(),
                    Optional.ofNullable(drills.get(work.clusterId())));
        }
    }

    @ApiDoc("One step of a job.")
    public record JobWorkStep(
            String type,
            @ApiDoc("For a takeover, the new primary.") String server,
            String description,
            WorkState state,

            @ApiDoc("More than 1 after a change of leader or a resume.")
            int attempts,

            Optional<Instant> startedAt,
            Optional<Instant> endedAt,

            @ApiDoc("What the step is doing, what it did, or why it stopped.")
            Optional<String> message) {

        static JobWorkStep of(JobStep step) {
            StepProgress progress = step.progress();
            return new JobWorkStep(
                    step.type(),
                    step.server().toString(),
                    step.description(),
                    progress.state(),
                    progress.attempts(),
                    progress.startedAt(),
                    progress.endedAt(),
                    text(progress.message()));
        }
    }

    public static JobDocument of(Job job) {
        Map<String, DrillReportDocument> drills = DrillReportDocument.latestByClusterId(List.of(job));
        return of(
                job,
                Optional.of(job.clusters().stream()
                        .map(work -> JobWork.of(job, work, drills))
                        .toList()));
    }

    public static JobDocument withoutSteps(Job job) {
        return of(job, Optional.empty());
    }

    private static JobDocument of(Job job, Optional<List<JobWork>> work) {
        JobRequest request = job.request();
        boolean isWorking = job.state() == JobState.RUNNING
                || job.state() == JobState.CANCELLING
                || job.clusters().stream().anyMatch(cluster -> cluster.mustContinue() || cluster.needsCleanUp());
        return new JobDocument(
                job.id(),
                job.kind().apiName(),
                title(request),
                stateOf(job),
                text(Stream.concat(drillsNotPassed(job).stream(), text(job.message()).stream())
                        .collect(Collectors.joining("; "))),
                isWorking,
                job.owner(),
                text(request.reason()),
                request.parameters(),
                request.concurrency(),
                request.schedule().map(JobStartTime::of),
                job.createdAt(),
                job.startedAt(),
                job.endedAt(),
                job.doneStepCount(),
                job.stepCount(),
                job.clusters().stream().map(JobCluster::alias).toList(),
                job.clusters().stream().map(JobCluster::clusterId).toList(),
                work);
    }

    /** The state to show. The log stores a drill that an operator has resumed to its end as succeeded. */
    public static JobState stateOf(Job job) {
        return drillsNotPassed(job).isPresent() ? JobState.FAILED : job.state();
    }

    private static Optional<String> drillsNotPassed(Job job) {
        long count = DrillReportDocument.latestByClusterId(List.of(job)).values().stream()
                .filter(report ->
                        job.state() == JobState.SUCCEEDED && !report.verdict().equals("passed"))
                .count();
        return count == 0
                ? Optional.empty()
                : Optional.of("the drill did not pass on " + count + (count == 1 ? " cluster" : " clusters"));
    }

    public static String title(JobRequest request) {
        return switch (request.kind()) {
            case TAKEOVER ->
                request.parameter("target")
                        .map(target -> "takeover by " + target)
                        .orElse("takeover");
            case ROLLING_RESTART ->
                request.parameter("version")
                        .map(version -> "rolling upgrade to " + version)
                        .orElse("rolling restart");
            case EVACUATE ->
                request.parameter("back")
                        .map(id -> "return after evacuation " + id)
                        .or(() -> request.parameter("host").map(host -> "evacuation of host " + host))
                        .or(() -> request.parameter("dataCenter").map(name -> "evacuation of data center " + name))
                        .orElse("evacuation");
            case DRILL -> "drill";
            case REJOIN_ALL -> "rejoin of all servers";
        };
    }

    private static Optional<String> text(String text) {
        return Optional.of(text).filter(value -> !value.isEmpty());
    }
}
