package io.quorate.consensus.statemachine;

import io.quorate.model.findings.FindingKey;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.StepProgress;
import io.quorate.model.jobs.WorkState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The effect of each {@link JobChange} on one job that has not ended. */
record JobTransitions(ReplicatedState state, Job job, Instant at) {

    static final int MAX_TEXT_LENGTH = 1_000;
    static final int MAX_RESULTS = 32;

    static Transition on(ReplicatedState state, long id, Instant at, Function<JobTransitions, Transition> change) {
        Optional<Job> job = state.jobRegistry().find(id);
        if (job.isEmpty()) {
            return Transition.refused(state, "there is no job " + id);
        }
        JobTransitions transitions = new JobTransitions(state, job.get(), at);
        return job.get().state().hasEnded() ? transitions.wrongState() : change.apply(transitions);
    }

    Transition pause(String user) {
        return switch (job.state()) {
            case SCHEDULED, RUNNING -> store(job.withState(JobState.PAUSED, "paused" + by(user), at));
            case PAUSED -> Transition.done(state, job.id());
            default -> wrongState();
        };
    }

    Transition resume(Map<String, List<FindingKey>> acceptedFindings) {
        if (job.state() == JobState.RUNNING || job.state() == JobState.SCHEDULED) {
            return Transition.done(state, job.id());
        }
        if (job.state() == JobState.CANCELLING) {
            return wrongState();
        }
        if (job.hasMissedStartAt(at)) {
            return Transition.refused(
                    state, "the start time of " + job.label() + " has passed; cancel the job and start a new one");
        }
        Job resumed = withEachCluster(work -> {
            JobCluster accepted =
                    work.withAcceptedFindings(acceptedFindings.getOrDefault(work.clusterId(), work.acceptedFindings()));
            return work.state() == WorkState.STOPPED
                    ? accepted.withState(work.hasBegun() ? WorkState.RUNNING : WorkState.PENDING, "")
                            .withCleanUpNeeded(false)
                    : accepted;
        });
        boolean waitsForStart = job.request().schedule().isPresent() && !job.hasBegun();
        return store(resumed.withState(waitsForStart ? JobState.SCHEDULED : JobState.RUNNING, "", at));
    }

    Transition cancel(String user) {
        if (job.state() == JobState.CANCELLING) {
            return Transition.done(state, job.id());
        }
        Job cancelled = withEachCluster(work -> {
            if (work.hasEnded()) {
                return work;
            }
            return work.hasBegun() ? work.withCleanUpNeeded(true) : cancelled(work);
        });
        return store(cancelled.withState(JobState.CANCELLING, "cancelled" + by(user), at));
    }

    Transition release() {
        return job.state() == JobState.SCHEDULED ? store(job.withState(JobState.RUNNING, "", at)) : wrongState();
    }

    Transition expire(String reason) {
        return job.hasBegun()
                ? wrongState()
                : store(withEachCluster(work -> work.hasEnded() ? work : cancelled(work))
                        .withState(JobState.EXPIRED, shorten(reason), at));
    }

    Transition beginStep(JobChange.BeginJobStep change) {
        return atStep(change.clusterId(), change.step(), work -> {
            if (!job.mayRun(work)) {
                return wrongState();
            }
            Optional<Job> holder = state.jobRegistry().holderOf(work.clusterId());
            if (holder.isPresent() && holder.get().id() != job.id()) {
                return Transition.refused(state, holder.get().label() + " is working on " + work.alias());
            }
            StepProgress before = work.steps().get(change.step()).progress();
            if (change.attempt() != before.attempts() + 1) {
                return outdated();
            }
            StepProgress begun = new StepProgress(
                    WorkState.RUNNING,
                    change.attempt(),
                    before.startedAt().or(() -> Optional.of(at)),
                    Optional.empty(),
                    "",
                    before.results());
            return store(with(withProgress(work, change.step(), begun).withState(WorkState.RUNNING, "")));
        });
    }

    Transition recordStep(JobChange.RecordJobStep change) {
        return atStep(change.clusterId(), change.step(), work -> {
            JobStep step = work.steps().get(change.step());
            StepProgress before = step.progress();
            if (before.state() != WorkState.RUNNING || before.attempts() != change.attempt()) {
                return outdated();
            }
            SortedMap<String, String> results = new TreeMap<>(before.results());
            change.results().forEach((name, value) -> results.put(shorten(name), shorten(value)));
            if (results.size() > MAX_RESULTS) {
                return Transition.refused(state, "a step holds at most " + MAX_RESULTS + " results");
            }
            JobCluster changed = withProgress(
                    work,
                    change.step(),
                    new StepProgress(
                            change.stepState(),
                            before.attempts(),
                            before.startedAt(),
                            change.stepState() == WorkState.RUNNING ? Optional.empty() : Optional.of(at),
                            shorten(change.message()),
                            results));
            if (change.stepState() == WorkState.STOPPED) {
                return stopAt(changed, "the step '" + step.description() + "' failed: " + change.message());
            }
            return store(with(
                    changed.nextStep().isPresent()
                            ? changed
                            : changed.withState(WorkState.DONE, "").withCleanUpNeeded(false)));
        });
    }

