package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Style.Tone;
import io.quorate.client.ClusterTree;
import io.quorate.client.ClusterTree.Member;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Draws a cluster as a tree. Each server appears below its source, with its lag, version, GTID problems, downtime and
 * the first line of any error.
 */
public final class TopologyTree {

    /** A replica's lag is highlighted as a warning if it exceeds the configured replication delay by more than this. */
    private static final long HIGH_LAG_SECONDS = 10;

    private record Row(String label, Member member, String errorIndent) {}

    private final ClusterTree cluster;
    private final Verdict verdict;
    private final JsonNode leftBehind;
    private final Style style;
    private final boolean isUnicode;

    /** @param document a cluster as in {@code /api/v2/fleet}, escaped for the terminal */
    public TopologyTree(JsonNode document, Style style, boolean isUnicode) {
        this.cluster = ClusterTree.of(document);
        this.verdict = Verdict.of(document);
        this.leftBehind = document.path("leftBehind");
        this.style = style;
        this.isUnicode = isUnicode;
    }

    /** The heading and the tree, followed by the findings. */
    public List<String> linesWithFindings(Instant now) {
        List<String> lines = new ArrayList<>(List.of(heading()));
        lines.addAll(treeLines());
        if (!verdict.findings().isEmpty()) {
            lines.add("");
            lines.addAll(new FindingsText(style, now).lines(verdict.findings()));
        }
        return lines;
    }

    public String heading() {
        if (leftBehind.isObject()) {
            String role = leftBehind.path("wasPrimary").asBoolean() ? "Former primary" : "Lost replica";
            return style.paint(role, Tone.WARNING) + "  the cluster's primary is "
                    + leftBehind.path("primary").asText();
        }
        String nameSuffix =
                cluster.alias().isEmpty() || cluster.alias().equals(cluster.name()) ? "" : " (" + cluster.name() + ")";
        return style.paint(nameSuffix.isEmpty() ? cluster.name() : cluster.alias(), Tone.BOLD) + nameSuffix + "  "
                + style.paint(
                        verdict.isKnown() ? verdict.health() : "health unknown", Verdict.tone(verdict.severity()));
    }

    public List<String> treeLines() {
        List<String> lines = new ArrayList<>();
        List<Row> rows = rows();
        int width = 0;
        for (Row row : rows) {
            width = Math.max(width, row.label().length());
        }
        for (Row row : rows) {
            lines.add(row.label() + " ".repeat(width - row.label().length()) + "  " + describe(row.member()));
            for (String errorLine : errors(row.member())) {
                lines.add(row.errorIndent() + style.paint(errorLine, Tone.BAD));
            }
        }
        return lines;
    }

    /** The roots are the co-primaries and the servers whose source is not in the tree. */
    private List<Row> rows() {
        Set<String> memberKeys = new HashSet<>();
        cluster.members().forEach(member -> memberKeys.add(member.key()));
        List<Row> rows = new ArrayList<>();
        Set<String> drawnKeys = new HashSet<>();
        for (Member member : cluster.members()) {
            if (member.isCoPrimary()
                    || member.source().filter(memberKeys::contains).isEmpty()) {
                draw(member, "", "", rows, drawnKeys);
            }
        }
        // Any remaining servers are in replication rings, which have no root.
        cluster.members().forEach(member -> draw(member, "", "", rows, drawnKeys));
        return rows;
    }

    private void draw(Member member, String branch, String margin, List<Row> rows, Set<String> drawnKeys) {
        if (!drawnKeys.add(member.key())) {
            return;
        }
        List<Member> replicas = new ArrayList<>();
        for (Member candidate : cluster.members()) {
            boolean isReplica = candidate.source().filter(member.key()::equals).isPresent();
            if (isReplica && !candidate.isCoPrimary() && !drawnKeys.contains(candidate.key())) {
                replicas.add(candidate);
            }
        }
        String name = member.alias().isEmpty() ? member.key() : member.key() + " (" + member.alias() + ")";
        String errorIndent = replicas.isEmpty() ? margin + "  " : margin + (isUnicode ? "│ " : "| ");
        rows.add(new Row(branch + name, member, errorIndent));
        for (int i = 0; i < replicas.size(); i++) {
            boolean isLast = i == replicas.size() - 1;
            String branchSymbol = isUnicode ? (isLast ? "└─ " : "├─ ") : (isLast ? "`- " : "|- ");
            String childIndent = isLast ? "   " : isUnicode ? "│  " : "|  ";
            draw(replicas.get(i), margin + branchSymbol, margin + childIndent, rows, drawnKeys);
        }
    }

