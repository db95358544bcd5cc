package io.quorate.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The demo's Quorate nodes, each a separate process. */
final class DemoNodes implements AutoCloseable {

    /** Generous, because a small, busy machine can take a minute to start three nodes. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final List<String> javaCommand;
    private final List<DemoNode> nodes = new ArrayList<>();
    private boolean isClosing;

    /** @param javaCommand the command that runs a node: a JVM with its options and class path */
    DemoNodes(List<String> javaCommand) {
        this.javaCommand = List.copyOf(javaCommand);
    }

    /** Synchronized with {@link #close}, so that no node starts afterwards. */
    synchronized void start(List<DemoConfiguration.NodeSpec> specs) throws IOException {
        for (DemoConfiguration.NodeSpec spec : specs) {
            if (isClosing) {
                throw new DemoFailed("the demo was stopped before its nodes started");
            }
            nodes.add(DemoNode.start(javaCommand, "node " + (nodes.size() + 1), spec));
        }
    }

    List<DemoNode> nodes() {
        return List.copyOf(nodes);
    }

    DemoNode awaitLeader() throws InterruptedException {
        try {
            return await("no leader was elected", () -> {
                if (!hasMajority()) {
                    throw new DemoFailed("no leader can be elected, because most nodes have exited");
                }
                for (DemoNode node : nodes) {
                    if (node.isAlive() && node.isLeader()) {
                        return Optional.of(node);
                    }
                }
                return Optional.empty();
            });
        } catch (DemoFailed failed) {
            // Include the log in the message, because the log file is deleted with the demo's folder.
            // Without a majority, a node that has exited shows the cause; otherwise a running node does.
            DemoNode node = nodes.stream()
                    .filter(other -> other.isAlive() == hasMajority())
                    .findFirst()
                    .orElse(nodes.get(0));
            throw new DemoFailed(failed.getMessage() + ". Last log lines of " + node.name() + ":\n" + node.logTail());
        }
    }

    private boolean hasMajority() {
        return nodes.stream().filter(DemoNode::isAlive).count() > nodes.size() / 2;
    }

    /** The {@code /api/v2/fleet} response of the first node that answers. */
    Optional<JsonNode> fleet() throws InterruptedException {
        for (DemoNode node : nodes) {
            Optional<JsonNode> fleet = node.isAlive() ? node.get("api/v2/fleet") : Optional.empty();
            if (fleet.isPresent()) {
                return fleet;
            }
        }
        return Optional.empty();
    }

    /** Polled until it returns a value. */
    interface Condition<T> {
        Optional<T> poll() throws InterruptedException;
    }

    /** Polls until the condition returns a value, and throws {@link DemoFailed} on timeout. */
    static <T> T await(String failureMessage, Condition<T> condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            Optional<T> result = condition.poll();
            if (result.isPresent()) {
                return result.get();
            }
            pause();
        }
        throw new DemoFailed(failureMessage + " within " + TIMEOUT.toSeconds() + " s");
    }

    /** Sleeps between polls. Polling is needed because the nodes and servers are separate processes. */
    private static void pause() throws InterruptedException {
        Thread.sleep(POLL_INTERVAL.toMillis());
    }

    interface Task {
        void run() throws InterruptedException;
    }

    /** Repeats the task until the process exits. */
    static void repeatForever(Task task) throws InterruptedException {
        while (true) {
            task.run();
            pause();
        }
    }

    @Override
    public void close() {
        List<DemoNode> startedNodes;
        synchronized (this) {
            isClosing = true;
            startedNodes = List.copyOf(nodes);
        }
        // Stop the nodes in parallel, because all of them stop and no leader handover is needed.
        startedNodes.parallelStream().forEach(DemoNode::close);
    }
}
