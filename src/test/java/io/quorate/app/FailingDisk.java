package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.cluster.SmallDisk;
import io.quorate.app.process.Folders;
import io.quorate.cli.InProcessClient;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerPool;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.RecommendedConfiguration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** A cluster with the recommended configuration and four writers, in which one server has a volume that can fail. */
public final class FailingDisk implements AutoCloseable {

    public enum Fault {
        /** The volume with all of the server's files is full. */
        FULL,
        /** A separate volume for the binary logs and relay logs is full. */
        FULL_LOGS,
        /** The volume with the tables is full, and the binary logs are elsewhere. Inserts fail instead of waiting. */
        FULL_DATA,
        /** A small volume for the temporary tables, which a query can fill. */
        FULL_TEMPORARY,
        FROZEN,
        /** The volume with the tables is frozen, and the binary logs and relay logs are elsewhere. */
        FROZEN_DATA,
        READ_ONLY
    }

    /** Both times start when the volume has failed. */
    public record Outage(Duration untilCritical, Duration untilWritesResume) {}

    final DurabilityFixture fixture;
    final SandboxServer primary;
    final List<SandboxServer> replicas;
    final SmallDisk disk;
    private final Fault fault;

    private FailingDisk(SmallDisk disk, Fault fault, DurabilityFixture fixture) {
        this.disk = disk;
        this.fault = fault;
        this.fixture = fixture;
        this.primary = fixture.cluster.primary();
        this.replicas = fixture.cluster.servers().replicas();
    }

