package io.quorate.consensus.statemachine;

import io.quorate.model.findings.FindingKey;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.WorkState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Changes to the {@link JobRegistry}. Only {@link CreateJob} carries a whole job. Each change states the progress that
 * it builds on, so a late proposal of an earlier leader is refused. {@link JobTransitions} has the rules.
 */
public sealed interface JobChange extends Change {

    @Override
    default int format() {
        return Formats.V6;
    }

    /** A request of an operator about a stored job. */
    sealed interface OperatorCommand {
        long id();
    }

    /** Stores a job, and returns its ID. A job that starts at once is refused if another job needs one of its clusters. */
    record CreateJob(Job job) implements JobChange {
        @Override
        public int format() {
            return job.kind() == JobKind.REJOIN_ALL ? Formats.V11 : Formats.V6;
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            JobRegistry registry = state.jobRegistry();
            return registry.lackOfRoomFor(job)
                    .or(() -> job.state() == JobState.RUNNING ? conflict(registry) : Optional.empty())
                    .map(reason -> Transition.refused(state, reason))
                    .orElseGet(() -> Transition.done(state.with(registry.plus(job)), registry.lastId() + 1));
        }

        private Optional<String> conflict(JobRegistry registry) {
            for (JobCluster work : job.clusters()) {
                Optional<Job> other = registry.activeJobOn(work.clusterId());
                if (other.isPresent()) {
                    return Optional.of(other.get().label() + " has work left on " + work.alias()
                            + "; wait for that job to end, or cancel it");
                }
            }
            return Optional.empty();
        }
    }

    record PauseJob(long id, String user, Instant at) implements JobChange, OperatorCommand {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return JobTransitions.on(state, id, at, job -> job.pause(user));
        }
    }

    /** @param acceptedFindings by cluster ID, the keys of the warnings that replace those accepted before */
    record ResumeJob(long id, SortedMap<String, List<FindingKey>> acceptedFindings, Instant at)
            implements JobChange, OperatorCommand {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return JobTransitions.on(state, id, at, job -> job.resume(acceptedFindings));
        }
    }

    record CancelJob(long id, String user, Instant at) implements JobChange, OperatorCommand {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return JobTransitions.on(state, id, at, job -> job.cancel(user));
        }
    }

    /** The start time of a scheduled job has come. */
    record ReleaseJob(long id, Instant at) implements JobChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return JobTransitions.on(state, id, at, JobTransitions::release);
        }
    }

    /** Ends a scheduled job that has begun no step. */
    record ExpireJob(long id, String reason, Instant at) implements JobChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return JobTransitions.on(state, id, at, job -> job.expire(reason));
        }
    }

    /** Begins the next step on a cluster. Refused if another job holds the cluster, or if the job may not continue. */
    record BeginJobStep(long id, String clusterId, int step, int attempt, Instant at) implements JobChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return JobTransitions.on(state, id, at, job -> job.beginStep(this));
        }
    }

    /**
     * Records the progress or the end of an attempt.
     *
     * @param stepState {@code RUNNING} for progress, {@code DONE}, or {@code STOPPED}, which stops the job
     * @param results added to the step's results
     */
    record RecordJobStep(
            long id,
            String clusterId,
            int step,
            int attempt,
            WorkState stepState,
            String message,
            SortedMap<String, String> results,
            Instant at)
            implements JobChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return JobTransitions.on(state, id, at, job -> job.recordStep(this));
        }
    }

    /** Stops a job before the given step on a cluster. */
    record StopJob(long id, String clusterId, int step, String reason, Instant at) implements JobChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return JobTransitions.on(state, id, at, job -> job.stop(this));
        }
    }

    /**
     * The leader has removed what the job set on a cluster.
     *
     * @param isAfterCancel a cleanup that followed a stop does not count for a cancellation
     * @param leftovers what could not be removed; empty if nothing is left
     */
    record EndJobCleanUp(long id, String clusterId, boolean isAfterCancel, String leftovers, Instant at)
            implements JobChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return JobTransitions.on(state, id, at, job -> job.endCleanUp(this));
        }
    }
}
