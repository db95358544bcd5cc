package io.quorate.cli;

import io.quorate.cli.output.TerminalText;
import io.quorate.client.Job;
import io.quorate.client.Jobs;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Prints a job's progress on the error stream until the job ends or stops, also across a change of leader. */
final class JobFollower {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The client retries each read for 10 s by default, so this allows two minutes for an election or a restart. */
    private static final int MAX_FAILED_READS = 12;

    private final Terminal terminal;
    private final Jobs jobs;
    private final JobText text;
    private final Map<String, Job.Step> printedSteps = new HashMap<>();
    private String printedState = "running";

    JobFollower(Terminal terminal, Jobs jobs, JobText text) {
        this.terminal = terminal;
        this.jobs = jobs;
        this.text = text;
    }

    /** Omits the steps that are already done from the progress. */
    JobFollower skippingProgressOf(Job job) {
        for (Job.Work work : job.work()) {
            for (int i = 0; i < work.steps().size(); i++) {
                printedSteps.put(stepKey(work, i), work.steps().get(i));
            }
        }
        return this;
    }

    /** Returns the job once it has ended or stopped; empty if that could not be seen. */
    Optional<Job> follow(Job first) {
        String stillRuns = "Job " + first.id() + " continues on the leader. To see it: " + text.program() + " job "
                + first.id() + " --follow";
        terminal.printOnInterrupt("Interrupted. " + stillRuns);
        Job job = first;
        int failedReads = 0;
        while (!show(job)) {
            if (failedReads == MAX_FAILED_READS || !terminal.pause(POLL_INTERVAL)) {
                terminal.err()
                        .println("The result of job " + job.id() + " is unknown; the job was not cancelled. To see it: "
                                + text.program() + " job " + job.id());
                return Optional.empty();
            }
            try {
                job = QuorateClient.await(jobs.get(job.id()));
                failedReads = 0;
            } catch (QuorateException e) {
                if (failedReads == 0) {
                    terminal.err()
                            .println(TerminalText.escapeSingleLine("Cannot read the progress: " + e.getMessage()));
                }
                // Repeating refused credentials could lock the account.
                failedReads = e instanceof QuorateException.NotAllowed ? MAX_FAILED_READS : failedReads + 1;
            }
        }
        return Optional.of(job);
    }

    /** Prints what has changed, and returns whether there is nothing more to wait for. */
    private boolean show(Job job) {
        boolean isOver = job.hasEnded() || job.hasStopped();
        if (!isOver && !job.state().equals(printedState)) {
            printedState = job.state();
            terminal.err().println(text.headline(job));
        }
        for (Job.Work work : job.work()) {
            for (int i = 0; i < work.steps().size(); i++) {
                Job.Step step = work.steps().get(i);
                if (step.attempts() > 0 && !step.equals(printedSteps.put(stepKey(work, i), step))) {
                    String position = " " + (i + 1) + "/" + work.steps().size() + "  ";
                    terminal.err().println(TerminalText.escapeSingleLine(work.cluster()) + position + text.step(step));
                }
            }
        }
        return isOver;
    }

    private static String stepKey(Job.Work work, int index) {
        return index + " " + work.cluster();
    }
}
