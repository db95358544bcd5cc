package io.quorate.service.api;

import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Printable;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerCondition;
import io.quorate.model.Thresholds;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Draws a topology as an indented tree with one line per server. Scripts parse this output. */
public final class TopologyText {

    private final Topology topology;
    private final Thresholds thresholds;
    private final Instant now;

    public TopologyText(Topology topology, Thresholds thresholds, Instant now) {
        this.topology = topology;
        this.thresholds = thresholds;
        this.now = now;
    }

    private record Line(String label, Member member) {}

    /**
     * Draws the tree with lines such as {@code + db2:3306 [0s,ok,8.0.31,ro,ROW,>>,GTID]}. The bracketed descriptions
     * start in the same column.
     */
    public String renderPlain() {
        return renderAligned(line -> " [" + shortDescription(line.member()) + "]");
    }

    /** The plain form with {@code [name=value,...]} at the end of each line. */
    public String renderWithTags() {
        return renderAligned(line -> " [" + shortDescription(line.member()) + "] [" + tags(line.member()) + "]");
    }

    /** Columns separated by {@code |} and padded to their widest cell. The second column is right-aligned. */
    public String renderTable() {
        List<List<String>> rows = lines().stream()
                .map(line -> {
                    List<String> row = new ArrayList<>(List.of(line.label()));
                    row.addAll(statusFields(line.member()));
                    return row;
                })
                .toList();
        int columns = rows.isEmpty() ? 0 : rows.get(0).size();
        int[] widths = new int[columns];
        rows.forEach(row -> {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        });
        return rows.stream().map(row -> padRow(row, widths)).collect(Collectors.joining("\n"));
    }

    private static String padRow(List<String> row, int[] widths) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            String padding = " ".repeat(widths[i] - row.get(i).length());
            text.append(i == 0 ? "" : "|").append(i == 1 ? padding + row.get(i) : row.get(i) + padding);
        }
        return text.toString();
    }

    private interface LineDescriber {
        String describe(Line line);
    }

    private String renderAligned(LineDescriber describer) {
        List<Line> lines = lines();
        int width = lines.stream().mapToInt(line -> line.label().length()).max().orElse(0);
        return lines.stream()
                .map(line -> line.label() + " ".repeat(width - line.label().length()) + describer.describe(line))
                .collect(Collectors.joining("\n"));
    }

    /** Each root is followed by its replicas. Servers that are not below any root come last, without indentation. */
    private List<Line> lines() {
        List<Line> lines = new ArrayList<>();
        Set<InstanceKey> drawnServers = new HashSet<>();
        topology.roots().forEach(root -> draw(root, root.isCoPrimary() ? 1 : 0, lines, drawnServers));
        topology.members().forEach(member -> draw(member, 0, lines, drawnServers));
        return lines;
    }

    private void draw(Member member, int depth, List<Line> lines, Set<InstanceKey> drawnServers) {
        if (!drawnServers.add(member.key())) {
            return;
        }
        String alias = member.instance().map(Instance::alias).orElse("");
        String name = member.key() + (alias.isEmpty() ? "" : " (" + alias + ")");
        lines.add(new Line(depth == 0 ? name : "  ".repeat(depth - 1) + statusMarker(member) + name, member));
        for (Member replica : topology.replicasOf(member.key())) {
            if (!replica.isCoPrimary()) {
                draw(replica, depth + 1, lines, drawnServers);
            }
        }
    }

    private String statusMarker(Member member) {
        if (member.instance().map(Instance::isGroupSecondary).orElse(false)) {
            return "‡ ";
        }
        boolean isHealthy = member.isReplicating()
                && member.isLastCheckValid()
                && ServerCondition.of(member, thresholds, now).isRecentlyChecked();
        return isHealthy ? "+ " : "- ";
    }

    /** Returns the status text that follows a server's name, such as {@code [0s,ok,8.0.31,ro,ROW,>>,GTID]}. */
    public String description(Member member) {
        return "[" + shortDescription(member) + "]";
    }

    private String shortDescription(Member member) {
        return statusFields(member).stream().filter(field -> !field.isEmpty()).collect(Collectors.joining(","));
    }

    private List<String> statusFields(Member member) {
        ServerCondition condition = ServerCondition.of(member, thresholds, now);
        Optional<Instance> instance = member.instance();
        return List.of(
                condition.lag(),
                condition.status(),
                instance.map(i -> i.version().text()).orElse(""),
                instance.map(Instance::isReadOnly).orElse(false) ? "ro" : "rw",
                instance.map(i -> i.binaryLog().isEnabled() ? i.binaryLog().format() : "nobinlog")
                        .orElse("nobinlog"),
                featureFlags(member));
    }

    private String featureFlags(Member member) {
        List<String> featureFlags = new ArrayList<>();
        member.instance().ifPresent(instance -> {
            if (instance.binaryLog().canBeIntermediateSource()) {
                featureFlags.add(">>");
            }
            if (instance.usesOracleGtid()
                    || instance.usesMariaDbGtid()
                    || instance.gtid().supportsOracleGtid()) {
                featureFlags.add(instance.gtid().hasErrant() ? "GTID:errant" : "GTID");
            }
            if (instance.usesPseudoGtid()) {
                featureFlags.add("P-GTID");
            }
            addSemiSync(instance.semiSync(), featureFlags);
        });
        if (member.isDowntimedAt(now)) {
            featureFlags.add("downtimed");
        }
        return String.join(",", featureFlags);
    }

    private static void addSemiSync(SemiSync semiSync, List<String> featureFlags) {
        if (semiSync.sourceActive()) {
            featureFlags.add("semi:master");
        }
        if (semiSync.replicaActive()) {
            featureFlags.add("semi:replica");
        }
    }

    private static String tags(Member member) {
        return ReservedTags.view(member.annotations()).entrySet().stream()
                .map(tag -> tag.getValue().isEmpty() ? tag.getKey() : tag.getKey() + "=" + tag.getValue())
                .map(Printable::escapeLine)
                .collect(Collectors.joining(","));
    }
}
