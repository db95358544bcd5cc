package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.Tables.Column;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.cli.output.TerminalText;
import io.quorate.cli.output.TimeText;
import io.quorate.client.Job;
import io.quorate.client.JobPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats jobs and their plans for people. */
record JobText(Style style, String program) {

    static final List<Column> COLUMNS = List.of(
            Column.of("ID", "id"),
            Column.of("JOB", "title"),
            Column.of("CLUSTERS", JobText::clustersCell),
            new Column("STATE", job -> job.path("state").asText(), JobText::tone),
            Column.of(
                    "STEPS",
                    job -> job.path("doneSteps").asInt() + "/"
                            + job.path("totalSteps").asInt()),
            Column.of("START (UTC)", JobText::startCell),
            Column.of("OWNER", "owner"),
            Column.optional("MESSAGE", "message"));

    private static String clustersCell(JsonNode job) {
        JsonNode clusters = job.path("clusters");
        return clusters.size() > 3
                ? clusters.size() + " clusters"
                : clusters.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
    }

    private static String startCell(JsonNode job) {
        return Stream.of(job.path("startedAt"), job.at("/schedule/at"), job.path("createdAt"))
                .filter(JsonNode::isTextual)
                .findFirst()
                .map(time -> TimeText.utc(Instant.parse(time.asText())))
                .orElse("-");
    }

    private static Optional<Tone> tone(String state) {
        return switch (state) {
            case "succeeded", "done", "passed" -> Optional.of(Tone.GOOD);
            case "stopped", "failed" -> Optional.of(Tone.BAD);
            case "paused", "expired", "incomplete", "skipped" -> Optional.of(Tone.WARNING);
            case "running", "scheduled", "cancelling" -> Optional.of(Tone.INFO);
            default -> Optional.empty();
        };
    }

    private String inToneOf(String state, String text) {
        String escaped = escape(text);
        return tone(state).map(tone -> style.paint(escaped, tone)).orElse(escaped);
    }

    private static String escape(String text) {
        return TerminalText.escapeSingleLine(text);
    }

    List<String> plan(JobPlan plan) {
        long count = plan.clusters().stream()
                .filter(cluster -> cluster.obstacles().isEmpty())
                .count();
        List<String> lines = new ArrayList<>();
        lines.add(style.paint(
                "Plan: " + escape(plan.title())
                        + (count > 1 ? " on " + count + " clusters, " + plan.concurrency() + " at a time" : ""),
                Tone.BOLD));
        plan.schedule().ifPresent(schedule -> lines.add(schedule(schedule)));
        for (JobPlan.ClusterPlan cluster : plan.clusters()) {
            lines.add("");
            lines.add(
                    style.paint(escape(cluster.cluster()), Tone.BOLD) + " (primary " + escape(cluster.primary()) + ")");
            for (int i = 0; cluster.obstacles().isEmpty() && i < cluster.steps().size(); i++) {
                lines.add("%4d. %s".formatted(i + 1, escape(cluster.steps().get(i))));
            }
            cluster.notes().forEach(note -> lines.add("  " + style.paint("Note: ", Tone.WARNING) + escape(note)));
            String label = plan.canStart() ? "Left out: " : "Obstacle: ";
            cluster.obstacles().forEach(obstacle -> lines.add("  " + style.paint(label, Tone.BAD) + escape(obstacle)));
        }
        lines.add("");
        return lines;
    }

    /** The plan already lists the obstacles. */
    static String refusal(JobPlan plan) {
        long blocked = plan.clusters().stream()
                .filter(cluster -> !cluster.obstacles().isEmpty())
                .count();
        if (blocked == 0) {
            return "Nothing was started: " + escape(plan.refusal().orElse("the node gave no reason"));
        }
        return "Nothing was started. Remove the obstacles"
                + (blocked < plan.clusters().size() ? ", or leave out their clusters with --skip-blocked." : " first.");
    }

