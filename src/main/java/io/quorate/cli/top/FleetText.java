package io.quorate.cli.top;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.cli.output.Verdict;
import io.quorate.client.ClusterTree;
import io.quorate.client.Finding;
import io.quorate.client.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Renders the header, the cluster table and the node table of {@code top}. */
final class FleetText {

    /** Limits the height of the header, which stays on the screen in every view. */
    private static final int MAX_SERVICE_PROBLEMS = 2;

    private final Style style;

    FleetText(Style style) {
        this.style = style;
    }

    List<String> header(Snapshot snapshot) {
        JsonNode node = snapshot.node();
        String leader = node.hasNonNull("leader")
                ? "leader " + node.path("leader").asText()
                : style.paint("NO LEADER", Tone.BAD);
        // Without a leader no recovery starts, so "recoveries enabled" would mislead.
        String enabledText = node.hasNonNull("leader") ? "recoveries enabled" : "";
        String recoveries = snapshot.recoveriesEnabled() ? enabledText : style.paint("RECOVERIES DISABLED", Tone.BAD);
        List<ClusterRow> rows = snapshot.clusters();
        List<String> lines = new ArrayList<>();
        lines.add(String.join("  ", style.paint("Quorate", Tone.BOLD), snapshot.address(), leader, recoveries)
                .stripTrailing());
        lines.add(String.join(
                "  ",
                "clusters " + rows.size(),
                "servers "
                        + rows.stream()
                                .flatMap(row -> row.servers().stream())
                                .map(server -> server.key())
                                .distinct()
                                .count(),
                countLabel("failing", rows, row -> row.verdict().severity() == Severity.CRITICAL, Tone.BAD),
                countLabel("degraded", rows, row -> row.verdict().severity() == Severity.WARNING, Tone.WARNING),
                countLabel("not ready", rows, row -> row.readinessState().equals("not_ready"), Tone.WARNING),
                countLabel("recovering", rows, ClusterRow::isRecovering, Tone.INFO)));
        lines.addAll(serviceProblems(snapshot));
        return lines;
    }

    private List<String> serviceProblems(Snapshot snapshot) {
        List<String> lines = new ArrayList<>();
        List<Finding> problems = snapshot.verdict().problems();
        problems.stream()
                .limit(MAX_SERVICE_PROBLEMS)
                .forEach(problem -> lines.add(
                        style.paint(problem.severity() + ": " + problem.message(), Verdict.tone(problem.severity()))));
        if (problems.size() > MAX_SERVICE_PROBLEMS) {
            lines.add("and " + (problems.size() - MAX_SERVICE_PROBLEMS) + " more; run: quorate-client status");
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
                styledState(row.verdict().health()),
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
        List<Finding> problems = row.verdict().problems();
        if (problems.isEmpty()) {
            return "";
        }
        return (problems.size() == 1 ? "" : "(1 of " + problems.size() + ") ")
                + problems.get(0).message();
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
