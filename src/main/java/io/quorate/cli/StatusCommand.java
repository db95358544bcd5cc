package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.cli.output.FindingsText;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.TerminalText;
import io.quorate.cli.output.Verdict;
import io.quorate.client.Finding;
import io.quorate.client.Findings;
import io.quorate.client.FindingsReport;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The {@code status} command. Like a Nagios plugin, it prints a one-line summary first, reports its own failure on
 * standard output, and exits with 0 (OK), 1 (warning), 2 (critical) or 3 (unknown).
 */
record StatusCommand(CommandArguments arguments, OutputMode mode, Style style) {

    static final int EXIT_UNKNOWN = 3;

    /** Shorter than for other commands, so that the result arrives before a monitoring system gives up. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(2);

    private static final int MAX_NAMES_IN_SUMMARY = 3;

    CommandResult run() {
        Findings findings = QuorateClient.forOneQuestion(ConnectionOptions.of(arguments, RETRY_TIMEOUT))
                .findings();
        FindingsReport report;
        try {
            report = QuorateClient.await(
                    arguments.namedCluster().map(findings::report).orElseGet(findings::report));
        } catch (QuorateException e) {
            return unknown(ClientMain.errorMessage(e));
        }
        if (report.severity() == Severity.UNKNOWN) {
            return unknown("the node's response has no severity that this client knows");
        }
        if (exitCode(report.severity()) == 0 && !report.isComplete()) {
            return unknown("the node has not checked all clusters yet; it may be starting");
        }
        return new CommandResult(
                mode == OutputMode.JSON ? CommandResult.jsonLines(report.document()) : lines(report.document()),
                exitCode(report.severity()));
    }

    private static int exitCode(Severity severity) {
        return switch (severity) {
            case OK, INFO -> 0;
            case WARNING -> 1;
            case CRITICAL -> 2;
            case UNKNOWN -> EXIT_UNKNOWN;
        };
    }

    private CommandResult unknown(String reason) {
        if (mode == OutputMode.JSON) {
            JsonNode document = JsonNodeFactory.instance
                    .objectNode()
                    .put("severity", "unknown")
                    .put("error", reason);
            return new CommandResult(CommandResult.jsonLines(document), EXIT_UNKNOWN);
        }
        return new CommandResult(List.of(label(Severity.UNKNOWN) + TerminalText.escapeMultiLine(reason)), EXIT_UNKNOWN);
    }

    private String label(Severity severity) {
        return style.paint(severity == Severity.INFO ? "OK" : severity.name(), Verdict.tone(severity)) + ": ";
    }

    private List<String> lines(JsonNode document) {
        FindingsReport report = FindingsReport.of(TerminalText.escapeJson(document, Set.of()));
        List<Finding> findings = report.all();
        List<String> lines = new ArrayList<>();
        // The summary of a large outage leads, unless something worse has happened.
        lines.add(label(report.severity())
                + findings.stream()
                        .limit(1)
                        .filter(finding -> finding.code().equals("large_outage"))
                        .map(Finding::message)
                        .findFirst()
                        .orElseGet(() -> summary(report, findings)));
        if (!findings.isEmpty()) {
            lines.add("");
            lines.addAll(new FindingsText(style, report.now().orElseGet(Instant::now)).lines(findings));
        }
        return lines;
    }

    private static String summary(FindingsReport report, List<Finding> findings) {
        List<Finding> problems = new Verdict(report.severity(), findings).problems();
        long silenced = findings.stream().filter(Finding::isSilenced).count();
        String silencedSuffix = silenced == 0 ? "" : "; " + count(silenced, "finding") + " silenced by a downtime";
        List<Finding> silencedOutages = findings.stream()
                .filter(finding -> finding.isSilenced()
                        && finding.document().path("stopsWrites").asBoolean())
                .toList();
        String outages = "writes are unavailable in " + affectedNames(silencedOutages);
        if (problems.isEmpty()) {
            return (silencedOutages.isEmpty() ? checkedClusters(report) : outages) + silencedSuffix;
        }
        long critical = problems.stream()
                .filter(finding -> finding.severity() == Severity.CRITICAL)
                .count();
        List<String> counts = new ArrayList<>();
        if (critical > 0) {
            counts.add(count(critical, "critical problem"));
        }
        if (problems.size() > critical) {
            counts.add(count(problems.size() - critical, "warning"));
        }
        return String.join(" and ", counts) + " in " + affectedNames(problems)
                + (silencedOutages.isEmpty() ? "" : "; " + outages) + silencedSuffix;
    }

    private static String checkedClusters(FindingsReport report) {
        return switch (report.clusters().size()) {
            case 0 -> "no cluster is monitored yet";
            case 1 -> "no problems in " + report.clusters().get(0).alias();
            default -> "no problems in " + report.clusters().size() + " clusters";
        };
    }

    private static String affectedNames(List<Finding> problems) {
        List<String> names = problems.stream()
                .map(finding -> finding.cluster().orElse(FindingsText.SERVICE_NAME))
                .distinct()
                .toList();
        return names.size() <= MAX_NAMES_IN_SUMMARY
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MAX_NAMES_IN_SUMMARY)) + " and "
                        + (names.size() - MAX_NAMES_IN_SUMMARY) + " more";
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
