package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.cluster.NodeSoakRoundPlan.Injection;
import io.quorate.app.soak.NodeSoakServers;
import io.quorate.demo.sandbox.SandboxServer;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Runs and checks one round of the node soak test, and leaves the nodes and servers ready for the next. */
final class NodeSoakRound {

    /** The timeout for setup steps, whose duration is not under test. */
    private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration RESET_INTERVAL = Duration.ofMillis(600);
    private static final Duration LEADER_CHECK_INTERVAL = Duration.ofMillis(50);
    private static final int WRITES_AFTER_SNAPSHOT = 10;

    private final NodeSoakCluster soakCluster;
    private final QuorateCluster quorateCluster;
    private final NodeSoakServers servers;
    private final NodeSoakRoundPlan plan;
    private final Duration checkTimeout;
    private final List<String> timeline = new ArrayList<>();
    private final List<String> exitReasons = new ArrayList<>();

    /** @param checkTimeout the timeout for becoming healthy, and for the failover */
    NodeSoakRound(NodeSoakCluster soakCluster, NodeSoakRoundPlan plan, Duration checkTimeout) {
        this.soakCluster = soakCluster;
        this.quorateCluster = soakCluster.quorateCluster();
        this.servers = soakCluster.servers();
        this.plan = plan;
        this.checkTimeout = checkTimeout;
    }

    NodeSoak.PassedRound run(int number) {
        long start = System.nanoTime();
        try (LeaderCheckPoller leaderPoller = new LeaderCheckPoller(quorateCluster, LEADER_CHECK_INTERVAL)) {
            awaitReady();
            long lastRecoveryId = recoveriesAfter(0).stream()
                    .mapToLong(recovery -> recovery.path("id").asLong())
                    .max()
                    .orElse(0);
            int leader = quorateCluster.leader().number();
            List<ClusterNode> nodesByLeaderOffset = IntStream.range(0, plan.nodeCount())
                    .mapToObj(leaderOffset -> quorateCluster.node((leader + leaderOffset) % plan.nodeCount()))
                    .toList();
            applyFaults(nodesByLeaderOffset);
            Duration healingTime = awaitHealthy(checkTimeout);
            assertNoDataLossOrFailover(lastRecoveryId);
            SandboxServer failedPrimary = servers.primary();
            Duration failoverTime = killNodesAndPrimaryAndAwaitFailover(nodesByLeaderOffset, lastRecoveryId);
            restoreTopology(failedPrimary);
            leaderPoller.assertNeverTwoLeaders();
            return new NodeSoak.PassedRound(
                    number, plan.toString(), healingTime, failoverTime, elapsedSince(start), exitReasons);
        }
    }

    List<String> timeline() {
        return List.copyOf(timeline);
    }

    private void awaitReady() {
        awaitHealthy(SETUP_TIMEOUT);
        String path = "clusters/" + servers.primary().key() + "/readiness";
        awaitNoProblem("the leader is ready for a failover", SETUP_TIMEOUT, () -> {
            JsonNode summary = readFromLeader(path).path("summary");
            return summary.path("state").asText().equals("ready") ? Optional.empty() : Optional.of(summary.toString());
        });
    }

    private void applyFaults(List<ClusterNode> nodesByLeaderOffset) {
        for (Injection injection : plan.faults()) {
            if (injection.fault() == NodeFault.ROLLBACK) {
                takeDiskSnapshot(nodesByLeaderOffset.get(injection.leaderOffset()));
            }
        }
        Duration delayBetweenFaults =
                plan.faultDuration().dividedBy(2L * Math.max(1, plan.faults().size() - 1));
        long resetCount = 0;
        for (int i = 0; i < plan.faults().size(); i++) {
            Injection injection = plan.faults().get(i);
            resetCount += i == 0 ? 0 : keepFaultsActive(delayBetweenFaults);
            NodeFault.Target target = new NodeFault.Target(
                    nodesByLeaderOffset.get(injection.leaderOffset()).number(),
                    nodesByLeaderOffset
                            .get(plan.partnerOf(injection.leaderOffset()))
                            .number());
            addToTimeline(injection + " on node " + target.nodeNumber());
            injection.fault().inject(soakCluster, target);
        }
        resetCount +=
                keepFaultsActive(plan.faultDuration().dividedBy(plan.faults().size() > 1 ? 2 : 1));
        soakCluster.endFaults();
        addToTimeline("the faults ended" + (resetCount == 0 ? "" : ", after " + resetCount + " connection resets"));
    }

