package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Paragraph;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Prints failover readiness: one cluster in detail, or all clusters with the worst first. */
final class ReadinessText {

    private static final int STATE_WIDTH = 11;
    private static final int OUTCOME_WIDTH = 16;
    private static final String REMEDY_LABEL = "do: ";
    private static final String NO_CLUSTERS = "no cluster is known yet";

    private final Style style;

    ReadinessText(Style style) {
        this.style = style;
    }

    /**
     * Whether every cluster in the response is ready to fail over, or is deliberately excluded from automatic recovery
     * (the state {@code left_alone}). The result determines the exit code, which monitoring systems check.
     */
    static boolean isReady(JsonNode response) {
        String state = response.path("summary").path("state").asText();
        return response.has("summary")
                ? state.equals("ready") || state.equals("left_alone")
                : response.path("isReady").asBoolean();
    }

    /**
     * Returns the output for scripts: one line per cluster, then one per idle entry and one per cluster that has had a
     * drill. An idle entry is a configured filter that matches nothing.
     */
    static List<String> plainLines(JsonNode response) {
        List<String> lines = new ArrayList<>();
        for (JsonNode cluster : summaries(response)) {
            lines.add(
                    cluster.path("state").asText() + " " + cluster.path("alias").asText() + " "
                            + cluster.path("sentence").asText());
        }
        if (lines.isEmpty()) {
            lines.add(NO_CLUSTERS);
        }
        response.path("idleEntries")
                .forEach(entry ->
                        lines.add("idle_entry " + entry.path("sentence").asText()));
        for (JsonNode cluster : summaries(response)) {
            describeLastDrill(cluster)
                    .ifPresent(drill ->
                            lines.add("last_drill " + cluster.path("alias").asText() + " " + drill));
        }
        return lines;
    }

    private static Optional<String> describeLastDrill(JsonNode cluster) {
        return Optional.of(cluster.path("lastDrill"))
                .filter(JsonNode::isObject)
                .map(drill -> drill.path("sentence").asText() + "; job "
                        + drill.path("job").asLong() + ", started "
                        + drill.path("startedAt").asText().replaceFirst("\\.[0-9]+", ""));
    }

    private static Iterable<JsonNode> summaries(JsonNode response) {
        return response.has("summary") ? List.of(response.path("summary")) : response.path("clusters");
    }

    List<String> lines(JsonNode response) {
        List<String> lines = new ArrayList<>();
        summaries(response).forEach(cluster -> addCluster(lines, cluster));
        if (lines.isEmpty()) {
            lines.add(NO_CLUSTERS);
        }
        response.path("idleEntries")
                .forEach(entry -> lines.addAll(Paragraph.lines(
                        "unmatched filter ", entry.path("sentence").asText())));
        addNodes(lines, response.path("nodes"));
        if (response.has("summary")) {
            addDetails(lines, response);
        }
        return lines;
    }

    private static void addNodes(List<String> lines, JsonNode nodes) {
        if (!nodes.isObject()) {
            return;
        }
        int survivableFailures = nodes.path("survivableFailures").asInt();
        String resilience = nodes.path("canFailOver").asBoolean()
                ? "the service survives " + (survivableFailures == 0 ? "no" : survivableFailures) + " more node "
                        + (survivableFailures > 1 ? "failures" : "failure")
                : "no failover is possible";
        lines.addAll(Paragraph.lines(
                "Quorate nodes: ",
                nodes.path("able").asInt() + " of " + nodes.path("total").asInt() + " can run a failover; "
                        + resilience));
        for (JsonNode node : nodes.path("unable")) {
            List<String> codes = node.path("problems").findValuesAsText("code");
            lines.addAll(Paragraph.lines(
                    "  ",
                    node.path("id").asText() + ": " + (codes.isEmpty() ? "no contact" : String.join(", ", codes))));
        }
    }

