package io.quorate.cli.top;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.client.ClusterTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Renders the header, the cluster table and the node table of {@code top}. */
final class FleetText {

    private final Style style;

    FleetText(Style style) {
        this.style = style;
    }

    List<String> header(Snapshot snapshot) {
        JsonNode node = snapshot.node();
        String leader = node.hasNonNull("leader")
                ? "leader " + node.path("leader").asText()
                : style.paint("NO LEADER", Tone.BAD);
        String recoveries =
                snapshot.recoveriesEnabled() ? "recoveries enabled" : style.paint("RECOVERIES DISABLED", Tone.BAD);
        List<ClusterRow> rows = snapshot.clusters();
        List<String> lines = new ArrayList<>();
        lines.add(String.join("  ", style.paint("Quorate", Tone.BOLD), snapshot.address(), leader, recoveries));
        lines.add(String.join(
                "  ",
                "clusters " + rows.size(),
                "servers "
                        + rows.stream()
                                .flatMap(row -> row.servers().stream())
                                .map(server -> server.key())
                                .distinct()
                                .count(),
                countLabel("failing", rows, row -> row.tree().health().equals("failing"), Tone.BAD),
                countLabel("degraded", rows, row -> row.tree().health().equals("degraded"), Tone.WARNING),
                countLabel("not ready", rows, row -> row.readinessState().equals("not_ready"), Tone.WARNING),
                countLabel("recovering", rows, ClusterRow::isRecovering, Tone.INFO)));
        if (node.hasNonNull("trouble")) {
            lines.add(style.paint("Node unhealthy: " + node.path("trouble").asText(), Tone.BAD));
        }
        return lines;
    }

    private String countLabel(String label, List<ClusterRow> rows, Predicate<ClusterRow> condition, Tone tone) {
        long count = rows.stream().filter(condition).count();
        return style.paint(label + " " + count, count == 0 ? Tone.FAINT : tone);
    }

    List<String> clusterTable(List<ClusterRow> rows) {
        return Columns.lines(
                style,
                List.of("CLUSTER", "HEALTH", "FAILOVER", "PRIMARY", "UP", "LAG", "PROBLEM"),
                rows.stream().map(this::clusterCells).toList());
    }

    private List<String> clusterCells(ClusterRow row) {
        ClusterTree tree = row.tree();
        List<ClusterTree.Member> reachableMembers =
                tree.members().stream().filter(ClusterTree.Member::isReachable).toList();
        return List.of(
                tree.alias(),
                styledState(tree.health()),
                styledState(row.isRecovering() ? "recovering" : row.readinessState()),
                tree.primary().orElse("-"),
                row.servers().stream().filter(ClusterTree.Member::isReachable).count() + "/"
                        + row.servers().size(),
                reachableMembers.stream()
                        .filter(member -> member.source().isPresent())
                        .flatMap(member ->
                                member.lagSeconds().map(lag -> Math.max(0, lag - member.delaySeconds())).stream())
                        .max(Long::compare)
                        .map(lag -> lag + " s")
                        .orElse("-"),
                firstProblem(row));
    }

    private static String firstProblem(ClusterRow row) {
        Stream<String> diagnoses = row.tree().findings().stream()
                .filter(finding -> !finding.severity().equals("info"))
                .map(ClusterTree.Finding::code);
        Stream<String> serverProblems = row.tree().members().stream()
                .filter(member -> member.downtime().isEmpty())
                .flatMap(member ->
                        member.problems().stream().map(problem -> problem.replace('_', ' ') + ": " + member.key()));
        return Stream.concat(diagnoses, serverProblems)
                .findFirst()
                .orElse(
                        row.readinessState().equals("not_ready")
                                ? row.readiness().path("sentence").asText()
                                : row.leftBehindClusters().stream()
                                        .findFirst()
                                        .map(leftBehindCluster -> "not rejoined: "
                                                + leftBehindCluster.path("name").asText())
                                        .orElse(""));
    }

    String styledState(String state) {
        Tone tone = switch (state) {
            case "healthy", "ready" -> Tone.GOOD;
            case "failing", "not_ready" -> Tone.BAD;
            case "recovering" -> Tone.INFO;
            case "left_alone" -> Tone.FAINT;
            default -> Tone.WARNING;
        };
        return style.paint(state.replace('_', ' '), tone);
    }

    List<String> nodeTable(Snapshot snapshot) {
        List<List<String>> rows = new ArrayList<>();
        boolean hasLeader = snapshot.raft().hasNonNull("leader");
        snapshot.raft().path("members").forEach(member -> rows.add(nodeCells(member, hasLeader)));
        snapshot.raft().path("nodes").forEach(node -> rows.add(nodeCells(node, hasLeader)));
        if (rows.isEmpty()) {
            JsonNode node = snapshot.node();
            rows.add(List.of(
                    node.path("hostname").asText(),
                    snapshot.isFromLeader() ? "leader" : "follower",
                    node.path("isHealthy").asBoolean()
                            ? style.paint("up", Tone.GOOD)
                            : style.paint("unhealthy", Tone.BAD),
                    "-",
                    "-",
                    node.path("version").asText(),
                    snapshot.address()));
        }
        return Columns.lines(
                style, List.of("NODE", "ROLE", "STATE", "DATA CENTER", "LOG LAG", "VERSION", "HTTP"), rows);
    }

    /**
     * Renders one row of the node table. If there is no leader, the node's state is shown as unknown, because only a
     * leader tracks which members answer.
     */
    private List<String> nodeCells(JsonNode member, boolean hasLeader) {
        String role = member.path("voter").asBoolean() ? "follower" : "learner";
        String state =
                member.path("active").asBoolean() ? style.paint("up", Tone.GOOD) : style.paint("unreachable", Tone.BAD);
        return List.of(
                member.path("id").asText(),
                member.path("leads").asBoolean() ? style.paint("leader", Tone.BOLD) : role,
                hasLeader ? state : styledState("unknown"),
                member.path("labels")
                        .path("dataCenter")
                        .asText(member.path("dataCenter").asText("-")),
                member.path("behind").asText(member.path("logLag").asText("-")),
                member.path("version").asText("-"),
                member.path("httpUri").asText("-"));
    }
}