    private void takeDiskSnapshot(ClusterNode node) {
        addToTimeline("disk snapshot of " + node);
        soakCluster.takeDiskSnapshot(node.number());
        int targetCount = soakCluster.keyWriters().acknowledgedCount() + WRITES_AFTER_SNAPSHOT;
        await(
                "more writes are acknowledged after the snapshot",
                SETUP_TIMEOUT,
                () -> soakCluster.keyWriters().acknowledgedCount() >= targetCount);
    }

    /** Keeps the faults active for the given time. Returns the number of connections that were reset. */
    private long keepFaultsActive(Duration duration) {
        long resetCount = 0;
        long end = System.nanoTime() + duration.toNanos();
        for (long remainingNanos = duration.toNanos(); remainingNanos > 0; remainingNanos = end - System.nanoTime()) {
            resetCount += soakCluster.resetConnections();
            LockSupport.parkNanos(Math.min(remainingNanos, RESET_INTERVAL.toNanos()));
        }
        return resetCount;
    }

    /**
     * Waits until every node is healthy and has acknowledged a write. A node that exited with an error message is
     * restarted once, which also restarts the timeout. Returns the time since the call or the last restart.
     */
    private Duration awaitHealthy(Duration timeout) {
        Set<ClusterNode> restartedNodes = new HashSet<>();
        long start = System.nanoTime();
        while (true) {
            for (ClusterNode node : quorateCluster.nodes()) {
                if (!node.isRunning()) {
                    String exitMessage = "node " + node.number() + " exited: " + soakCluster.requireExitReason(node);
                    addToTimeline(exitMessage);
                    exitReasons.add(exitMessage);
                    assertThat(restartedNodes.add(node))
                            .as("%s has exited only once since the faults ended", node)
                            .isTrue();
                    soakCluster.start(node);
                    start = System.nanoTime();
                }
            }
            Optional<String> problem = firstProblem(start);
            if (elapsedSince(start).compareTo(timeout) > 0) {
                throw new AssertionError("not every node was healthy within " + timeout.toSeconds() + " s"
                        + problem.map(text -> ": " + text).orElse(""));
            }
            if (problem.isEmpty()) {
                addToTimeline("every node is healthy");
                return elapsedSince(start);
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private Optional<String> firstProblem(long start) {
        return quorateCluster.nodes().stream()
                .filter(node -> !soakCluster.keyWriters().hasAcknowledgedWriteSince(node, start))
                .map(node -> node + " has not acknowledged a write")
                .findFirst()
                .or(() -> quorateCluster.nodes().stream()
                        .flatMap(node ->
                                NodeHealth.findProblem(node, plan.nodeCount())
                                        .map(reason -> node + " " + reason)
                                        .stream())
                        .findFirst());
    }

    private void assertNoDataLossOrFailover(long lastRecoveryId) {
        long now = System.nanoTime();
        assertNoKeyLost();
        assertThat(recoveriesAfter(lastRecoveryId))
                .as("recoveries that ran although all servers were healthy")
                .isEmpty();
        servers.assertOnePrimary();
        await("the primary still commits", checkTimeout, () -> servers.hasPrimaryAcknowledgedSince(now));
        for (ClusterNode node : quorateCluster.nodes()) {
            Duration offset = soakCluster.clockOffset(node.number());
            if (!offset.isZero()) {
                await(
                        "the clock of " + node + " is off by " + offset,
                        checkTimeout,
                        () -> NodeHealth.clockOffset(node)
                                .filter(observedOffset ->
                                        observedOffset.minus(offset).toMinutes() == 0)
                                .isPresent());
            }
        }
    }

    private void assertNoKeyLost() {
        for (ClusterNode node : quorateCluster.nodes()) {
            await(node + " answers a linearizable read", checkTimeout, () -> {
                Optional<List<String>> missingKeys = soakCluster.keyWriters().missingKeysOn(node);
                missingKeys.ifPresent(keys -> assertThat(keys)
                        .as("acknowledged keys that %s lacks", node)
                        .isEmpty());
                return missingKeys.isPresent();
            });
        }
    }

    private Duration killNodesAndPrimaryAndAwaitFailover(List<ClusterNode> nodesByLeaderOffset, long lastRecoveryId) {
        List<ClusterNode> nodesToKill = Stream.concat(
                        plan.killsLeader() ? Stream.of(quorateCluster.leader()) : Stream.empty(),
                        plan.leaderOffsetsInKillOrder().stream().map(nodesByLeaderOffset::get))
                .distinct()
                .limit(plan.minoritySize())
                .toList();
        SandboxServer failedPrimary = servers.primary();
        addToTimeline("killing " + nodesToKill + " and the primary " + failedPrimary.key());
        nodesToKill.forEach(ClusterNode::kill);
        long start = System.nanoTime();
        failedPrimary.kill();
        await("a replica accepts writes", checkTimeout, servers::detectNewPrimary);
        Duration failoverTime = elapsedSince(start);
        String successor = servers.primary().key().toString();
        addToTimeline(successor + " accepts writes");
        await(
                "a successful recovery is recorded",
                checkTimeout,
                () -> recoveriesAfter(lastRecoveryId).stream()
                        .anyMatch(recovery -> recovery.path("isSuccessful").asBoolean()
                                && recovery.path("failed")
                                        .asText()
                                        .equals(failedPrimary.key().toString())
                                && recovery.path("successor").asText().equals(successor)));
        await(
                "the other replica replicates from " + successor,
                checkTimeout,
                servers::areRunningReplicasAttachedToPrimary);
        servers.assertNoRowLost();
        addToTimeline("restarting the killed nodes and server");
        nodesToKill.forEach(soakCluster::start);
        return failoverTime;
    }

    private void restoreTopology(SandboxServer failedPrimary) {
        failedPrimary.start();
        awaitHealthy(checkTimeout);
        assertNoKeyLost();
        soakCluster.resetClocks();
        servers.rebuild(failedPrimary);
        addToTimeline("rebuilt " + failedPrimary.key());
        callLeaderApi("ack-all-recoveries?comment=repaired");
        callLeaderApi("end-downtime/" + hostPortPath(failedPrimary));
        servers.all().forEach(server -> callLeaderApi("refresh/" + hostPortPath(server)));
        servers.assertOnePrimary();
    }

    private static String hostPortPath(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }

    private void callLeaderApi(String path) {
        awaitNoProblem("the leader accepts " + path, SETUP_TIMEOUT, () -> {
            Optional<PlainHttp.Response> response = quorateCluster.leader().get("/api/" + path);
            return response.filter(PlainHttp.Response::isOk).isPresent()
                    ? Optional.empty()
                    : Optional.of(response.map(String::valueOf).orElse("no answer"));
        });
    }

    private List<JsonNode> recoveriesAfter(long id) {
        return StreamSupport.stream(readFromLeader("fleet").path("recoveries").spliterator(), false)
                .filter(recovery -> recovery.path("id").asLong() > id)
                .toList();
    }

    private JsonNode readFromLeader(String path) {
        List<JsonNode> responses = new ArrayList<>();
        await("the leader answers " + path, SETUP_TIMEOUT, () -> {
            quorateCluster
                    .currentLeader()
                    .flatMap(leader -> NodeHealth.read(leader, path))
                    .ifPresent(responses::add);
            return !responses.isEmpty();
        });
        return responses.get(0);
    }

    private static void await(String description, Duration timeout, BooleanSupplier condition) {
        awaitNoProblem(description, timeout, () -> condition.getAsBoolean() ? Optional.empty() : Optional.of("false"));
    }

    private static void awaitNoProblem(String description, Duration timeout, Supplier<Optional<String>> check) {
        long start = System.nanoTime();
        for (Optional<String> problem = check.get(); problem.isPresent(); problem = check.get()) {
            if (elapsedSince(start).compareTo(timeout) > 0) {
                throw new AssertionError("timed out after %d s waiting until %s; last result: %s"
                        .formatted(timeout.toSeconds(), description, problem.get()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static Duration elapsedSince(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private void addToTimeline(String event) {
        timeline.add(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + event);
    }
}
