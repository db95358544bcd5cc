package io.quorate.cli.top;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Paragraph;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.cli.output.TopologyTree;
import io.quorate.client.ClusterTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Renders the detail view of one cluster: its running recovery, topology, readiness and the timeline of its latest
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

    List<String> lines(ClusterRow cluster, int width) {
        List<String> lines = new ArrayList<>();
        if (cluster.isRecovering()) {
            lines.addAll(recoveryLines(cluster.recovery().orElseThrow(), MAX_LIVE_STEPS, width));
            lines.add("");
        }
        lines.addAll(new TopologyTree(cluster.tree(), style, isUnicode).lines());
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
        JsonNode status = cluster.path("leftBehind");
        String heading =
                style.paint(status.path("wasPrimary").asBoolean() ? "Former primary" : "Lost replica", Tone.WARNING)
                        + (status.path("isFenced").asBoolean() ? "  fenced" : "");
        return Stream.concat(
                        Stream.of("", heading),
                        new TopologyTree(ClusterTree.of(cluster), style, isUnicode)
                                .lines().stream().skip(1))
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
        lines.add(
                style.paint("Recovery " + recovery.path("id").asText(), Tone.BOLD) + "  " + outcomeText(recovery) + "  "
                        + recovery.path("analysis").asText() + " on "
                        + recovery.path("failed").asText());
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
        return (recovery.path("isSuccessful").asBoolean()
                        ? style.paint("succeeded", Tone.GOOD)
                        : style.paint("failed", Tone.BAD))
                + " after " + recovery.path("millis").asLong() + " ms"
                + (recovery.path("isAcknowledged").asBoolean() ? "" : ", unacknowledged");
    }

    private static List<String> paragraph(String label, JsonNode text, int width) {
        return text.asText("").isEmpty() ? List.of() : Paragraph.lines(label, text.asText(), width);
    }
}
