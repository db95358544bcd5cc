package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Paragraph;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Prints why a cluster is or is not being recovered: its current failures, then its last recovery. */
final class RecoveryExplanationText {

    /** Only the last steps are printed, since they show how the recovery ended. */
    private static final int MAX_STEPS = 12;

    private final Style style;

    RecoveryExplanationText(Style style) {
        this.style = style;
    }

    List<String> lines(JsonNode explanation) {
        List<String> lines = new ArrayList<>();
        RecoveryForecastText forecasts = new RecoveryForecastText(style);
        String cluster = explanation.path("alias").asText();
        for (JsonNode remark : explanation.path("remarks")) {
            Paragraph.lines("", remark.asText()).forEach(line -> lines.add(style.paint(line, Tone.WARNING)));
        }
        if (explanation.path("failures").isEmpty()
                && explanation.path("remarks").isEmpty()) {
            lines.add(style.paint("Nothing is wrong with " + cluster + " now", Tone.GOOD));
        }
        for (JsonNode failure : explanation.path("failures")) {
            lines.addAll(forecasts.lines(failure));
        }
        for (JsonNode tally : explanation.path("votes")) {
            lines.addAll(Paragraph.lines("Votes: ", tally.path("summary").asText()));
        }
        if (!explanation.path("primary").isNull()) {
            lines.add("");
            lines.addAll(forecasts.lines(explanation.path("primary")));
        }
        lines.add("");
        JsonNode lastRecovery = explanation.path("lastRecovery");
        if (lastRecovery.isNull()) {
            lines.add("No recovery of " + cluster + " is recorded");
        } else {
            addRecovery(lines, lastRecovery, explanation.path("steps"));
        }
        return lines;
    }

    private void addRecovery(List<String> lines, JsonNode recovery, JsonNode steps) {
        JsonNode result = recovery.path("result");
        String outcome = result.isNull()
                ? "is running"
                : result.path("isSuccessful").asBoolean()
                        ? "succeeded"
                                + (result.path("successor").isNull()
                                        ? ""
                                        : ": " + result.path("successor").asText())
                        : "failed";
        Tone tone = outcome.equals("failed") ? Tone.BAD : Tone.BOLD;
        Paragraph.lines(
                        "",
                        "The last recovery, of "
                                + recovery.path("failure").path("instance").asText() + " at "
                                + Instant.parse(recovery.path("startedAt").asText())
                                        .truncatedTo(ChronoUnit.MILLIS) + ", " + outcome)
                .forEach(line -> lines.add(style.paint(line, tone)));
        result.path("errors").forEach(error -> lines.addAll(Paragraph.lines("  error  ", error.asText())));
        if (steps.size() > MAX_STEPS) {
            lines.add("  … to list all steps, run: recovery-steps "
                    + recovery.path("id").asText());
        }
        for (int i = Math.max(0, steps.size() - MAX_STEPS); i < steps.size(); i++) {
            JsonNode step = steps.path(i);
            lines.addAll(Paragraph.lines(
                    "  " + step.path("millis").asText() + " ms  ",
                    step.path("message").asText()));
        }
    }
}
