package io.quorate.cli;

import io.quorate.cli.output.Style;
import io.quorate.client.Job;
import io.quorate.client.JobPlan;
import io.quorate.client.JobRequest;
import io.quorate.client.Jobs;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The commands that start, show and control jobs. Plans and progress go to the error stream, and results to the output. */
final class JobCommands {

    /** The job has stopped, was cancelled or has expired, or a drill did not pass. */
    static final int EXIT_UNSUCCESSFUL = 3;

    /** The client could not follow the job to its end. */
    static final int EXIT_UNKNOWN = 4;

    /** A plan can change between its preview and its start, for example because a replica begins to lag. */
    private static final int MAX_START_ATTEMPTS = 3;

    private final Terminal terminal;
    private final CommandArguments arguments;
    private final OutputMode mode;
    private final JobText text;
    private final Jobs jobs;

    JobCommands(Terminal terminal, CommandArguments arguments, OutputMode mode, Style style, Jobs jobs) {
        this.terminal = terminal;
        this.arguments = arguments;
        this.mode = mode;
        this.text = new JobText(style, arguments.environment().program());
        this.jobs = jobs;
    }

    CommandResult start(Command command) {
        JobRequest request = new JobArguments(command, arguments).request();
        Optional<String> shownPlanId = Optional.empty();
        for (int attempt = 1; ; attempt++) {
            JobPlan plan = QuorateClient.await(jobs.preview(request));
            if (arguments.has(Option.DRY_RUN) || !plan.canStart()) {
                return new CommandResult(planLines(plan), plan.canStart() ? 0 : 1);
            }
            if (!shownPlanId.equals(Optional.of(plan.planId()))) {
                shownPlanId.ifPresent(id -> terminal.err().println("The clusters have changed. The new plan is:"));
                showAndConfirm(plan);
                shownPlanId = Optional.of(plan.planId());
            }
            Job job;
            try {
                // With the plan's ID, only the plan that was shown can run.
                job = store(request.withPlanId(arguments.get(Option.PLAN).orElse(plan.planId())));
            } catch (QuorateException.Refused e) {
                if (attempt == MAX_START_ATTEMPTS || arguments.has(Option.PLAN) || !isRefusedByState(e)) {
                    throw e;
                }
                continue;
            }
            return reportStart(job);
        }
    }

    private static boolean isRefusedByState(QuorateException.Refused refusal) {
        return refusal.document().path("type").asText().equals("urn:quorate:problem:refused-by-state");
    }

    private void showAndConfirm(JobPlan plan) {
        text.plan(plan).forEach(terminal.err()::println);
        if (arguments.isSet(Option.YES)) {
            return;
        }
        if (plan.erases() ? terminal.canAskOnErrorStream() : terminal.canAsk()) {
            terminal.requireConsent();
        } else if (plan.erases() && !arguments.has(Option.PLAN)) {
            throw new CommandFailedException(
                    "This plan discards data, and nothing was changed. To run it, add --plan " + plan.planId());
        }
    }

    private CommandResult reportStart(Job job) {
        if (arguments.has(Option.DETACH) || (job.schedule().isPresent() && !arguments.has(Option.FOLLOW))) {
            return CommandResult.success(resultLines(job));
        }
        terminal.err().println("Job " + job.id() + " is stored. It continues if you stop this client.");
        return follow(follower(), job, Job::hasSucceeded);
    }

    private Job store(JobRequest request) {
        String howToCheck = "Before you repeat the command, look for the job with: " + text.program() + " jobs";
        terminal.printOnInterrupt("Interrupted. The job may have started. " + howToCheck);
        try {
            return QuorateClient.await(jobs.start(request));
        } catch (QuorateException.OutcomeUnknown e) {
            throw new CommandFailedException(e.getMessage() + "\n" + howToCheck);
        }
    }

    private List<String> planLines(JobPlan plan) {
        if (mode == OutputMode.JSON) {
            return CommandResult.jsonLines(plan.document());
        }
        List<String> lines = text.plan(plan);
        lines.add(
                plan.canStart()
                        ? "Nothing was changed. To run exactly this plan, replace --dry-run with --plan "
                                + plan.planId()
                        : JobText.refusal(plan));
        return lines;
    }

    CommandResult list() {
        List<Job> list = QuorateClient.await(
                arguments.namedCluster().map(jobs::ofCluster).orElseGet(jobs::all));
        return CommandResult.success(
                Tables.list(list.stream().map(Job::document).toList(), JobText.COLUMNS, mode, text.style()));
    }

    CommandResult show() {
        Job job = QuorateClient.await(jobs.get(id()));
        if (arguments.has(Option.FOLLOW)) {
            return follow(follower(), job, Job::hasSucceeded);
        }
        return CommandResult.success(
                mode == OutputMode.JSON ? CommandResult.jsonLines(job.document()) : text.details(job));
    }

    CommandResult pause() {
        return CommandResult.success(resultLines(QuorateClient.await(jobs.pause(id()))));
    }

    CommandResult resume() {
        Job job = QuorateClient.await(
                arguments.has(Option.ACCEPT_WARNINGS) ? jobs.resumeAcceptingWarnings(id()) : jobs.resume(id()));
        if (arguments.has(Option.DETACH) || job.state().equals("scheduled")) {
            return CommandResult.success(resultLines(job));
        }
        terminal.err().println("Job " + job.id() + " is resumed. It continues if you stop this client.");
        return follow(follower().skippingProgressOf(job), job, Job::hasSucceeded);
    }

    /** Waits for the cleanup, because its result may say what the operator has to do. */
    CommandResult cancel() {
        Job job = QuorateClient.await(jobs.cancel(id()));
        return arguments.has(Option.DETACH)
                ? CommandResult.success(resultLines(job))
                : follow(follower().skippingProgressOf(job), job, Job::hasEnded);
    }

    private JobFollower follower() {
        return new JobFollower(terminal, jobs, text);
    }

    private CommandResult follow(JobFollower follower, Job first, Predicate<Job> isSuccess) {
        return follower.follow(first)
                .map(job -> new CommandResult(resultLines(job), isSuccess.test(job) ? 0 : EXIT_UNSUCCESSFUL))
                .orElseGet(() -> new CommandResult(List.of(), EXIT_UNKNOWN));
    }

    private List<String> resultLines(Job job) {
        return mode == OutputMode.JSON ? CommandResult.jsonLines(job.document()) : text.result(job);
    }

    private long id() {
        return JobArguments.jobId(arguments
                .get(Option.JOB)
                .orElseThrow(() -> new UsageError("The ID of a job must be provided; the command jobs lists the IDs")));
    }
}
