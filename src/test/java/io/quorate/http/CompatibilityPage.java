package io.quorate.http;

import akka.http.javadsl.model.HttpMethods;
import io.quorate.http.routing.EndpointTable;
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
 * Generates docs/reference/compatibility.md. The endpoints and commands come from orchestrator's lists, their
 * availability from the endpoint table and {@code commands.txt}, and their differences from {@code remarks.txt}.
 */
final class CompatibilityPage {

    static final String NOT_YET_IMPLEMENTED = "not yet";

    private static final String INTRODUCTION = """
            # Compatibility with orchestrator and ham4db

            This page lists every endpoint and command. The general differences are in [API v1](api-v1.md)
            and [Command-line client](cli.md).

            - *same*: an endpoint has the same path, parameters, response and status. A command has the same options,
            output and exit code.
              The text of [messages](api-v1.md#error-messages) differs, except for the phrases by which clients
              recognize a refused request.
            - *better*: available, with the stated improvement.
            - *less*: available, with the stated limitation.
            - *not yet*, *not offered*: returns 404 or an explanatory error.

            `mvn test -Dtest=CompatibilityTest -Dcompatibility.write=true` generates this page. The test checks the
            orchestrator and ham4db entries against Quorate's HTTP routes. A command is available if its endpoint exists.

            In the tables, *replicated* means that the change is stored on all Quorate nodes. *The script* is the original
            `orchestrator-client` shell script.
            """;

    private static final String ADDITIONAL_SECTIONS = """

            ### ham4db

            The same endpoints are served under [`/ham4db/api/`](api-v1.md#ham4db). Quorate does not support openGauss,
            agents, or paths that contain a cluster ID.

            ### Additional endpoints

            Only Quorate serves these endpoints under `/api/`, so the totals above omit them. Brackets mark optional parts.

            | Path | Purpose |
            |---|---|
            | `rejoin/:host/:port[/:belowHost/:belowPort]` | [rejoins](recovery/rejoin.md) a former primary |
            | `primary-check/:clusterHint/:host/:port` | [health check](../recovery/proxies.md) for writes |
            | `replica-check/:clusterHint/:host/:port/:seconds` | [health check](../recovery/proxies.md) for reads |
            | `release-fence/:host/:port` | releases a [fence](recovery/fencing.md) |
            | `begin-cluster-downtime/:clusterHint/:owner/:reason[/:duration]`, `end-cluster-downtime/:clusterHint` | downtime of a whole cluster |
            | `get-candidate-replica/:host/:port` | the best promotion candidate |
            | `instance-status/:host/:port` | one-line status |
            | `master-pos-wait/:host/:port/:logFile/:logPos` | waits for a replica to apply a position |
            | `rematch/…`, `find-binlog-entry/…`, `last-executed-relay-entry/…`, `correlate-binlog-pos/…`, `correlate-relaylog-pos/…` | [Pseudo-GTID and log searches](pseudo-gtid.md) |
            | `cluster-gh-ost-replicas/:clusterHint` | replicas suitable for gh-ost |
            | `cluster-pool-instances` | pool members of all clusters |
            | `set-heuristic-domain-instance/:clusterHint`, `heuristic-domain-instance/:clusterHint` | the server recorded for a cluster's domain |
            | `host-attribute/:host/:attr/:value`, `host-attribute/attr/:attr` | host attributes, which orchestrator serves on the agent port |
            | `hostname-unresolve-names` | registered host names |
            | `generate-access-token/:owner[?reentrant=true]` | creates an [access token](security.md#access-tokens) |
            """;

    private record Remark(String kind, String text) {}

    private final EndpointTable endpoints;
    private final Set<String> patterns = new HashSet<>();
    private final Map<String, Remark> remarks = new LinkedHashMap<>();
    private final Map<String, String> commandPaths = new TreeMap<>();
    private final Set<String> usedRemarks = new HashSet<>();