    private static String schedule(Job.Schedule schedule) {
        String utc = TimeText.utc(schedule.at()) + " UTC";
        return "Start time: " + escape(schedule.localTime())
                + (schedule.localTime().equals(utc) ? "" : " (" + utc + ")") + ", at most "
                + TimeText.age(Duration.between(schedule.at(), schedule.expiresAt())) + " late";
    }

    /** The job with all its steps. */
    List<String> details(Job job) {
        List<String> lines = new ArrayList<>(List.of(headline(job)));
        lines.add("Requested by "
                + escape(job.owner() + job.reason().map(text -> ": " + text).orElse("")));
        job.schedule().ifPresent(schedule -> lines.add(schedule(schedule)));
        for (Job.Work work : job.work()) {
            lines.add("");
            lines.add(style.paint(escape(work.cluster()), Tone.BOLD) + ": " + inToneOf(work.state(), work.state())
                    + escape(suffix(work.message())));
            if (!work.state().equals("skipped")) {
                work.steps().forEach(step -> lines.add("  " + step(step)));
            }
            work.drill().ifPresent(report -> lines.add("  " + drill(report)));
        }
        List<String> hints = hints(job);
        if (!hints.isEmpty()) {
            lines.add("");
            lines.addAll(hints);
        }
        return lines;
    }

    /** The job's state, what needs attention, and what to do next. */
    List<String> result(Job job) {
        List<String> lines = new ArrayList<>(List.of(headline(job)));
        job.schedule().filter(schedule -> job.state().equals("scheduled")).ifPresent(at -> lines.add(schedule(at)));
        for (Job.Work work : job.work()) {
            String prefix = "  " + escape(work.cluster()) + ": ";
            work.message()
                    .filter(message -> !job.message().orElse("").contains(message))
                    .ifPresent(message -> lines.add(prefix + escape(message)));
            work.drill().ifPresent(report -> lines.add(prefix + drill(report)));
        }
        lines.addAll(hints(job));
        return lines;
    }

    String headline(Job job) {
        return "Job " + job.id() + " (" + escape(job.title()) + "): " + inToneOf(job.state(), job.state()) + ", "
                + job.doneSteps() + " of " + job.totalSteps() + " steps done" + escape(suffix(job.message()));
    }

    String step(Job.Step step) {
        return inToneOf(step.state(), "%-9s".formatted(step.state())) + " "
                + escape(step.description()
                        + (step.attempts() > 1 ? " (attempt " + step.attempts() + ")" : "")
                        + suffix(step.message()));
    }

    private static String suffix(Optional<String> message) {
        return message.map(text -> " - " + text).orElse("");
    }

    private String drill(Job.DrillReport report) {
        String figures = Stream.of(
                        report.longestPauseMillis().map(millis -> "longest write pause " + TimeText.outage(millis)),
                        report.acknowledgedWrites().map(count -> "writes " + count),
                        report.errors().map(count -> "errors " + count),
                        report.lostRows().map(count -> "lost rows " + count),
                        report.route().map(route -> "route " + route))
                .flatMap(Optional::stream)
                .map(figure -> ", " + figure)
                .collect(Collectors.joining());
        return inToneOf(report.verdict(), "drill " + report.verdict()) + escape(figures + suffix(report.reason()));
    }

    private List<String> hints(Job job) {
        String follow = "To follow it:  " + program + " job " + job.id() + " --follow";
        String resume = "To continue:   " + program + " resume-job " + job.id();
        String cancel = "To cancel it:  " + program + " cancel-job " + job.id();
        return switch (job.state()) {
            case "scheduled" -> List.of(follow, cancel);
            case "running", "cancelling" -> List.of(follow);
            case "stopped" -> List.of(resume, cancel);
            case "paused" ->
                job.isWorking()
                        ? List.of("The job first finishes its work on the current server.", resume, cancel)
                        : List.of(resume, cancel);
            case "succeeded" ->
                job.kind().equals("evacuate")
                                && !job.document().path("parameters").has("back")
                        ? List.of("To move the primaries back:  " + program + " evacuate --back " + job.id())
                        : List.of();
            default -> List.of();
        };
    }
}
