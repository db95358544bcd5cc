package io.quorate.consensus.log.shared;

import static io.quorate.consensus.log.ReplicatedLogContract.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class AsynchronousBackendIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private static SandboxTopology startReplicatedPair(String binlogFormat) {
        return TestServers.topology(ServerDistribution.MYSQL_8_0)
                .with("binlog-format=" + binlogFormat)
                .replicas(1)
                .start();
    }

    @Test
    void aPlannedSwitchoverLosesNothingAndALossyFailoverIsReported() throws IOException {
        try (SandboxTopology pair = startReplicatedPair("ROW");
                BackendProxy proxy = new BackendProxy(folder);
                SharedLogs logs = new SharedLogs(pair.primary()::execute)) {
            SandboxServer firstServer = pair.primary();
            SandboxServer secondServer = pair.replicas().get(0);
            proxy.routeTo(firstServer.port());
            logs.startAll(List.of(proxy.port, proxy.port, proxy.port));
            try (Workload workload = new Workload(logs)) {
                firstServer.execute("SET GLOBAL read_only = ON");
                waitUntil(
                        () -> logs.nodes.stream().allMatch(log -> log.problem().isPresent()));
                pair.awaitCaughtUp(TIMEOUT);
                promote(secondServer);
                firstServer.replication().replicateFrom(secondServer, ChannelSpec.standard());
                proxy.routeTo(secondServer.port());
                workload.assertNothingLost();
            }
            SandboxTopology.awaitCaughtUp(firstServer, secondServer, TIMEOUT);
            firstServer.replication().stop();
            writeAndAwaitAllNodes(logs, "lost");
            long epoch = logs.nodes.get(0).leadership().epoch();
            secondServer.kill();
            promote(firstServer);
            proxy.routeTo(firstServer.port());
            writeAndAwaitAllNodes(logs, "after");
            assertThat(logs.reloadsAfterDataLoss).hasSize(3);
            assertThat(logs.nodes.get(0).state().keyValues().get("lost")).isEmpty();
            assertThat(logs.nodes.get(0).leadership().epoch()).isGreaterThan(epoch);
        }
    }

    @Test
    void aStatementBasedPairConvergesAfterAFailoverWithLoss() throws IOException {
        try (SandboxTopology pair = startReplicatedPair("STATEMENT");
                BackendProxy proxy = new BackendProxy(folder);
                SharedLogs logs = new SharedLogs(pair.primary()::execute)) {
            SandboxServer firstServer = pair.primary();
            SandboxServer secondServer = makeCoPrimary(pair);
            firstServer.execute(BackendProxy.CREATE_HEALTH_CHECK_USER + " IDENTIFIED WITH mysql_native_password BY ''");
            pair.awaitCaughtUp(TIMEOUT);
            proxy.routeWithFallback(firstServer.port(), secondServer.port());
            logs.startAll(List.of(proxy.port, proxy.port, proxy.port));
            writeAndAwaitAllNodes(logs, "before");
            pair.awaitCaughtUp(TIMEOUT);
            secondServer.replication().stop();
            writeAndAwaitAllNodes(logs, "lost");
            firstServer.kill();
            writeAndAwaitAllNodes(logs, "after");
            assertThat(logs.reloadsAfterDataLoss).hasSize(3);
            long epoch = logs.nodes.get(0).leadership().epoch();
            firstServer.start();
            firstServer.execute("SET GLOBAL read_only = OFF");
            restartReplication(firstServer, secondServer);
            waitUntil(() -> logs.nodes.get(0).leadership().epoch() > epoch);
            assertConverged(logs, firstServer, secondServer);
        }
    }

    @Test
    void theNewerEpochWinsOnBothServersAfterASplitBrain() {
        try (SandboxTopology pair = startReplicatedPair("STATEMENT");
                SharedLogs logs = new SharedLogs(pair.primary()::execute)) {
            SandboxServer firstServer = pair.primary();
            SandboxServer secondServer = makeCoPrimary(pair);
            SharedLog firstNode = logs.start(firstServer.port());
            pair.awaitCaughtUp(TIMEOUT);
            SharedLog secondNode = logs.start(secondServer.port());
            writeAndAwaitAllNodes(logs, "before");
            pair.servers().forEach(server -> server.replication().stop());
            waitUntil(() ->
                    firstNode.leadership().isLeader() && secondNode.leadership().isLeader());
            SharedLogs.write(firstNode, "lost");
            SharedLogs.write(secondNode, "after");
            restartReplication(firstServer, secondServer);
            assertConverged(logs, firstServer, secondServer);
            assertThat(logs.reloadsAfterDataLoss).isNotEmpty();
        }
    }

    private static void assertConverged(SharedLogs logs, SandboxServer firstServer, SandboxServer secondServer) {
        writeAndAwaitAllNodes(logs, "last");
        logs.startAll(List.of(firstServer.port(), secondServer.port()));
        logs.awaitEqualStates();
        KeyValues storedKeyValues = logs.nodes.get(0).state().keyValues();
        assertThat(Stream.of("before", "lost", "after", "last")
                        .filter(key -> storedKeyValues.get(key).isPresent()))
                .containsExactly("before", "after", "last");
        assertThat(List.of(firstServer, secondServer))
                .allMatch(server -> server.replication().isRunning());
        waitUntil(() ->
                logs.nodes.stream().filter(log -> log.leadership().isLeader()).count() == 1);
    }

    private static void restartReplication(SandboxServer firstServer, SandboxServer secondServer) {
        firstServer.replication().start();
        secondServer.replication().start();
        SandboxTopology.awaitCaughtUp(firstServer, secondServer, TIMEOUT);
        SandboxTopology.awaitCaughtUp(secondServer, firstServer, TIMEOUT);
    }

    private static SandboxServer makeCoPrimary(SandboxTopology pair) {
        SandboxServer secondServer = pair.replicas().get(0);
        secondServer.execute("SET GLOBAL read_only = OFF");
        pair.primary().replication().replicateFrom(secondServer, ChannelSpec.standard());
        return secondServer;
    }

    private static void promote(SandboxServer server) {
        server.replication().reset();
        server.execute("SET GLOBAL read_only = OFF");
    }

    private static void writeAndAwaitAllNodes(SharedLogs logs, String key) {
        SharedLogs.write(logs.nodes.get(0), key);
        logs.awaitEqualStates();
    }
}