    CompatibilityPage(EndpointTable endpoints) {
        this.endpoints = endpoints;
        endpoints.patterns().forEach(pattern -> patterns.add(withoutParameterNames(pattern)));
        for (String line : lines("/compatibility/remarks.txt")) {
            String[] columns = line.split(" \\| ", 3);
            remarks.merge(columns[0], new Remark(columns[1], columns[2]), (firstRemark, secondRemark) -> {
                throw new IllegalStateException("remarks.txt has more than one remark for " + columns[0]);
            });
        }
        for (String line : lines("/io/quorate/cli/commands.txt")) {
            if (!line.startsWith("[")) {
                String[] columns = line.split("\\|");
                for (String name : columns[0].split(",")) {
                    commandPaths.put(name.strip(), columns[2].strip());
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

    /** Removes the parameter names from a path, because they differ between orchestrator and Quorate. */
    private static String withoutParameterNames(String pattern) {
        return pattern.replaceAll(":[A-Za-z]+", ":");
    }

    /** Returns the remarks that matched no endpoint or command. Call {@link #text} first. */
    List<String> unusedRemarks() {
        return remarks.keySet().stream()
                .filter(key -> !usedRemarks.contains(key))
                .toList();
    }

    String text() {
        List<String> page = new ArrayList<>(INTRODUCTION.lines().toList());
        List<String> rows = new ArrayList<>();
        Map<String, Integer> countsByState = new TreeMap<>();
        addEndpoints(rows, countsByState);
        page.addAll(List.of("", "## Endpoints under `/api/`", "", summary(countsByState)));
        page.addAll(rows);
        page.addAll(ADDITIONAL_SECTIONS.lines().toList());
        rows.clear();
        countsByState.clear();
        addCommands(rows, countsByState);
        page.addAll(List.of("", "## Commands", "", summary(countsByState)));
        page.addAll(rows);
        return String.join("\n", page) + "\n";
    }

    private static String summary(Map<String, Integer> countsByState) {
        List<String> parts = new ArrayList<>();
        for (String state : List.of("same", "better", "less", NOT_YET_IMPLEMENTED, "not offered")) {
            parts.add(countsByState.getOrDefault(state, 0) + " *" + state + "*");
        }
        return "Totals by state: " + String.join(", ", parts) + ".";
    }

    private void addEndpoints(List<String> rows, Map<String, Integer> countsByState) {
        for (String line : lines("/compatibility/endpoints.txt")) {
            if (line.startsWith("[")) {
                rows.addAll(List.of(
                        "", "### " + line.substring(1, line.length() - 1), "", "| Path | State |", "|---|---|"));
                continue;
            }
            String[] names = line.split(" = ");
            boolean isImplemented = true;
            for (String name : names) {
                isImplemented &= patterns.contains(withoutParameterNames(name));
            }
            String state = state(remark(names[0]), isImplemented);
            countsByState.merge(stateWithoutRemark(state), names.length, Integer::sum);
            rows.add("| `" + String.join("`, `", names) + "` | " + state + " |");
        }
    }

    private static String stateWithoutRemark(String state) {
        int colon = state.indexOf(':');
        return colon < 0 ? state : state.substring(0, colon);
    }

    private static String state(Optional<Remark> remark, boolean isImplemented) {
        if (remark.isPresent() && remark.get().kind().equals("not offered")) {
            return "not offered: " + remark.get().text();
        }
        if (!isImplemented) {
            return NOT_YET_IMPLEMENTED;
        }
        return remark.map(difference -> difference.kind() + ": " + difference.text())
                .orElse("same");
    }

    private Optional<Remark> remark(String name) {
        Remark exactRemark = remarks.get(name);
        if (exactRemark != null) {
            usedRemarks.add(name);
            return Optional.of(exactRemark);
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

    private void addCommands(List<String> rows, Map<String, Integer> countsByState) {
        for (String line : lines("/compatibility/commands.txt")) {
            if (line.startsWith("[")) {
                String title = line.substring(1, line.length() - 1);
                rows.addAll(List.of(
                        "",
                        "### " + title + (title.endsWith("-c") ? ": additional commands" : ""),
                        "",
                        "| Command | State |",
                        "|---|---|"));
                continue;
            }
            String path = commandPaths.get(line);
            String state = state(remark("-c " + line), path != null && hasEndpoint(line, path));
            countsByState.merge(stateWithoutRemark(state), 1, Integer::sum);
            rows.add("| `" + line + "` | " + state + " |");
        }
    }

    private boolean hasEndpoint(String command, String path) {
        if (List.of("help", "which-api", "api").contains(command)) {
            return true;
        }
        String requiredPath = path.replaceAll("\\[[^]]*]", "");
        int queryStart = requiredPath.indexOf('?');
        String samplePath = (queryStart < 0 ? requiredPath : requiredPath.substring(0, queryStart))
                .replace("{instance}", "h/1")
                .replace("{destination}", "h/1")
                .replace("{position}", "f/1")
                .replaceAll("\\{[^}]*}", "x");
        List<String> pathSegments = List.of(samplePath.split("/"));
        return endpoints.find(pathSegments, HttpMethods.GET).isPresent()
                || endpoints.find(pathSegments, HttpMethods.POST).isPresent();
    }
}
