package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.client.Answer;
import java.util.ArrayList;
import java.util.List;

/** Prints a dry run: the statements, the resulting topology, the risks, and how to run the plan. */
final class PlanText {

    private PlanText() {}

    /** @param program the name under which the client was invoked */
    static List<String> lines(Answer response, Command command, Style style, String program) {
        JsonNode plan = response.value();
        List<String> lines = new ArrayList<>(body(response, style));
        lines.add("");
        lines.add(
                plan.path("Steps").isArray() && plan.path("Steps").isEmpty()
                        ? "Nothing was changed; no change is needed."
                        : "Nothing was changed. To run the plan, repeat the command "
                                + rerunHint(plan, command, program));
        return lines;
    }

    /** The plan without the advice on how to run it. */
    static List<String> body(Answer response, Style style) {
        JsonNode plan = response.value();
        List<String> lines = new ArrayList<>();
        lines.add(style.paint(plan.path("Operation").asText(), Tone.BOLD));
        String stage = "";
        for (JsonNode step : plan.path("Steps")) {
            if (!step.path("Stage").asText().equals(stage)) {
                stage = step.path("Stage").asText();
                lines.add("");
                lines.add(stage);
            }
            lines.add("  " + style.paint(PlainOutput.key(step.path("Key")), Tone.INFO) + "  "
                    + step.path("What").asText());
            for (JsonNode statement : step.path("Statements")) {
                lines.add("      " + style.paint(statement.asText(), Tone.FAINT));
            }
        }
        if (!plan.path("Tree").asText().isEmpty()) {
            lines.add("");
            lines.add("Resulting topology");
            plan.path("Tree").asText().lines().forEach(line -> lines.add("  " + line));
        }
        // "Left" lists the replicas that the plan leaves where they are.
        for (JsonNode skippedReplica : plan.path("Left")) {
            lines.add("  " + PlainOutput.key(skippedReplica.path("Key")) + " is not moved: "
                    + skippedReplica.path("Reason").asText());
        }
        for (JsonNode risk : plan.path("Risks")) {
            lines.add(style.paint("Risk: " + risk.asText(), Tone.WARNING));
        }
        return lines;
    }

    private static String rerunHint(JsonNode plan, Command command, String program) {
        if (program.equals(LegacyCommandLine.PROGRAM_NAME)) {
            return "without -noop";
        }
        return command.kind() == Command.Kind.PLANNED
                ? "with --plan " + plan.path("PlanId").asText() + " in place of --dry-run"
                : "without --dry-run, once the server has failed";
    }
}
