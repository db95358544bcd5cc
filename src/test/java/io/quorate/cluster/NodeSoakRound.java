package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cluster.NodeRoundPlan.Injection;
import io.quorate.sandbox.SandboxServer;
import io.quorate.soak.NodeSoakServers;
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
    private static final int WRITES_ROLLED_BACK = 10;

    private final NodeSoakCluster cluster;
    private final NodeGroup group;
    private final NodeSoakServers servers;
    private final NodeRoundPlan plan;
    private final Duration limit;
    private final List<String> timeline = new ArrayList<>();
    private final List<String> exits = new ArrayList<>();

    /** @param limit the timeout for becoming healthy, and for the failover */
    NodeSoakRound(NodeSoakCluster cluster, NodeRoundPlan plan, Duration limit) {
        this.cluster = cluster;
        this.group = cluster.group();
        this.servers = cluster.servers();
        this.plan = plan;
        this.limit = limit;
    }

    NodeSoak.Round run(int number) {
        long start = System.nanoTime();
        try (LeaderCheckPoller leaderPoller = new LeaderCheckPoller(group, LEADER_CHECK_INTERVAL)) {
            awaitReady();
            long lastRecoveryId = recoveriesAfter(0).stream()
                    .mapToLong(recovery -> recovery.path("id").asLong())
                    .max()
                    .orElse(0);
            int leader = group.leader().number();
            List<ClusterNode> roles = IntStream.range(0, plan.size())
                    .mapToObj(role -> group.node((leader + role) % plan.size()))
                    .toList();
            applyFaults(roles);
            Duration healing = awaitHealthy(limit);
            assertNoDataLossOrFailover(lastRecoveryId);
            SandboxServer failed = servers.primary();
            Duration failover = killAndAwaitFailover(roles, lastRecoveryId);
            repair(failed);
            leaderPoller.assertNeverTwoLeaders();
            return new NodeSoak.Round(number, plan.toString(), healing, failover, since(start), exits);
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

    private void applyFaults(List<ClusterNode> roles) {
        for (Injection injection : plan.faults()) {
            if (injection.fault() == NodeFault.ROLLBACK) {
                takeSnapshot(roles.get(injection.role()));
            }
        }
        Duration stagger =
                plan.length().dividedBy(2L * Math.max(1, plan.faults().size() - 1));
        long resets = 0;
        for (int i = 0; i < plan.faults().size(); i++) {
            Injection injection = plan.faults().get(i);
            resets += i == 0 ? 0 : continueFaults(stagger);
            NodeFault.Target target = new NodeFault.Target(
                    roles.get(injection.role()).number(),
                    roles.get(plan.partnerOf(injection.role())).number());
            addToTimeline(injection + " on node " + target.node());
            injection.fault().begin(cluster, target);
        }
        resets += continueFaults(plan.length().dividedBy(plan.faults().size() > 1 ? 2 : 1));
        cluster.endFaults();
        addToTimeline("the faults ended" + (resets == 0 ? "" : ", after " + resets + " connection resets"));
    }

    private void takeSnapshot(ClusterNode node) {
        addToTimeline("snapshot of " + node);
        cluster.takeSnapshot(node.number());
        int targetCount = cluster.keyWriters().acknowledgedCount() + WRITES_ROLLED_BACK;
        await(
                "more writes are acknowledged after the snapshot",
                SETUP_TIMEOUT,
                () -> cluster.keyWriters().acknowledgedCount() >= targetCount);
    }

    /** Keeps the faults active for the given time. Returns the number of connections that were reset. */
    private long continueFaults(Duration length) {
        long resets = 0;
        long end = System.nanoTime() + length.toNanos();
        for (long remainingNanos = length.toNanos(); remainingNanos > 0; remainingNanos = end - System.nanoTime()) {
            resets += cluster.resetConnections();
            LockSupport.parkNanos(Math.min(remainingNanos, RESET_INTERVAL.toNanos()));
        }
        return resets;
    }

    /**
     * Waits until every node is healthy and has acknowledged a write. A node that exited with an error message is
     * restarted once, which also restarts the timeout. Returns the time since the call or the last restart.
     */
    private Duration awaitHealthy(Duration timeout) {
        Set<ClusterNode> restarted = new HashSet<>();
        long start = System.nanoTime();
        while (true) {
            for (ClusterNode node : group.nodes()) {
                if (!node.isRunning()) {
                    String exit = "node " + node.number() + " exited: " + cluster.exitReason(node);
                    addToTimeline(exit);
                    exits.add(exit);
                    assertThat(restarted.add(node))
                            .as("%s has exited only once since the faults ended", node)
                            .isTrue();
                    cluster.start(node);
                    start = System.nanoTime();
                }
            }
            Optional<String> problem = firstProblem(start);
            if (since(start).compareTo(timeout) > 0) {
                throw new AssertionError("not every node was healthy within " + timeout.toSeconds() + " s"
                        + problem.map(text -> ": " + text).orElse(""));
            }
            if (problem.isEmpty()) {
                addToTimeline("every node is healthy");
                return since(start);
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private Optional<String> firstProblem(long start) {
        return group.nodes().stream()
                .filter(node -> !cluster.keyWriters().hasAcknowledgedWriteSince(node, start))
                .map(node -> node + " has not acknowledged a write")
                .findFirst()
                .or(() -> group.nodes().stream()
                        .flatMap(node ->
                                NodeHealth.problem(node, plan.size()).map(reason -> node + " " + reason).stream())
                        .findFirst());
    }

    private void assertNoDataLossOrFailover(long lastRecoveryId) {
        long now = System.nanoTime();
        assertNoKeyLost();
        assertThat(recoveriesAfter(lastRecoveryId))
                .as("recoveries that ran although all servers were healthy")
                .isEmpty();
        servers.assertOnePrimary();
        await("the primary still commits", limit, () -> servers.isPrimaryServing(now));
        for (ClusterNode node : group.nodes()) {
            Duration offset = cluster.clockOffset(node.number());
            if (!offset.isZero()) {
                await(
                        "the clock of " + node + " is off by " + offset,
                        limit,
                        () -> NodeHealth.clockOffset(node)
                                .filter(observedOffset ->
                                        observedOffset.minus(offset).toMinutes() == 0)
                                .isPresent());
            }
        }
    }

    private void assertNoKeyLost() {
        for (ClusterNode node : group.nodes()) {
            await(node + " answers a linearizable read", limit, () -> {
                Optional<List<String>> missing = cluster.keyWriters().missingOn(node);
                missing.ifPresent(keys -> assertThat(keys)
                        .as("acknowledged keys that %s lacks", node)
                        .isEmpty());
                return missing.isPresent();
            });
        }
    }

    private Duration killAndAwaitFailover(List<ClusterNode> roles, long lastRecoveryId) {
        List<ClusterNode> victims = Stream.concat(
                        plan.killsLeader() ? Stream.of(group.leader()) : Stream.empty(),
                        plan.rolesInKillingOrder().stream().map(roles::get))
                .distinct()
                .limit(plan.minority())
                .toList();
        SandboxServer failed = servers.primary();
        addToTimeline("killing " + victims + " and the primary " + failed.key());
        victims.forEach(ClusterNode::kill);
        long start = System.nanoTime();
        failed.kill();
        await("a replica accepts writes", limit, servers::adoptSuccessor);
        Duration failover = since(start);
        String successor = servers.primary().key().toString();
        addToTimeline(successor + " accepts writes");
        await(
                "a successful recovery is recorded",
                limit,
                () -> recoveriesAfter(lastRecoveryId).stream()
                        .anyMatch(recovery -> recovery.path("isSuccessful").asBoolean()
                                && recovery.path("failed")
                                        .asText()
                                        .equals(failed.key().toString())
                                && recovery.path("successor").asText().equals(successor)));
        await("the other replica replicates from " + successor, limit, servers::doRunningReplicasReplicateFromPrimary);
        servers.assertNoRowLost();
        addToTimeline("restarting the killed nodes and server");
        victims.forEach(cluster::start);
        return failover;
    }

    private void repair(SandboxServer failed) {
        failed.start();
        awaitHealthy(limit);
        assertNoKeyLost();
        cluster.resetClocks();
        servers.rebuild(failed);
        addToTimeline("rebuilt " + failed.key());
        command("ack-all-recoveries?comment=repaired");
        command("end-downtime/" + path(failed));
        servers.all().forEach(server -> command("refresh/" + path(server)));
        servers.assertOnePrimary();
    }

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }

    private void command(String path) {
        awaitNoProblem("the leader accepts " + path, SETUP_TIMEOUT, () -> {
            Optional<PlainHttp.Response> response = group.leader().get("/api/" + path);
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
            group.currentLeader()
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
            if (since(start).compareTo(timeout) > 0) {
                throw new AssertionError("timed out after %d s waiting until %s; last result: %s"
                        .formatted(timeout.toSeconds(), description, problem.get()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static Duration since(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private void addToTimeline(String event) {
        timeline.add(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + event);
    }
}
