package io.quorate.cli.output;

import io.quorate.cli.output.Style.Tone;
import io.quorate.client.Finding;
import io.quorate.client.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Prints findings: what is wrong, since when, and the action that resolves it. */
public final class FindingsText {

    /** The subject of a finding that belongs to no cluster. */
    public static final String SERVICE_NAME = "Quorate";

    private final Style style;
    private final Instant now;
    private final int width;

    public FindingsText(Style style, Instant now) {
        this(style, now, Paragraph.WIDTH);
    }

    public FindingsText(Style style, Instant now, int width) {
        this.style = style;
        this.now = now;
        this.width = width;
    }

    /** Separates the findings by empty lines. Their text must already be escaped for the terminal. */
    public List<String> lines(List<Finding> findings) {
        List<String> lines = new ArrayList<>();
        for (Finding finding : findings) {
            if (!lines.isEmpty()) {
                lines.add("");
            }
            lines.add(heading(finding));
            lines.addAll(Paragraph.lines("  ", finding.message(), width));
            addAction(lines, finding.action());
        }
        return lines;
    }

    private String heading(Finding finding) {
        Tone tone = finding.severity() == Severity.INFO ? Tone.INFO : Verdict.tone(finding.severity());
        String label = finding.isSilenced()
                ? style.paint("SILENCED", Tone.FAINT)
                : style.paint(finding.severity().name(), tone);
        return label + "  " + style.paint(finding.cluster().orElse(SERVICE_NAME), Tone.BOLD)
                + finding.since()
                        .map(since -> "  for " + TimeText.age(Duration.between(since, now)) + ", since "
                                + TimeText.utc(since) + " UTC")
                        .orElse("");
    }

    /** If the action starts a failover, its description says so. */
    private void addAction(List<String> lines, Finding.Action action) {
        if (!action.description().isEmpty()) {
            lines.addAll(Paragraph.lines("  To do: ", action.description(), width));
        }
        // The command is never wrapped, so that it can be copied.
        action.command().ifPresent(command -> lines.add("    " + style.paint(command, Tone.INFO)));
    }
}
