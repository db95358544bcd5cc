package io.quorate.log.shared;

import static io.quorate.log.ReplicatedLogContract.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sandbox.ReplicationLink;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
import io.quorate.statemachine.KeyValues;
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

    private static SandboxTopology startReplicatedPair(String format) {
        return TestServers.topology(ServerDistribution.MYSQL_8_0)
                .with("binlog-format=" + format)
                .replicas(1)
                .start();
    }

    @Test
    void aPlannedSwitchoverLosesNothingAndALossyFailoverIsReported() throws IOException {
        try (SandboxTopology pair = startReplicatedPair("ROW");
                BackendProxy proxy = new BackendProxy(folder);
                SharedLogs logs = new SharedLogs(pair.primary()::execute)) {
            SandboxServer first = pair.primary();
            SandboxServer second = pair.replicas().get(0);
            proxy.routeTo(first.port());
            logs.startAll(List.of(proxy.port, proxy.port, proxy.port));
            try (Workload load = new Workload(logs)) {
                first.execute("SET GLOBAL read_only = ON");
                waitUntil(
                        () -> logs.nodes.stream().allMatch(log -> log.problem().isPresent()));
                pair.awaitCaughtUp(TIMEOUT);
                promote(second);
                first.replication().follow(second, ReplicationLink.standard());
                proxy.routeTo(second.port());
                load.assertNothingLost();
            }
            SandboxTopology.awaitCaughtUp(first, second, TIMEOUT);
            first.replication().stop();
            writeAndAwaitAllNodes(logs, "lost");
            long epoch = logs.nodes.get(0).leadership().epoch();
            second.kill();
            promote(first);
            proxy.routeTo(first.port());
            writeAndAwaitAllNodes(logs, "after");
            assertThat(logs.rewinds).hasSize(3);
            assertThat(logs.nodes.get(0).state().keyValues().get("lost")).isEmpty();
            assertThat(logs.nodes.get(0).leadership().epoch()).isGreaterThan(epoch);
        }
    }

    @Test
    void aStatementBasedPairConvergesAfterAFailoverWithLoss() throws IOException {
        try (SandboxTopology pair = startReplicatedPair("STATEMENT");
                BackendProxy proxy = new BackendProxy(folder);
                SharedLogs logs = new SharedLogs(pair.primary()::execute)) {
            SandboxServer first = pair.primary();
            SandboxServer second = makeCoPrimary(pair);
            first.execute(BackendProxy.CHECK_USER + " IDENTIFIED WITH mysql_native_password BY ''");
            pair.awaitCaughtUp(TIMEOUT);
            proxy.prefer(first.port(), second.port());
            logs.startAll(List.of(proxy.port, proxy.port, proxy.port));
            writeAndAwaitAllNodes(logs, "before");
            pair.awaitCaughtUp(TIMEOUT);
            second.replication().stop();
            writeAndAwaitAllNodes(logs, "lost");
            first.kill();
            writeAndAwaitAllNodes(logs, "after");
            assertThat(logs.rewinds).hasSize(3);
            long epoch = logs.nodes.get(0).leadership().epoch();
            first.start();
            first.execute("SET GLOBAL read_only = OFF");
            reconnect(first, second);
            waitUntil(() -> logs.nodes.get(0).leadership().epoch() > epoch);
            assertConverged(logs, first, second);
        }
    }

    @Test
    void theNewerEpochWinsOnBothServersAfterASplitBrain() {
        try (SandboxTopology pair = startReplicatedPair("STATEMENT");
                SharedLogs logs = new SharedLogs(pair.primary()::execute)) {
            SandboxServer first = pair.primary();
            SandboxServer second = makeCoPrimary(pair);
            SharedLog left = logs.start(first.port());
            pair.awaitCaughtUp(TIMEOUT);
            SharedLog right = logs.start(second.port());
            writeAndAwaitAllNodes(logs, "before");
            pair.servers().forEach(server -> server.replication().stop());
            waitUntil(() -> left.leadership().isLeader() && right.leadership().isLeader());
            SharedLogs.write(left, "lost");
            SharedLogs.write(right, "after");
            reconnect(first, second);
            assertConverged(logs, first, second);
            assertThat(logs.rewinds).isNotEmpty();
        }
    }

    private static void assertConverged(SharedLogs logs, SandboxServer first, SandboxServer second) {
        writeAndAwaitAllNodes(logs, "last");
        logs.startAll(List.of(first.port(), second.port()));
        logs.awaitEqualStates();
        KeyValues stored = logs.nodes.get(0).state().keyValues();
        assertThat(Stream.of("before", "lost", "after", "last")
                        .filter(key -> stored.get(key).isPresent()))
                .containsExactly("before", "after", "last");
        assertThat(List.of(first, second))
                .allMatch(server -> server.replication().isRunning());
        waitUntil(() ->
                logs.nodes.stream().filter(log -> log.leadership().isLeader()).count() == 1);
    }

    private static void reconnect(SandboxServer first, SandboxServer second) {
        first.replication().start();
        second.replication().start();
        SandboxTopology.awaitCaughtUp(first, second, TIMEOUT);
        SandboxTopology.awaitCaughtUp(second, first, TIMEOUT);
    }

    private static SandboxServer makeCoPrimary(SandboxTopology pair) {
        SandboxServer second = pair.replicas().get(0);
        second.execute("SET GLOBAL read_only = OFF");
        pair.primary().replication().follow(second, ReplicationLink.standard());
        return second;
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
