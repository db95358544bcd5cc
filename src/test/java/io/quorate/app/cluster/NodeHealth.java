package io.quorate.app.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The health checks of the node soak test. */
final class NodeHealth {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_MILLIS = 10_000;

    /** The nodes state no login, clock faults cause clock_skew, and a busy machine probes_late. None prevents a failover. */
    private static final Set<String> TOLERATED_PROBLEMS = Set.of("no_authentication", "clock_skew", "probes_late");

    private NodeHealth() {}

    /** Why the node is not a healthy voter in a cluster of the given size; empty if it is. */
    static Optional<String> findProblem(ClusterNode node, int clusterSize) {
        for (String route : List.of("raft-health", "health")) {
            Optional<PlainHttp.Response> response = node.get("/api/" + route);
            if (response.filter(PlainHttp.Response::isOk).isEmpty()) {
                return Optional.of(
                        route + " returned " + response.map(String::valueOf).orElse("no answer"));
            }
        }
        Optional<JsonNode> status = read(node, "node");
        if (status.isEmpty()) {
            return Optional.of("did not return status 200 for /api/v2/node");
        }
        JsonNode problems = status.get().path("problems");
        if (!TOLERATED_PROBLEMS.containsAll(problems.findValuesAsText("code"))) {
            return Optional.of("reports " + problems);
        }
        int voters = RaftStats.voterCount(node);
        return voters == clusterSize
                ? Optional.empty()
                : Optional.of("reports " + voters + " voters instead of " + clusterSize);
    }

    /** An API v2 document; empty unless the status is 200. */
    static Optional<JsonNode> read(ClusterNode node, String path) {
        return node.get("/api/v2/" + path).filter(PlainHttp.Response::isOk).map(response -> {
            try {
                return JSON.readTree(response.body());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** The difference between the node's {@code Date} header and the real time; empty if the node does not answer. */
    static Optional<Duration> clockOffset(ClusterNode node) {
        URI uri = URI.create("http://" + node.httpAddress().getHostString() + ":"
                + node.httpAddress().getPort() + "/api/health");
        try {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            long date = connection.getDate();
            connection.disconnect();
            return date == 0
                    ? Optional.empty()
                    : Optional.of(Duration.between(Instant.now(), Instant.ofEpochMilli(date)));
        } catch (IOException noResponse) {
            return Optional.empty();
        }
    }
}
