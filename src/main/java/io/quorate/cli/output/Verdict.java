package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Style.Tone;
import io.quorate.client.Finding;
import io.quorate.client.Severity;
import java.util.List;
import java.util.Optional;

/**
 * The severity and the findings that a node reports for a cluster or for the fleet. The client never derives either
 * from other data. A severity that this client does not know is unknown, and never healthy.
 *
 * @param findings worst first
 */
public record Verdict(Severity severity, List<Finding> findings) {

    /** @param document an object with the fields {@code severity} and {@code findings}, escaped for the terminal */
    public static Verdict of(JsonNode document) {
        return new Verdict(
                Severity.of(document.path("severity").asText()),
                document.path("findings").valueStream().map(Finding::of).toList());
    }

    public boolean isKnown() {
        return severity != Severity.UNKNOWN;
    }

    /** The findings that are warnings or critical, and not silenced. */
    public List<Finding> problems() {
        return findings.stream()
                .filter(finding -> !finding.isSilenced() && finding.severity().compareTo(Severity.INFO) > 0)
                .toList();
    }

    public Optional<Finding> worstProblemOf(String server) {
        return problems().stream()
                .filter(finding -> finding.server().filter(server::equals).isPresent())
                .findFirst();
    }

    /** The severity under the name that the API's {@code health} field gives it. */
    public String health() {
        return switch (severity) {
            case OK, INFO -> "healthy";
            case UNKNOWN -> "unknown";
            case WARNING -> "degraded";
            case CRITICAL -> "failing";
        };
    }

    public static Tone tone(Severity severity) {
        return switch (severity) {
            case OK, INFO -> Tone.GOOD;
            case UNKNOWN, WARNING -> Tone.WARNING;
            case CRITICAL -> Tone.BAD;
        };
    }
}
