package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.CostText;
import io.quorate.cli.output.FindingsText;
import io.quorate.cli.output.Paragraph;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.cli.output.TimeText;
import io.quorate.cli.output.Verdict;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Prints why a cluster is or is not being recovered: its findings, its current failures, and its last recovery. */
final class RecoveryExplanationText {

    /** Only the last steps are printed, since they show how the recovery ended. */
    private static final int MAX_STEPS = 12;

    private final Style style;
    private final Instant now;

    RecoveryExplanationText(Style style, Instant now) {
        this.style = style;
        this.now = now;
    }

    List<String> lines(JsonNode explanation) {
        List<String> lines = new ArrayList<>();
        RecoveryForecastText forecasts = new RecoveryForecastText(style);
        String cluster = explanation.path("alias").asText();
        lines.addAll(verdictLines(explanation, cluster));
        List<String> printedMessages = explanation.path("findings").findValuesAsText("message");
        for (JsonNode remark : explanation.path("remarks")) {
            if (printedMessages.stream().noneMatch(remark.asText()::startsWith)) {
                lines.add("");
                Paragraph.lines("", remark.asText()).forEach(line -> lines.add(style.paint(line, Tone.WARNING)));
            }
        }
        for (JsonNode failure : explanation.path("failures")) {
            // Such a replica has not failed. It is evidence about its source.
            if (!failure.path("code").asText().equals("FirstTierReplicaFailingToConnectToMaster")) {
                lines.add("");
                lines.addAll(forecasts.lines(failure));
            }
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

    private List<String> verdictLines(JsonNode explanation, String cluster) {
        Verdict verdict = Verdict.of(explanation);
        return verdict.isKnown() && verdict.findings().isEmpty()
                ? List.of(style.paint("Quorate finds no problem in " + cluster, Tone.GOOD))
                : new FindingsText(style, now).lines(verdict.findings());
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
        JsonNode outage = recovery.path("writeOutageMillis");
        String outageText =
                outage.isNumber() ? "; writes were unavailable for " + TimeText.outage(outage.asLong()) : "";
        Tone tone = outcome.equals("failed") ? Tone.BAD : Tone.BOLD;
        lines.addAll(CostText.lines(recovery.path("cost"), style, text -> Paragraph.lines("", text)));
        Paragraph.lines(
                        "",
                        (recovery.path("isPlanned").asBoolean()
                                        ? "The last planned takeover, from "
                                        : "The last recovery, of ")
                                + recovery.path("failure").path("instance").asText() + " at "
                                + Instant.parse(recovery.path("startedAt").asText())
                                        .truncatedTo(ChronoUnit.MILLIS) + ", " + outcome + outageText)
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