    /** Returns once the cluster is ready for a failover. Aborts the test if this machine cannot mount a volume. */
    public static FailingDisk start(
            ServerDistribution distribution, String serverOnDisk, Fault fault, Map<String, ?> extraSettings) {
        Optional<String> obstacle = SmallDisk.freezingUnavailabilityReason();
        assumeTrue(obstacle.isEmpty(), () -> obstacle.orElse(""));
        Map<String, Object> settings = RecommendedConfiguration.values();
        settings.put("InstancePollSeconds", 5);
        settings.put("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");
        settings.putAll(extraSettings);
        SmallDisk disk = SmallDisk.mountFreezable(fault == Fault.FULL_LOGS || fault == Fault.FULL_TEMPORARY ? 8 : 300);
        DurabilityFixture fixture;
        try {
            ServerPool.Lease lease = startServers(distribution, serverOnDisk, fault, disk);
            fixture = new DurabilityFixture(FailoverFixture.startNode(lease, servers -> settings));
        } catch (RuntimeException | AssertionError e) {
            disk.close();
            throw e;
        }
        FailingDisk cluster = new FailingDisk(disk, fault, fixture);
        try {
            fixture.allowLoadingPlugins();
            fixture.awaitGuarantee(cluster.primary, cluster.replicas, 1);
            fixture.awaitReadyForFailover();
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static ServerPool.Lease startServers(
            ServerDistribution distribution, String serverOnDisk, Fault fault, SmallDisk disk) {
        String[] optionsOnDisk = switch (fault) {
            // The stock size, because the size of the redo log can decide whether the server waits or exits.
            case FULL ->
                new String[] {distribution.isMariaDb() ? "innodb-log-file-size=96M" : "innodb-redo-log-capacity=100M"};
            case FULL_LOGS ->
                new String[] {
                    "log-bin=" + disk.folder().resolve("binlog"),
                    "relay-log=" + disk.folder().resolve("relay")
                };
            case FULL_DATA ->
                new String[] {"log-bin=" + createFolderBeside(disk).resolve("binlog")};
            case FROZEN_DATA ->
                new String[] {
                    "log-bin=" + createFolderBeside(disk).resolve("binlog"),
                    "relay-log=" + folderBeside(disk).resolve("relay")
                };
            case FULL_TEMPORARY ->
                new String[] {(distribution.isMariaDb() ? "tmpdir=" : "innodb-temp-tablespaces-dir=") + disk.folder()};
            case FROZEN, READ_ONLY -> new String[0];
        };
        Function<String, String[]> options = server -> server.equals(serverOnDisk) ? optionsOnDisk : new String[0];
        ServerPool.Lease lease = ServerPool.Lease.exclusive(TestServers.topology(distribution)
                .with(DurabilityFixture.OPTIONS)
                // As at stock settings, because the threads that write decide how a disk fault shows.
                .with("sync-binlog=1", "loose-innodb-log-writer-threads=ON")
                .primary(spec -> spec.with(options.apply("primary")))
                .replica(ReplicaSpec.named("replica1").with(options.apply("replica1")))
                .replicas(1)
                .start());
        if (fault != Fault.FULL_LOGS && fault != Fault.FULL_TEMPORARY) {
            disk.moveDataOf(lease.servers().server(serverOnDisk));
            lease.servers().primary().execute("SET GLOBAL read_only = 0");
            for (SandboxServer replica : lease.servers().replicas()) {
                replica.replication().stop();
                replica.replication().start();
            }
        }
        return lease;
    }

    private static Path folderBeside(SmallDisk disk) {
        return Path.of(disk.folder() + "-logs");
    }

    private static Path createFolderBeside(SmallDisk disk) {
        try {
            return Files.createDirectory(folderBeside(disk));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets the primary's volume fail, and asserts that a failover replaces the primary and keeps every acknowledged row. */
    public Outage failAndAwaitFailover() {
        fail();
        long failedAt = System.nanoTime();
        fixture.awaitAsserted(
                "the outage is critical or over",
                () -> assertThat(!criticalCodes().isEmpty()
                                || !fixture.cluster.recoveries().isEmpty())
                        .isTrue());
        Duration untilCritical = Duration.ofNanos(System.nanoTime() - failedAt);
        SandboxServer successor = awaitSuccessor();
        Duration untilWritesResume = Duration.ofNanos(System.nanoTime() - failedAt);

        repair();
        assertOldPrimaryAcknowledgesNothingMore(successor);
        return new Outage(untilCritical, untilWritesResume);
    }

    void fail() {
        switch (fault) {
            case FULL, FULL_LOGS, FULL_TEMPORARY -> disk.fill();
            case FULL_DATA -> {
                fixture.writers.insertLargeRows(primary);
                disk.fill();
                fixture.awaitAsserted(
                        "an insert fails",
                        () -> assertThat(fixture.writers.hasRetried()).isTrue());
            }
            case FROZEN, FROZEN_DATA -> disk.freeze();
            case READ_ONLY -> disk.failWrites();
        }
    }

    void repair() {
        disk.thaw();
        if (Files.isWritable(disk.folder())) {
            disk.deleteFillerFile();
        }
    }

    InProcessClient client() {
        return new InProcessClient(fixture.cluster.operator().uri());
    }

    SandboxServer awaitSuccessor() {
        RecoveryRecord failover = fixture.cluster.awaitRecovery();
        assertThat(failover.result().orElseThrow().isSuccessful())
                .as(fixture::describe)
                .isTrue();
        SandboxServer successor = fixture.cluster.server(failover.successor().orElseThrow());
        successor.execute("CREATE DATABASE resumed");
        return successor;
    }

    void assertOldPrimaryAcknowledgesNothingMore(SandboxServer successor) {
        fixture.awaitAsserted(
                "the old primary's clients are disconnected",
                () -> assertThat(fixture.writers.haveAllFailed()).isTrue());
        fixture.writers.assertAcknowledgedRowsAreOn(successor);
    }

    /** Repeats the work and its assertions for that long, during which no recovery may start. */
    void assertNoRecoveryDuring(Duration duration, Runnable work) {
        long end = System.nanoTime() + duration.toNanos();
        FailoverFixture.awaitThat("the time has passed")
                .atMost(duration.plusMinutes(1))
                .pollInterval(Duration.ofMillis(250))
                .until(() -> {
                    work.run();
                    assertThat(fixture.cluster.recoveries())
                            .as(fixture::describe)
                            .isEmpty();
                    return System.nanoTime() > end;
                });
    }

    /** Waits for a finding, and returns its message. */
    String awaitFinding(String code, String severity) {
        return FailoverFixture.awaitThat(code + " is " + severity)
                .pollInterval(Duration.ofMillis(250))
                .until(
                        () -> fixture.findings().findParents("code").stream()
                                .filter(finding -> finding.path("code").asText().equals(code)
                                        && finding.path("severity").asText().equals(severity))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .path("message")
                .asText();
    }

    List<String> criticalCodes() {
        return fixture.findings().findParents("code").stream()
                .filter(finding -> finding.path("severity").asText().equals("critical"))
                .map(finding -> finding.path("code"))
                .map(JsonNode::asText)
                .toList();
    }

    @Override
    public void close() {
        disk.thaw();
        fixture.cluster.servers().servers().forEach(SandboxServer::kill);
        fixture.close();
        disk.close();
        if (fault == Fault.FULL_DATA || fault == Fault.FROZEN_DATA) {
            try {
                Folders.delete(folderBeside(disk));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
