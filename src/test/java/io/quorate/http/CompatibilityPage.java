package io.quorate.http;

import akka.http.javadsl.model.HttpMethods;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Makes docs/reference/compatibility.md: the old endpoints and commands from their lists, whether they are there from the table of
 * endpoints and the client's commands, and how they differ from the remarks.
 */
final class CompatibilityPage {

    static final String NOT_YET = "not yet";

    private record Remark(String kind, String text) {}

    private final EndpointTable endpoints;
    private final Set<String> patterns = new HashSet<>();
    private final Map<String, Remark> remarks = new LinkedHashMap<>();
    private final Map<String, String> pathsOfCommands = new TreeMap<>();
    private final Set<String> usedRemarks = new HashSet<>();

    CompatibilityPage(EndpointTable endpoints) {
        this.endpoints = endpoints;
        endpoints.patterns().forEach(pattern -> patterns.add(shape(pattern)));
        for (String line : lines("/compatibility/remarks.txt")) {
            String[] columns = line.split(" \\| ", 3);
            remarks.merge(columns[0], new Remark(columns[1], columns[2]), (one, other) -> {
                throw new IllegalStateException("two remarks on " + columns[0]);
            });
        }
        for (String line : lines("/io/quorate/cli/commands.txt")) {
            if (!line.startsWith("[")) {
                String[] columns = line.split("\\|");
                for (String name : columns[0].split(",")) {
                    pathsOfCommands.put(name.strip(), columns[2].strip());
                }
            }
        }
    }

    static List<String> lines(String resource) {
        try (InputStream in = CompatibilityPage.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException(resource + " is missing");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Parameters have other names here and there. */
    private static String shape(String pattern) {
        return pattern.replaceAll(":[A-Za-z]+", ":");
    }

    /** Remarks that stand for nothing. */
    List<String> unusedRemarks() {
        return remarks.keySet().stream()
                .filter(key -> !usedRemarks.contains(key))
                .toList();
    }

    String text() {
        List<String> page = new ArrayList<>(List.of(
                "# What of the old systems works here?",
                "",
                "Made from the code: `mvn test -Dtest=CompatibilityTest -Dcompatibility.write=true` writes this page,"
                        + " and a test",
                "fails when it promises what is not there. *Same* is same in path, parameters, answer and status, or"
                        + " in options,",
                "output and exit code; what holds for all endpoints and commands stands in [http-api.md](http-api.md)"
                        + " and",
                "[client.md](client.md). *Not yet* is 404, or a sentence that says so. A command is counted by whether"
                        + " a node has",
                "an endpoint for what it asks."));
        List<String> rows = new ArrayList<>();
        Map<String, Integer> counts = new TreeMap<>();
        addEndpoints(rows, counts);
        page.addAll(List.of("", "## Endpoints, after `/api/`", "", summary(counts)));
        page.addAll(rows);
        page.addAll(
                List.of(
                        "",
                        "### ham4db",
                        "",
                        "What orchestrator has too is there under `/ham4db/api/` ([how](http-api.md#scripts-of-ham4db)). Paths with"
                                + " a cluster id,",
                        "openGauss and agents are not offered: MySQL and MariaDB are watched, and no program runs beside them."));
        rows.clear();
        counts.clear();
        addCommands(rows, counts);
        page.addAll(List.of("", "## Commands", "", summary(counts)));
        page.addAll(rows);
        return String.join("\n", page) + "\n";
    }

    private static String summary(Map<String, Integer> counts) {
        List<String> parts = new ArrayList<>();
        for (String state : List.of("same", "better", "less", NOT_YET, "not offered")) {
            parts.add(counts.getOrDefault(state, 0) + " " + state);
        }
        return String.join(", ", parts) + ".";
    }

    private void addEndpoints(List<String> rows, Map<String, Integer> counts) {
        for (String line : lines("/compatibility/endpoints.txt")) {
            if (line.startsWith("[")) {
                rows.addAll(List.of(
                        "", "### " + line.substring(1, line.length() - 1), "", "| Path | State |", "|---|---|"));
                continue;
            }
            String[] names = line.split(" = ");
            boolean isThere = true;
            for (String name : names) {
                isThere &= patterns.contains(shape(name));
            }
            String state = state(remark(names[0]), isThere);
            counts.merge(kind(state), names.length, Integer::sum);
            rows.add("| `" + String.join("`, `", names) + "` | " + state + " |");
        }
    }

    private static String kind(String state) {
        int colon = state.indexOf(':');
        return colon < 0 ? state : state.substring(0, colon);
    }

    private static String state(Optional<Remark> remark, boolean isThere) {
        if (remark.isPresent() && remark.get().kind().equals("not offered")) {
            return "not offered: " + remark.get().text();
        }
        if (!isThere) {
            return NOT_YET;
        }
        return remark.map(differs -> differs.kind() + ": " + differs.text()).orElse("same");
    }

    private Optional<Remark> remark(String name) {
        Remark own = remarks.get(name);
        if (own != null) {
            usedRemarks.add(name);
            return Optional.of(own);
        }
        for (Map.Entry<String, Remark> remark : remarks.entrySet()) {
            String key = remark.getKey();
            if (key.endsWith("*") && name.startsWith(key.substring(0, key.length() - 1))) {
                usedRemarks.add(key);
                return Optional.of(remark.getValue());
            }
        }
        return Optional.empty();
    }

    private void addCommands(List<String> rows, Map<String, Integer> counts) {
        for (String line : lines("/compatibility/commands.txt")) {
            if (line.startsWith("[")) {
                String title = line.substring(1, line.length() - 1);
                rows.addAll(List.of(
                        "",
                        "### " + title + (title.endsWith("-c") ? ": what the client does not have" : ""),
                        "",
                        "| Command | State |",
                        "|---|---|"));
                continue;
            }
            String path = pathsOfCommands.get(line);
            String state = state(remark("-c " + line), path != null && isAnswered(line, path));
            counts.merge(kind(state), 1, Integer::sum);
            rows.add("| `" + line + "` | " + state + " |");
        }
    }

    /** Whether a node has an endpoint for what a command asks. */
    private boolean isAnswered(String command, String path) {
        if (List.of("help", "which-api", "api").contains(command)) {
            return true;
        }
        String whole = path.replaceAll("\\[[^]]*]", "");
        int query = whole.indexOf('?');
        String asked = (query < 0 ? whole : whole.substring(0, query))
                .replace("{instance}", "h/1")
                .replace("{destination}", "h/1")
                .replace("{position}", "f/1")
                .replaceAll("\\{[^}]*}", "x");
        List<String> elements = List.of(asked.split("/"));
        return endpoints.find(elements, HttpMethods.GET).isPresent()
                || endpoints.find(elements, HttpMethods.POST).isPresent();
    }
}
