package io.quorate.control.act.jobs.plan;

import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobSchedule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Finds what is wrong with a request for a job, before any cluster is planned. */
public final class RequestCheck {

    private static final int MAX_CONCURRENCY = 100;
    private static final int MAX_TEXT_LENGTH = 1_024;
    private static final Duration MIN_WINDOW = Duration.ofSeconds(5);
    private static final Duration MAX_WINDOW = Duration.ofHours(24);
    private static final Duration MAX_LEAD_TIME = Duration.ofDays(366);

    private RequestCheck() {}

    public static List<String> problems(JobRequest request, JobPlanner planner, List<Job> jobs, Instant now) {
        List<String> problems = new ArrayList<>();
        if (request.clusterIds().isEmpty() && request.kind() != JobKind.EVACUATE) {
            problems.add("no cluster is selected; name at least one");
        }
        if (request.concurrency() < 1 || request.concurrency() > MAX_CONCURRENCY) {
            problems.add("the concurrency is " + request.concurrency() + "; expected 1 to " + MAX_CONCURRENCY);
        }
        if (request.reason().length() > MAX_TEXT_LENGTH
                || request.parameters().values().stream().anyMatch(value -> value.length() > MAX_TEXT_LENGTH)) {
            problems.add("the reason and each parameter are limited to " + MAX_TEXT_LENGTH + " characters");
        }
        request.parameters().keySet().stream()
                .filter(name -> !planner.parameters().contains(name))
                .forEach(name ->
                        problems.add("a job of the kind " + request.kind().apiName() + " has no parameter '" + name
                                + "'; its parameters are: " + String.join(", ", planner.parameters())));
        request.schedule().ifPresent(schedule -> addScheduleProblems(schedule, now, problems));
        return problems.isEmpty() ? planner.problems(request, jobs) : problems;
    }

    private static void addScheduleProblems(JobSchedule schedule, Instant now, List<String> problems) {
        if (schedule.at().isBefore(now)) {
            problems.add("the start time " + schedule.localTime()
                    + " has passed; give a later time, or none to start at once");
        } else if (schedule.at().isAfter(now.plus(MAX_LEAD_TIME))) {
            problems.add("the start time " + schedule.localTime() + " is more than a year away; give an earlier time");
        }
        if (schedule.window().compareTo(MIN_WINDOW) < 0 || schedule.window().compareTo(MAX_WINDOW) > 0) {
            problems.add("the start window is " + schedule.window().toSeconds() + " s; expected "
                    + MIN_WINDOW.toSeconds() + " s to " + MAX_WINDOW.toHours() + " hours");
        }
    }
}