    private String describe(Member member) {
        List<String> attributes = new ArrayList<>();
        attributes.add(state(member));
        attributes.add(member.flavor()
                        .filter(flavor -> !flavor.equals("MySQL"))
                        .map(flavor -> flavor + " ")
                        .orElse("")
                + member.version().orElse("version unknown"));
        attributes.add(member.isReadOnly()
                .map(readOnly -> readOnly ? "read-only" : style.paint("writable", Tone.BOLD))
                .orElse("mode unknown"));
        if (usesGroupReplicationOnly(member)) {
            attributes.add("member of the group");
        } else if (member.source().isPresent()) {
            attributes.add(lag(member));
        }
        if (member.isCoPrimary()) {
            member.source().ifPresent(source -> attributes.add("replicates from " + source));
        }
        if (member.delaySeconds() > 0) {
            attributes.add(style.paint("delayed by " + member.delaySeconds() + " s", Tone.INFO));
        }
        if (member.hasErrantGtids()) {
            attributes.add(style.paint("errant GTIDs", Tone.BAD));
        }
        if (member.isDetached()) {
            attributes.add(style.paint("detached", Tone.WARNING));
        }
        if (!member.dataCenter().isEmpty()) {
            attributes.add(style.paint(member.dataCenter(), Tone.FAINT));
        }
        if (!member.promotionRule().isEmpty() && !member.promotionRule().equals("neutral")) {
            attributes.add(style.paint(member.promotionRule(), Tone.INFO));
        }
        member.downtime().ifPresent(note -> attributes.add(style.paint("downtime (" + note + ")", Tone.WARNING)));
        member.maintenance().ifPresent(note -> attributes.add(style.paint("maintenance (" + note + ")", Tone.WARNING)));
        return String.join("  ", attributes);
    }

    private String state(Member member) {
        if (!member.isReachable()) {
            return style.paint("unreachable", Tone.BAD);
        }
        if (member.groupState().filter(state -> !state.equals("ONLINE")).isPresent()) {
            return style.paint("group " + member.groupState().get().toLowerCase(Locale.ROOT), Tone.BAD);
        }
        if (member.source().isEmpty() || usesGroupReplicationOnly(member)) {
            return stateOfRunningServer(member);
        }
        return member.isReplicating()
                .map(replicating ->
                        replicating ? stateOfRunningServer(member) : style.paint("not replicating", Tone.BAD))
                .orElse(style.paint("replication unknown", Tone.WARNING));
    }

    /** A server that a finding names is not "ok", even though it runs and replicates. */
    private String stateOfRunningServer(Member member) {
        return verdict.worstProblemOf(member.key())
                .map(finding -> style.paint(
                        finding.severity().name().toLowerCase(Locale.ROOT), Verdict.tone(finding.severity())))
                .orElse(style.paint("ok", Tone.GOOD));
    }

    /** A Group Replication member without an asynchronous channel has no replication threads or lag to show. */
    private static boolean usesGroupReplicationOnly(Member member) {
        return member.groupState().isPresent() && member.isReplicating().isEmpty();
    }

    private String lag(Member member) {
        // The last known lag of an unreachable server is out of date.
        if (member.lagSeconds().isEmpty() || !member.isReachable()) {
            return style.paint("lag unknown", Tone.WARNING);
        }
        long lag = member.lagSeconds().get();
        return style.paint(
                "lag " + lag + " s", lag > HIGH_LAG_SECONDS + member.delaySeconds() ? Tone.WARNING : Tone.FAINT);
    }

    private static List<String> errors(Member member) {
        List<String> errors = new ArrayList<>();
        member.failure().ifPresent(errors::add);
        member.error().ifPresent(error -> errors.add(error.lines().findFirst().orElse("")));
        return errors;
    }
}