    private void addCluster(List<String> lines, JsonNode cluster) {
        String state = cluster.path("state").asText();
        String stateText = state.replace('_', ' ');
        String stateLabel = state.equals("not_ready") ? stateText.toUpperCase(Locale.ROOT) : stateText;
        String prefix = stateLabel + " ".repeat(Math.max(1, STATE_WIDTH - stateLabel.length()));
        Tone tone = switch (state) {
            case "ready" -> Tone.GOOD;
            case "not_ready" -> Tone.BAD;
            case "undecided" -> Tone.WARNING;
            default -> Tone.FAINT;
        };
        String indent = " ".repeat(prefix.length());
        lines.add(style.paint(stateLabel, tone)
                + prefix.substring(stateLabel.length())
                + style.paint(cluster.path("alias").asText(), Tone.BOLD));
        lines.addAll(Paragraph.lines(indent, cluster.path("sentence").asText()));
        if (!cluster.path("remedy").isNull()) {
            lines.addAll(Paragraph.lines(
                    indent + REMEDY_LABEL, cluster.path("remedy").asText()));
        }
        cluster.path("warnings")
                .forEach(warning -> lines.addAll(Paragraph.lines(
                        indent + "warning: ", warning.path("sentence").asText())));
        describeLastDrill(cluster).ifPresent(drill -> lines.addAll(Paragraph.lines(indent + "last drill: ", drill)));
    }

    private void addDetails(List<String> lines, JsonNode response) {
        RecoveryForecastText forecasts = new RecoveryForecastText(style);
        lines.addAll(Paragraph.lines(
                "data at risk: ", response.path("summary").path("risk").asText()));
        JsonNode stall = response.path("summary").path("stall");
        if (stall.isObject() && !response.at("/summary/hasFailed").asBoolean()) {
            long waitMillis = stall.path("waitMilliseconds").asLong();
            lines.addAll(Paragraph.lines(
                    "unresponsive primary: ",
                    (waitMillis == 0
                                    ? "replaced once its replicas confirm the failure; "
                                    : "replaced after " + waitMillis / 1000.0 + " s at the earliest; ")
                            + stall.path("reason").asText()));
        }
        if (response.hasNonNull("catchUpSeconds")) {
            long seconds = response.path("catchUpSeconds").asLong();
            lines.add("catch-up of the successor: " + (seconds == 0 ? "under 1" : "unknown; it lags by " + seconds)
                    + " s");
        }
        addSurvival(lines, response.path("survival"));
        if (!response.path("primary").isNull()) {
            lines.add("");
            lines.addAll(forecasts.lines(response.path("primary")));
            addSteps(lines, response.path("primary").path("steps"));
        }
        for (JsonNode intermediateSource : response.path("intermediates")) {
            lines.add("");
            lines.addAll(forecasts.lines(intermediateSource));
        }
    }

    private void addSurvival(List<String> lines, JsonNode failures) {
        if (failures.isEmpty()) {
            return;
        }
        lines.add("");
        lines.add("If these fail together:");
        for (JsonNode failure : failures) {
            String outcome = failure.path("outcome").asText();
            boolean isAutomatic = outcome.equals("automatic");
            String label = outcome.equals("needs_operator") ? "needs a person" : outcome.replace('_', ' ');
            lines.add("  " + style.paint(label, isAutomatic ? Tone.GOOD : Tone.WARNING)
                    + " ".repeat(Math.max(1, OUTCOME_WIDTH - label.length())) + describeParts(failure));
            String indent = " ".repeat(2 + OUTCOME_WIDTH);
            if (!isAutomatic || failure.hasNonNull("remedy")) {
                lines.addAll(Paragraph.lines(indent, failure.path("reason").asText()));
            }
            if (failure.hasNonNull("remedy")) {
                lines.addAll(Paragraph.lines(
                        indent + REMEDY_LABEL, failure.path("remedy").asText()));
            }
        }
    }

    private static String describeParts(JsonNode failure) {
        List<String> parts = new ArrayList<>();
        failure.path("servers").forEach(server -> parts.add(server.asText()));
        failure.path("nodes").forEach(node -> parts.add("node " + node.asText()));
        return (failure.hasNonNull("dataCenter")
                        ? "data center " + failure.path("dataCenter").asText() + ": "
                        : "")
                + String.join(", ", parts);
    }

    private void addSteps(List<String> lines, JsonNode steps) {
        String stage = "";
        for (JsonNode step : steps) {
            if (!step.path("stage").asText().equals(stage)) {
                stage = step.path("stage").asText();
                lines.add("  " + stage);
            }
            step.path("statements")
                    .forEach(statement -> lines.add("    "
                            + step.path("instance").asText() + "  " + style.paint(statement.asText(), Tone.FAINT)));
        }
    }
}
