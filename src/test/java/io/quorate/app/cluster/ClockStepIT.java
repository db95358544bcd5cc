package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxHost;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests sudden changes (steps) of the wall clock on nodes and servers. Their monotonic clocks are not changed. */
class ClockStepIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TWO_HOURS_AHEAD = Duration.ofHours(2);
    private static final Duration TWO_HOURS_BEHIND = Duration.ofHours(-2);

    private final List<FakeClock> clocks = new ArrayList<>();
    private final List<SandboxServer> servers = new ArrayList<>();
    private final Path folder;

    /** A network whose hosts can have a command prefix, which starts the node with a fake clock. */
    private record FakeClockNetwork(List<NodeHost> nodeHosts, int httpPort, int raftPort) implements Network {
        @Override
        public void close() {}
    }

    ClockStepIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @BeforeEach
    void requireLibfaketime() {
        assumeTrue(
                FakeClock.unavailabilityReason().isEmpty(),
                () -> FakeClock.unavailabilityReason().orElseThrow());
    }

    @AfterEach
    void stopServers() {
        servers.forEach(SandboxServer::close);
        clocks.forEach(FakeClock::close);
    }

    @Test
    void aBackwardClockStepOnTheNodeDoesNotPreventAFailover() {
        SandboxServer primary = startServers(ServerDistribution.MARIADB_11_4, List.of());
        FakeClock clock = newClock("node");
        try (QuorateCluster raftCluster = startNodes(1, clock.commandPrefix())) {
            ClusterNode node = raftCluster.leader();
            stepClock(raftCluster, node, clock, TWO_HOURS_BEHIND);
            primary.kill();

            assertThat(Instant.parse(
                            awaitFailover(raftCluster, node).path("startedAt").asText()))
                    .isCloseTo(Instant.now().plus(TWO_HOURS_BEHIND), within(10, ChronoUnit.MINUTES));
        }
    }

    @Test
    void aDowntimeSurvivesAWrongClockAtStartupAndClockSteps() {
        SandboxServer primary = startServers(ServerDistribution.MARIADB_11_4, List.of());
        FakeClock clock = newClock("node");
        try (QuorateCluster raftCluster = startNodes(3, clock.commandPrefix())) {
            ClusterNode steppedNode = raftCluster.node(0);
            Instant downtimeEnd = beginDowntime(raftCluster, raftCluster.leader(), primary);

            steppedNode.kill();
            clock.setOffset(TWO_HOURS_AHEAD);
            steppedNode.start();
            // Until a starting node has aligned its clock with the Raft cluster's, it considers the downtime expired
            // and forwards reads to the leader. After that, the node answers reads itself, and the downtime's end time
            // in its answer is shifted by the fake clock's offset.
            raftCluster.await("the restarted node honours the downtime", Duration.ofMinutes(5), () -> {
                assertThat(steppedNode.isRunning()).as(steppedNode::logOutput).isTrue();
                LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
                JsonNode reportedEnd = get(steppedNode, "instances/" + primary.key() + "/downtime")
                        .path("until");
                return reportedEnd.isTextual()
                        && Instant.parse(reportedEnd.asText()).isAfter(downtimeEnd.plus(TWO_HOURS_AHEAD.dividedBy(2)));
            });
            for (Duration offset : List.of(TWO_HOURS_AHEAD, Duration.ZERO, TWO_HOURS_AHEAD.multipliedBy(2))) {
                stepClock(raftCluster, steppedNode, clock, offset);
                await(
                        raftCluster,
                        "the skew is reported",
                        () -> reportsClockSkew(steppedNode, raftCluster.node(1), offset.negated()));
                await(
                        raftCluster,
                        "another node reports the skew",
                        () -> reportsClockSkew(raftCluster.node(1), steppedNode, offset));
                assertThat(downtimeEnd(steppedNode, primary))
                        .isCloseTo(downtimeEnd.plus(offset), within(5, ChronoUnit.SECONDS));
            }

            sendChange(raftCluster, steppedNode, "DELETE", "instances/" + primary.key() + "/downtime", "");
            sendChange(
                    raftCluster,
                    steppedNode,
                    "POST",
                    "raft/transfer/" + get(steppedNode, "nodes").path("self").asText(),
                    "");
            awaitReady(raftCluster, steppedNode);
            primary.kill();
            awaitFailover(raftCluster, steppedNode);

            steppedNode.terminate();
            assertThat(steppedNode.process().exitValue()).isZero();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MARIADB_11_4, -2", "MARIADB_11_4, 2", "MYSQL_8_4, -2", "MYSQL_8_4, 2"})
    void aClockStepOnTheServersNeitherCausesNorPreventsAFailover(ServerDistribution distribution, int hours) {
        FakeClock clock = newClock("servers");
        SandboxServer primary = startServers(distribution, clock.commandPrefix());
        try (QuorateCluster raftCluster = startNodes(1, List.of())) {
            ClusterNode node = raftCluster.leader();
            clock.setOffset(Duration.ofHours(hours));
            for (SandboxServer server : servers) {
                await(
                        raftCluster,
                        "the clock of " + server + " has stepped",
                        () -> Math.abs(Long.parseLong(server.queryOne("SELECT UNIX_TIMESTAMP()")
                                                .orElseThrow())
                                        - Instant.now().plus(clock.offset()).getEpochSecond())
                                < 600);
            }
            primary.execute("CREATE DATABASE after_step");
            awaitReady(raftCluster, node);
            assertThat(get(node, "recoveries").findValues("uid")).isEmpty();

            primary.kill();
            awaitFailover(raftCluster, node);
        }
    }

    private FakeClock newClock(String name) {
        FakeClock clock = new FakeClock(folder.resolve(name));
        clocks.add(clock);
        return clock;
    }

    /**
     * Starts a primary with two replicas. Semi-sync is enabled so that a recovery has to check whether the replicas
     * have restarted.
     */
    private SandboxServer startServers(ServerDistribution distribution, List<String> commandPrefix) {
        Sandbox sandbox = TestServers.sandbox(distribution);
        SandboxHost host = new SandboxHost(SandboxHost.LOOPBACK.address(), commandPrefix);
        ServerSpec spec = ServerSpec.of(distribution);
        SandboxServer primary = sandbox.start(spec.with("loose-rpl-semi-sync-master-enabled=ON"), host);
        servers.add(primary);
        for (int i = 0; i < 2; i++) {
            SandboxServer replica =
                    sandbox.start(spec.with("read-only=ON", "loose-rpl-semi-sync-slave-enabled=ON"), host);
            servers.add(replica);
            replica.replication().replicateFrom(primary, ChannelSpec.standard());
            SandboxTopology.awaitReplicating(replica, Duration.ofMinutes(1));
        }
        return primary;
    }

    /** @param commandPrefix the command prefix for node 0 */
    private QuorateCluster startNodes(int count, List<String> commandPrefix) {
        LoopbackNetwork loopback = new LoopbackNetwork(count);
        List<NodeHost> nodeHosts = IntStream.range(0, count)
                .mapToObj(i -> new NodeHost(
                        loopback.nodeHosts().get(i).peerAddress(),
                        loopback.nodeHosts().get(i).clientAddress(),
                        i == 0 ? commandPrefix : List.of()))
                .toList();
        // quorate.rehearsal=false disables the failover warm-up.
        NodeOptions options = NodeOptions.fromClasspath()
                .withJvmOption("-Dquorate.rehearsal=false")
                .with("MySQLTopologyUser", NodeConfigFile.jsonString("quorate"))
                .with("MySQLTopologyPassword", NodeConfigFile.jsonString("quorate"))
                .with("MySQLHostnameResolveMethod", NodeConfigFile.jsonString("none"))
                .with("RecoverMasterClusterFilters", NodeConfigFile.jsonArray(List.of("*")))
                .with("FailureAgreement", NodeConfigFile.jsonString("quorum"))
                .with("RaftElectionTimeoutMillis", count == 1 ? "1000" : "3000")
                .with("InstancePollSeconds", "1")
                .with(
                        "DiscoverySeeds",
                        NodeConfigFile.jsonArray(servers.stream()
                                .map(server -> server.key().toString())
                                .toList()));
        QuorateCluster raftCluster =
                QuorateCluster.of(new FakeClockNetwork(nodeHosts, loopback.httpPort(), loopback.raftPort()), options);
        try {
            raftCluster.start();
            raftCluster.nodes().forEach(node -> awaitReady(raftCluster, node));
            return raftCluster;
        } catch (RuntimeException | AssertionError e) {
            raftCluster.close();
            throw e;
        }
    }

    private void awaitReady(QuorateCluster raftCluster, ClusterNode node) {
        for (SandboxServer replica : servers.subList(1, servers.size())) {
            await(
                    raftCluster,
                    node + " reports that " + replica + " is replicating",
                    () -> get(node, "instances/" + replica.key())
                            .path("isReplicating")
                            .asBoolean());
        }
        await(
                raftCluster,
                "the leader reports that it could replace the primary",
                () -> recoveryExplanation(raftCluster.leader())
                        .at("/primary/isRepaired")
                        .asBoolean());
    }

    private void stepClock(QuorateCluster raftCluster, ClusterNode node, FakeClock clock, Duration offset) {
        clock.setOffset(offset);
        await(
                raftCluster,
                node + " shows the new time",
                () -> get(node, "instances/" + servers.get(1).key()).findValuesAsText("lastSeen").stream()
                        .filter(lastSeen -> !lastSeen.equals("null"))
                        .map(lastSeen -> Duration.between(
                                Instant.parse(lastSeen), Instant.now().plus(offset)))
                        .anyMatch(age -> age.abs().toMinutes() < 10));
    }

    private static boolean reportsClockSkew(ClusterNode observer, ClusterNode observedNode, Duration expectedSkew) {
        String id = get(observedNode, "nodes").path("self").asText();
        return get(observer, "nodes").findParents("clockSkewMillis").stream()
                .filter(entry -> entry.path("id").asText().equals(id))
                .map(entry -> entry.path("clockSkewMillis"))
                .anyMatch(skew -> skew.isNumber() && Math.abs(skew.asLong() - expectedSkew.toMillis()) < 2000);
    }

    private static Instant beginDowntime(QuorateCluster raftCluster, ClusterNode node, SandboxServer server) {
        Instant downtimeEnd = Instant.now().plus(Duration.ofHours(1));
        sendChange(
                raftCluster,
                node,
                "PUT",
                "instances/" + server.key() + "/downtime",
                "{\"reason\":\"test\",\"until\":\"" + downtimeEnd + "\"}");
        return downtimeEnd;
    }

    private static Instant downtimeEnd(ClusterNode node, SandboxServer server) {
        JsonNode downtime = get(node, "instances/" + server.key() + "/downtime");
        assertThat(downtime.has("until"))
                .as("the downtime is active: %s", downtime)
                .isTrue();
        return Instant.parse(downtime.path("until").asText());
    }

    private JsonNode awaitFailover(QuorateCluster raftCluster, ClusterNode node) {
        List<JsonNode> endedRecoveries = new ArrayList<>();
        await(raftCluster, "a recovery has ended", () -> {
            JsonNode lastRecovery = recoveryExplanation(node).path("lastRecovery");
            return lastRecovery.at("/result/isSuccessful").isBoolean() && endedRecoveries.add(lastRecovery);
        });
        JsonNode recovery = endedRecoveries.get(0);
        assertThat(recovery.at("/result/isSuccessful").asBoolean())
                .as("%s", recovery)
                .isTrue();
        assertThat(servers.subList(1, servers.size()))
                .filteredOn(server -> !server.reportsReadOnly())
                .hasSize(1);
        return recovery;
    }

    private JsonNode recoveryExplanation(ClusterNode node) {
        return get(node, "clusters/" + servers.get(1).key() + "/why");
    }

    private static void sendChange(
            QuorateCluster raftCluster, ClusterNode node, String method, String path, String body) {
        await(
                raftCluster,
                method + " " + path,
                () -> node.request(method, "/api/v2/" + path, "Content-Type: application/json\r\n", body)
                        .filter(response -> response.status() < 300)
                        .isPresent());
    }

    private static JsonNode get(ClusterNode node, String path) {
        try {
            return JSON.readTree(
                    node.get("/api/v2/" + path).map(PlainHttp.Response::body).orElse("{}"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(QuorateCluster raftCluster, String description, BooleanSupplier condition) {
        raftCluster.await(description, () -> {
            LockSupport.parkNanos(Duration.ofMillis(150).toNanos());
            return condition.getAsBoolean();
        });
    }
}
