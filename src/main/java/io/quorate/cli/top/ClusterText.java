package io.quorate.cli.top;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.CostText;
import io.quorate.cli.output.FindingsText;
import io.quorate.cli.output.Paragraph;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.cli.output.TimeText;
import io.quorate.cli.output.TopologyTree;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Renders the detail view of one cluster: its running recovery, findings, topology, readiness and the timeline of its latest
 * recovery.
 */
final class ClusterText {

    /**
     * How many of a running recovery's latest steps are shown above the topology. The full timeline comes after the
     * topology, where a large topology can push it off the screen.
     */
    private static final int MAX_LIVE_STEPS = 4;

    private final Style style;
    private final boolean isUnicode;

    ClusterText(Style style, boolean isUnicode) {
        this.style = style;
        this.isUnicode = isUnicode;
    }

    List<String> lines(ClusterRow cluster, Instant now, int width) {
        List<String> lines = new ArrayList<>();
        if (cluster.isRecovering()) {
            lines.addAll(recoveryLines(cluster.recovery().orElseThrow(), MAX_LIVE_STEPS, width));
            lines.add("");
        }
        TopologyTree tree = new TopologyTree(cluster.document(), style, isUnicode);
        lines.add(tree.heading());
        if (!cluster.verdict().findings().isEmpty()) {
            lines.add("");
            lines.addAll(
                    new FindingsText(style, now, width).lines(cluster.verdict().findings()));
            lines.add("");
        }
        lines.addAll(tree.treeLines());
        cluster.leftBehindClusters().forEach(leftBehindCluster -> lines.addAll(leftBehindLines(leftBehindCluster)));
        lines.add("");
        lines.addAll(readinessLines(cluster, width));
        cluster.recovery().ifPresent(recovery -> {
            lines.add("");
            lines.addAll(recoveryLines(recovery, Integer.MAX_VALUE, width));
        });
        return lines;
    }

    private List<String> leftBehindLines(JsonNode cluster) {
        TopologyTree tree = new TopologyTree(cluster, style, isUnicode);
        return Stream.concat(Stream.of("", tree.heading()), tree.treeLines().stream())
                .toList();
    }

    private List<String> readinessLines(ClusterRow cluster, int width) {
        JsonNode summary = cluster.readiness();
        List<String> lines = new ArrayList<>();
        lines.add(style.paint("Failover readiness", Tone.BOLD) + "  "
                + new FleetText(style).styledState(cluster.readinessState()));
        lines.addAll(paragraph("  ", summary.path("sentence"), width));
        lines.addAll(paragraph("  remedy: ", summary.path("remedy"), width));
        lines.addAll(paragraph("  data loss: ", summary.path("risk"), width));
        summary.path("warnings")
                .forEach(warning -> lines.addAll(paragraph("  warning: ", warning.path("sentence"), width)));
        return lines;
    }

    private List<String> recoveryLines(JsonNode recovery, int maxSteps, int width) {
        List<String> lines = new ArrayList<>();
        String label = recovery.path("label").asText(recovery.path("analysis").asText());
        lines.add(style.paint("Recovery " + recovery.path("id").asText(), Tone.BOLD) + "  " + outcomeText(recovery)
                + "  " + label + ": " + recovery.path("failed").asText());
        lines.addAll(CostText.lines(recovery.path("cost"), style, text -> Paragraph.lines("  ", text, width)));
        lines.add("  started: " + recovery.path("startedAt").asText());
        lines.addAll(paragraph("  successor: ", recovery.path("successor"), width));
        recovery.path("lostReplicas").forEach(replica -> lines.addAll(paragraph("  lost replica: ", replica, width)));
        recovery.path("errors").forEach(error -> lines.addAll(paragraph("  error: ", error, width)));
        JsonNode steps = recovery.path("steps");
        for (int i = Math.max(0, steps.size() - maxSteps); i < steps.size(); i++) {
            String offset = String.format(
                    Locale.ROOT, "%+8d ms  ", steps.get(i).path("millis").asLong());
            lines.addAll(paragraph(offset, steps.get(i).path("message"), width));
        }
        return lines;
    }

    private String outcomeText(JsonNode recovery) {
        if (!recovery.hasNonNull("endedAt")) {
            return style.paint("running", Tone.INFO);
        }
        JsonNode outage = recovery.path("writeOutageMillis");
        boolean needsAcknowledgement = recovery.path("needsAcknowledgement")
                .asBoolean(!recovery.path("isAcknowledged").asBoolean());
        return (recovery.path("isSuccessful").asBoolean()
                        ? style.paint("succeeded", Tone.GOOD)
                        : style.paint("failed", Tone.BAD))
                + (outage.isNumber() ? ", writes unavailable for " + TimeText.outage(outage.asLong()) : "")
                + (needsAcknowledgement ? ", unacknowledged" : "");
    }

    private static List<String> paragraph(String label, JsonNode text, int width) {
        return text.asText("").isEmpty() ? List.of() : Paragraph.lines(label, text.asText(), width);
    }
}
