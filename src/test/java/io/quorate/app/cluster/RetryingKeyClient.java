package io.quorate.app.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.cluster.PlainHttp.Response;
import io.quorate.consensus.raft.linearizability.Operation;
import io.quorate.consensus.raft.linearizability.Operation.Kind;
import io.quorate.consensus.raft.linearizability.Operation.Result;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs key operations over HTTP. Retries each operation on the next node with the same request ID, until it gets a
 * definite result or times out. Not thread-safe.
 */
final class RetryingKeyClient implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(1500);
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int CONDITION_FAILED = 409;
    private static final int UNAVAILABLE = 503;

    private final List<PlainHttp> connections;
    private final Duration timeout;
    private int nodeIndex;

    /** @param firstNodeIndex the index of the node to try first */
    RetryingKeyClient(List<ClusterNode> nodes, int firstNodeIndex, Duration timeout) {
        this.connections = nodes.stream()
                .map(clusterNode -> clusterNode.connect(RESPONSE_TIMEOUT))
                .toList();
        this.timeout = timeout;
        this.nodeIndex = firstNodeIndex % connections.size();
    }

    record Task(long id, String client, Kind kind, String key, Optional<String> value, Optional<String> expected) {}

    Operation execute(Task task) {
        long callNanos = System.nanoTime();
        long deadline = callNanos + timeout.toNanos();
        boolean mayHaveBeenApplied = false;
        while (true) {
            try {
                Response response = send(task);
                Optional<Operation> outcome = definiteOutcome(task, callNanos, response);
                if (outcome.isPresent()) {
                    return outcome.get();
                }
                mayHaveBeenApplied |= response.status() != UNAVAILABLE;
            } catch (PlainHttp.NotSentException notSentException) {
                // Try the next node.
            } catch (IOException outcomeUnknown) {
                mayHaveBeenApplied = true;
            }
            if (System.nanoTime() > deadline) {
                return toOperation(
                        task, callNanos, mayHaveBeenApplied ? Result.UNKNOWN : Result.NO, Optional.empty(), true);
            }
            nodeIndex = (nodeIndex + 1) % connections.size();
            LockSupport.parkNanos(RETRY_DELAY.toNanos());
        }
    }

    private Response send(Task task) throws IOException {
        PlainHttp http = connections.get(nodeIndex);
        String path = "/hraftd/key";
        String requestIdHeader = "X-Request-Id: " + task.client + "-" + task.id + "\r\n";
        return switch (task.kind) {
            case READ -> http.get(path + "/" + task.key + "?consistency=linearizable");
            case DELETE -> http.send("DELETE", path + "/" + task.key, requestIdHeader, "");
            case WRITE -> http.send("POST", path, requestIdHeader, body(task));
            case CAS -> http.send("POST", path + conditionQuery(task), requestIdHeader, body(task));
        };
    }

    private static String body(Task task) throws JsonProcessingException {
        return JSON.writeValueAsString(Map.of(task.key, task.value.orElseThrow()));
    }

    private static String conditionQuery(Task task) {
        return task.expected
                .map(value -> "?ifValue=" + URLEncoder.encode(value, StandardCharsets.UTF_8))
                .orElse("?ifAbsent=true");
    }

    /** The completed operation; empty if the response does not show whether the operation took effect. */
    private Optional<Operation> definiteOutcome(Task task, long callNanos, Response response) throws IOException {
        if (response.status() == OK) {
            Optional<String> readValue =
                    task.kind == Kind.READ ? parseValue(response.body(), task.key) : Optional.empty();
            return Optional.of(toOperation(task, callNanos, Result.OK, readValue, true));
        }
        if (response.status() == NOT_FOUND && task.kind == Kind.READ) {
            return Optional.of(toOperation(task, callNanos, Result.OK, Optional.empty(), true));
        }
        if (response.status() == CONDITION_FAILED && task.kind == Kind.CAS) {
            return Optional.of(toOperation(task, callNanos, Result.OK, Optional.empty(), false));
        }
        if (response.status() >= 400 && response.status() < 500) {
            throw new AssertionError("a node refused " + task + ": " + response);
        }
        return Optional.empty();
    }

    private static Optional<String> parseValue(String body, String key) throws IOException {
        JsonNode value = JSON.readTree(body).get(key);
        if (value == null) {
            throw new AssertionError("the response to a read of " + key + " lacks that key: " + body);
        }
        return Optional.of(value.asText());
    }

    private Operation toOperation(
            Task task, long callNanos, Result result, Optional<String> readValue, boolean applied) {
        return new Operation(
                task.id,
                task.client,
                "n" + nodeIndex,
                task.kind,
                task.key,
                task.value,
                task.expected,
                callNanos,
                System.nanoTime(),
                result,
                readValue,
                applied);
    }

    @Override
    public void close() {
        new ArrayList<>(connections).forEach(PlainHttp::close);
    }
}