    Transition stop(JobChange.StopJob change) {
        return atStep(change.clusterId(), change.step(), work -> {
            if (!job.mayRun(work)) {
                return wrongState();
            }
            return stopAt(
                    work.withSteps(withUnfinishedSteps(work, WorkState.RUNNING, WorkState.STOPPED)), change.reason());
        });
    }

    Transition endCleanUp(JobChange.EndJobCleanUp change) {
        Optional<JobCluster> found = job.cluster(change.clusterId()).filter(JobCluster::needsCleanUp);
        if (found.isEmpty() || change.isAfterCancel() != (job.state() == JobState.CANCELLING)) {
            return outdated();
        }
        JobCluster work = change.isAfterCancel() ? cancelled(found.get()) : found.get();
        String separator = work.message().isEmpty() || change.leftovers().isEmpty() ? "" : "; ";
        return store(with(work.withState(work.state(), work.message() + separator + shorten(change.leftovers()))
                .withCleanUpNeeded(false)));
    }

    private Transition stopAt(JobCluster work, String reason) {
        Job stopped = with(work.withState(WorkState.STOPPED, shorten(reason)).withCleanUpNeeded(work.hasBegun()));
        boolean keepsState = job.state() == JobState.CANCELLING || job.state() == JobState.STOPPED;
        return store(
                keepsState ? stopped : stopped.withState(JobState.STOPPED, shorten(work.alias() + ": " + reason), at));
    }

    private Transition atStep(String clusterId, int step, Function<JobCluster, Transition> change) {
        return job.cluster(clusterId)
                .filter(work -> !work.hasEnded() && work.nextStep().equals(OptionalInt.of(step)))
                .map(change)
                .orElseGet(this::outdated);
    }

    /** Stores the job, and ends it if no cluster has work left. */
    private Transition store(Job changed) {
        Job stored = changed;
        if (!changed.state().hasEnded() && changed.clusters().stream().allMatch(JobCluster::hasEnded)) {
            boolean isCancelled = changed.clusters().stream().anyMatch(work -> work.state() == WorkState.CANCELLED);
            stored = isCancelled
                    ? changed.withState(JobState.CANCELLED, changed.message(), at)
                    : changed.withState(JobState.SUCCEEDED, describeSkipped(), at);
        }
        return Transition.done(state.with(state.jobRegistry().with(stored)), job.id());
    }

    private String describeSkipped() {
        List<String> aliases = job.clusters().stream()
                .filter(work -> work.state() == WorkState.SKIPPED)
                .map(JobCluster::alias)
                .toList();
        return aliases.isEmpty() ? "" : shorten("left out because of obstacles: " + String.join(", ", aliases));
    }

    private Job with(JobCluster changed) {
        return withEachCluster(work -> work.clusterId().equals(changed.clusterId()) ? changed : work);
    }

    private Job withEachCluster(UnaryOperator<JobCluster> change) {
        return job.withClusters(job.clusters().stream().map(change).toList(), at);
    }

    private static JobCluster withProgress(JobCluster work, int step, StepProgress progress) {
        List<JobStep> steps = new ArrayList<>(work.steps());
        steps.set(step, steps.get(step).withProgress(progress));
        return work.withSteps(steps);
    }

    private static JobCluster cancelled(JobCluster work) {
        JobCluster interrupted = work.withSteps(withUnfinishedSteps(work, WorkState.RUNNING, WorkState.CANCELLED));
        return interrupted
                .withSteps(withUnfinishedSteps(interrupted, WorkState.PENDING, WorkState.CANCELLED))
                .withState(WorkState.CANCELLED, work.message());
    }

    private static List<JobStep> withUnfinishedSteps(JobCluster work, WorkState from, WorkState to) {
        return work.steps().stream()
                .map(step ->
                        step.state() == from ? step.withProgress(step.progress().withState(to)) : step)
                .toList();
    }

    private Transition wrongState() {
        String name = job.state().apiName();
        return Transition.refused(
                state, job.label() + (job.state().hasEnded() ? " has already ended (" + name + ")" : " is " + name));
    }

    private Transition outdated() {
        return Transition.refused(state, job.label() + " has moved on");
    }

    private static String by(String user) {
        return user.isEmpty() ? "" : " by " + shorten(user);
    }

    private static String shorten(String text) {
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH - 3) + "...";
    }
}
