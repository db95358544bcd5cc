package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorate.cli.output.Paragraph;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import java.util.ArrayList;
import java.util.List;

/** What becomes of one failure: the answer first, then every gate, the shut ones with what to do. */
final class OutlookText {

    private static final int GATE_WIDTH = 17;

    private final Style style;

    OutlookText(Style style) {
        this.style = style;
    }

    List<String> lines(JsonNode outlook) {
        List<String> lines = new ArrayList<>();
        String server = outlook.path("instance").asText();
        boolean isSupposed = outlook.path("isSupposed").asBoolean();
        boolean isRepaired = outlook.path("isRepaired").asBoolean();
        // One that is silent, and that nobody depends on, is dead all the same: "no problem" would read oddly.
        String diagnosed = outlook.path("code").asText();
        String code = diagnosed.equals("no_problem") ? "no answer" : diagnosed.replace('_', ' ');
        JsonNode obstacle = obstacle(outlook);
        String not = isRepaired ? "" : obstacle.path("result").asText().equals("fail") ? "NOT " : "not yet ";
        String why = isRepaired ? "" : ": " + obstacle.path("seen").asText();
        String answer = isSupposed
                ? "If " + server + " died now, it would " + not + "be recovered"
                : server + " (" + code + ") is " + not + "recovered";
        Tone tone = isRepaired ? Tone.GOOD : Tone.BAD;
        Paragraph.lines("", answer + why).forEach(line -> lines.add(style.paint(line, tone)));
        if (obstacle.path("gate").asText().equals("kind")) {
            // Whatever stands behind it would change nothing.
            return lines;
        }
        outlook.path("checks").forEach(check -> addCheck(lines, check));
        addCandidates(lines, outlook.path("candidates"));
        outlook.path("left")
                .forEach(left -> lines.addAll(Paragraph.lines(
                        "  left behind  ",
                        left.path("instance").asText() + ": "
                                + left.path("reason").asText())));
        return lines;
    }

    /** Missing when everything lets it through. */
    private static JsonNode obstacle(JsonNode outlook) {
        for (JsonNode check : outlook.path("checks")) {
            if (check.path("gate").equals(outlook.path("obstacle"))) {
                return check;
            }
        }
        return MissingNode.getInstance();
    }

    private void addCheck(List<String> lines, JsonNode check) {
        String result = check.path("result").asText();
        String gate = check.path("gate").asText();
        String mark = mark(result);
        String head = "  " + mark + "  " + gate + " ".repeat(Math.max(1, GATE_WIDTH - gate.length()));
        Tone tone = switch (result) {
            case "fail" -> Tone.BAD;
            case "unknown" -> Tone.WARNING;
            case "not_reached" -> Tone.FAINT;
            default -> Tone.GOOD;
        };
        boolean isOpen = result.equals("pass");
        String setBy = check.path("setBy").asText("");
        String key = isOpen && !setBy.isEmpty() ? " (" + setBy + ")" : "";
        for (String line : Paragraph.lines(head, check.path("seen").asText() + key)) {
            lines.add(
                    line.startsWith(head) ? "  " + style.paint(mark, tone) + line.substring(2 + mark.length()) : line);
        }
        String indent = " ".repeat(head.length());
        if (!isOpen && !setBy.isEmpty()) {
            lines.addAll(Paragraph.lines(indent + "set by ", setBy));
        }
        if (!check.path("remedy").isNull()) {
            lines.addAll(
                    Paragraph.lines(indent + "do     ", check.path("remedy").asText()));
        }
    }

    /** Of one width, and plain to whoever sees no colours. */
    private static String mark(String result) {
        return switch (result) {
            case "fail" -> "NO";
            case "unknown" -> "??";
            case "not_reached" -> "--";
            default -> "ok";
        };
    }

    private static void addCandidates(List<String> lines, JsonNode candidates) {
        for (JsonNode candidate : candidates) {
            List<String> reasons = new ArrayList<>();
            candidate.path("reasons").forEach(reason -> reasons.add(reason.asText()));
            String verdict = candidate.path("isChosen").asBoolean()
                    ? "promoted: "
                    : candidate.path("isBarred").asBoolean() ? "barred: " : "not needed: ";
            lines.addAll(Paragraph.lines(
                    "  " + candidate.path("instance").asText() + "  ", verdict + String.join("; ", reasons)));
        }
    }
}
