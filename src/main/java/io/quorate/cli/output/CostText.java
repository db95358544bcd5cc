package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Style.Tone;
import java.util.List;
import java.util.function.Function;

/** Renders the cost of a recovery from API v2. */
public final class CostText {

    private CostText() {}

    /** Empty while the recovery runs, if it replaced no primary, and for a node that states no cost. */
    public static List<String> lines(JsonNode cost, Style style, Function<String, List<String>> wrap) {
        if (!cost.isObject() || cost.path("reason").asText().equals("primary_not_replaced")) {
            return List.of();
        }
        Tone tone = switch (cost.path("verdict").asText()) {
            case "nothing_lost" -> Tone.GOOD;
            case "lost" -> Tone.BAD;
            default -> Tone.WARNING;
        };
        return wrap.apply(cost.path("summary").asText()).stream()
                .map(line -> style.paint(line, tone))
                .toList();
    }
}
