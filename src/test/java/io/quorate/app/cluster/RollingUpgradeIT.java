package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.LongTestSlices;
import io.quorate.app.upgrade.ReleasedClasses;
import io.quorate.app.warmup.WarmUpSchedule;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.demo.sandbox.HeldRequest;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.intent.WritesToRestore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests upgrades from an earlier release, whose build directory is in the system property {@code quorate.previous}. */
@Tag("long")
@Tag(LongTestSlices.NEEDS_SETUP)
@EnabledIfSystemProperty(named = "quorate.previous", matches = ".+", disabledReason = "run bin/test-upgrade")
class RollingUpgradeIT {

    /** A file in each node's working directory. The class path in this file selects the build that the node runs. */
    private static final String JVM_ARGUMENTS_FILE = "jvm.args";

    private static NodeOptions options() {
        return new NodeOptions(
                List.of(
                        NodeOptions.javaCommand().get(0),
                        "-XX:+UseSerialGC",
                        "-Xmn24m",
                        "-XX:TieredStopAtLevel=1",
                        "-D" + WarmUpSchedule.ENABLED_PROPERTY + "=false",
                        "-Dlogback.configurationFile=logback.xml",
                        "@" + JVM_ARGUMENTS_FILE,
                        "io.quorate.app.Main"),
                Map.of());
    }

    private static void startPreviousRelease(ClusterNode node) {
        Path target = Path.of(System.getProperty("quorate.previous"), "target");
        try (Stream<Path> libraries = Files.list(target.resolve("lib"))) {
            start(node, "-Xmx768m", Stream.concat(Stream.of(target.resolve("quorate.jar")), libraries));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The first release has no log formats, store quota or quorum detection. */
    private static boolean isUpgradeFromFirstRelease() {
        return logFormatOfPreviousRelease() == Formats.V1;
    }

    private static void assumeRollingUpgradeIsSupported() {
        assumeTrue(logFormatOfPreviousRelease() >= Formats.MINIMUM, "nodes of earlier releases are refused");
    }

    private static int logFormatOfPreviousRelease() {
        Path jar = Path.of(System.getProperty("quorate.previous"), "target", "quorate.jar");
        try (URLClassLoader release =
                new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
            return ReleasedClasses.load(release, Formats.class.getName())
                    .getField("CURRENT")
                    .getInt(null);
        } catch (ClassNotFoundException firstRelease) {
            return Formats.V1;
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read the log format of " + jar, e);
        }
    }

    private static void startCurrentBuild(ClusterNode node) {
        start(
                node,
                "-Xmx256m",
                Stream.of(System.getProperty("java.class.path").split(":")).map(Path::of));
    }

    private static void start(ClusterNode node, String heap, Stream<Path> classPath) {
        String joinedClassPath =
                classPath.map(path -> path.toAbsolutePath().toString()).collect(Collectors.joining(":"));
        try {
            Files.writeString(
                    node.dataFolder().resolveSibling(JVM_ARGUMENTS_FILE), heap + " -cp \"" + joinedClassPath + "\"");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        node.start();
    }

    @Test
    void threeNodesAreUpgradedOneByOneUnderWrites() {
        assumeRollingUpgradeIsSupported();
        try (Network network = new LoopbackNetwork(3);
                QuorateCluster cluster = QuorateCluster.of(
                        network, options().with("RaftSnapshotEntries", "100").with("RaftKeepEntries", "10"))) {
            LargeWrites writes = new LargeWrites(cluster);
            cluster.nodes().forEach(RollingUpgradeIT::startPreviousRelease);
            try (CheckedWorkload checkedWorkload = CheckedWorkload.begin(cluster, "rolling-upgrade")) {
                assertThat(writes.put(cluster.leader(), "before0", LargeWrites.VALUE)
                                .status())
                        .isEqualTo(200);
                restart(cluster, checkedWorkload, 0, RollingUpgradeIT::startCurrentBuild);
                // Until the last node is upgraded, the previous release reads what this build stores and sends.
                writes.takeSnapshot(cluster.node(0));
                restart(cluster, checkedWorkload, 0, RollingUpgradeIT::startPreviousRelease);
                restart(cluster, checkedWorkload, 0, RollingUpgradeIT::startCurrentBuild);
                restart(cluster, checkedWorkload, 1, RollingUpgradeIT::startCurrentBuild);
                restart(cluster, checkedWorkload, 2, RollingUpgradeIT::startPreviousRelease);
                // Each version leads once while nodes of the other version follow.
                transferLeadership(cluster, checkedWorkload, 2);
                transferLeadership(cluster, checkedWorkload, 0);
                assertThat(detectsReusedRequestIds(writes)).isTrue();

                restart(cluster, checkedWorkload, 2, RollingUpgradeIT::startCurrentBuild);
                assertThat(detectsReusedRequestIds(writes)).isTrue();
                checkedWorkload.awaitProgress();
                checkedWorkload.verify();
            }
            cluster.nodes().forEach(node -> writes.assertHasKeys(node, "before", 1));

            writes.takeSnapshot(cluster.node(2));
            cluster.node(2).terminate();
            startPreviousRelease(cluster.node(2));
            if (logFormatOfPreviousRelease() < Formats.CURRENT) {
                assertThat(cluster.node(2).awaitExit())
                        .as("the previous release refuses the newer log format")
                        .isEqualTo(1);
            } else {
                cluster.awaitHealthy();
                writes.assertHasKeys(cluster.node(2), "before", 1);
                cluster.node(2).terminate();
            }

            startCurrentBuild(cluster.node(2));
            cluster.awaitHealthy();
            writes.assertHasKeys(cluster.node(2), "before", 1);
        }
    }

    @Test
    void opensAStoreThatThePreviousReleaseFilledBeyondTheQuota() {
        assumeTrue(isUpgradeFromFirstRelease(), "later releases enforce the quota");
        try (Network network = new LoopbackNetwork(1);
                QuorateCluster cluster = QuorateCluster.of(network, options())) {
            LargeWrites writes = new LargeWrites(cluster);
            ClusterNode node = cluster.node(0);
            startPreviousRelease(node);
            for (int i = 0; i < 114; i++) {
                assertThat(writes.put(node, "large" + i, LargeWrites.VALUE).status())
                        .isEqualTo(200);
            }
            node.kill();

            startCurrentBuild(node);
            cluster.awaitHealthy();

            writes.assertHasKeys(node, "large", 114);
            assertThat(writes.put(node, "more", "").status()).isEqualTo(507);
            assertThat(writes.send(node, "DELETE", "/hraftd/key/large0", "", "").status())
                    .isEqualTo(200);
            writes.takeSnapshot(node);
        }
    }

    @Test
    void anUpgradedLeaderPerformsAFailoverWhileItsFollowersRunThePreviousRelease() throws IOException {
        assumeRollingUpgradeIsSupported();
        try (MonitoredCluster cluster = new MonitoredCluster(
                TestServers.topology(ServerDistribution.MYSQL_8_0), "quorate-multi-dc.conf.json", options())) {
            cluster.start(node -> {
                if (node.number() == 0) {
                    startCurrentBuild(node);
                } else {
                    startPreviousRelease(node);
                }
            });

            cluster.servers().primary().kill();

            assertThat(cluster.awaitRecovery(
                            cluster.servers().primary(),
                            cluster.servers().replicas().get(0)))
                    .anyMatch(step ->
                            Pattern.compile("[23] of 3 nodes").matcher(step).find());
        }
    }

    @Test
    void finishesAFailoverThatThePreviousReleaseBegan() throws IOException {
        assumeTrue(logFormatOfPreviousRelease() >= Formats.V6, "earlier releases lack the recommended settings");
        try (RelayedCluster cluster = new RelayedCluster(ServerDistribution.MYSQL_8_4, options())) {
            cluster.nodes.nodes().forEach(RollingUpgradeIT::startPreviousRelease);
            SandboxServer primary = cluster.awaitWrites();
            cluster.awaitWhole(primary);
            HeldRequest opening = new HeldRequest(request -> request.contains("SET GLOBAL read_only = 0"));
            cluster.hold(opening);
            cluster.killPrimary(primary);
            cluster.await("the candidate is reset", opening.text()::isDone);

            cluster.nodes.nodes().forEach(ClusterNode::kill);
            upgrade(cluster, cluster.nodes.nodes());

            SandboxServer successor = cluster.awaitWrites();
            opening.deliver();
            primary.start();
            cluster.awaitWhole(successor);
        }
    }

    /** While one node is stopped, the others work in the format of the previous release. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void rollsBackATakeoverThatThePreviousReleaseBegan(int upgradedNodes) throws IOException {
        assumeRollingUpgradeIsSupported();
        try (RelayedCluster cluster = new RelayedCluster(ServerDistribution.MYSQL_8_4, options())) {
            cluster.nodes.nodes().forEach(RollingUpgradeIT::startPreviousRelease);
            SandboxServer primary = cluster.awaitWrites();
            cluster.awaitWhole(primary);
            HeldRequest opening = new HeldRequest(request -> request.contains("SET GLOBAL read_only = 0"));
            cluster.hold(opening);
            var _ = cluster.request("graceful-master-takeover-auto", primary, cluster.servers.get(1));
            cluster.await("no server is writable", opening.text()::isDone);

            cluster.nodes.nodes().forEach(ClusterNode::kill);
            upgrade(cluster, cluster.nodes.nodes().subList(0, upgradedNodes));

            assertThat(cluster.awaitWrites()).isEqualTo(primary);
            opening.deliver();
            cluster.nodes.nodes().subList(upgradedNodes, 3).forEach(RollingUpgradeIT::startCurrentBuild);
            cluster.awaitWhole(primary);
        }
    }

    @Test
    void finishesARewindThatThePreviousReleaseBegan(@TempDir Path exports) throws IOException {
        assumeRollingUpgradeIsSupported();
        try (RelayedCluster cluster = new RelayedCluster(
                ServerDistribution.MYSQL_8_4,
                options()
                        .with("AutomaticRejoin", "\"rewind\"")
                        .with("ErrantTransactionsDirectory", "\"" + exports + "\""))) {
            cluster.nodes.nodes().forEach(RollingUpgradeIT::startPreviousRelease);
            SandboxServer primary = cluster.awaitWrites();
            primary.execute("GRANT SELECT, REFERENCES ON *.* TO quorate@'%'", "SET PERSIST_ONLY read_only = ON");
            cluster.awaitWhole(primary);
            HeldRequest reset = new HeldRequest(request -> request.contains("RESET BINARY LOGS"));
            cluster.hold(reset);
            cluster.killPrimaryInCommit(primary);
            SandboxServer successor = cluster.awaitWrites();
            primary.start();
            cluster.await("the rows are undone", reset.text()::isDone);

            cluster.nodes.nodes().forEach(ClusterNode::kill);
            upgrade(cluster, cluster.nodes.nodes());

            cluster.await(
                    "the rewind has ended",
                    () -> cluster.nodes.currentLeader().isPresent()
                            && cluster.tag(primary, "last-copy").isPresent());
            reset.deliver();
            cluster.awaitWhole(successor);
            cluster.stopWriters();
            cluster.await(
                    "both servers have the same rows", () -> checksum(primary).equals(checksum(successor)));
        }
    }

    @Test
    void carriesOutAnUndoThatThePreviousReleaseLeftPending() throws IOException {
        assumeTrue(logFormatOfPreviousRelease() >= Formats.V6, "earlier releases have no pending undo");
        try (RelayedCluster cluster = new RelayedCluster(ServerDistribution.MYSQL_8_4, options())) {
            cluster.nodes.nodes().forEach(RollingUpgradeIT::startPreviousRelease);
            SandboxServer primary = cluster.awaitWrites();
            cluster.awaitWhole(primary);
            SandboxServer candidate = cluster.servers.get(1);
            candidate.link().orElseThrow().cutBefore("SET GLOBAL read_only = 0");
            var _ = cluster.request("force-master-takeover", primary, candidate);
            cluster.await("the failover has ended", () -> cluster.lastRecovery() > 0);
            cluster.await(
                    "both servers have a pending undo",
                    () -> Stream.of(primary, candidate)
                            .allMatch(server ->
                                    cluster.tag(server, WritesToRestore.TAG).isPresent()));

            cluster.nodes.nodes().forEach(ClusterNode::kill);
            candidate.link().orElseThrow().restore();
            upgrade(cluster, cluster.nodes.nodes());

            assertThat(cluster.awaitWrites()).isEqualTo(primary);
            cluster.awaitWhole(primary);
        }
    }

    /** Waits until one of the nodes answers as the leader, so that their start is no part of the time for the recovery. */
    private static void upgrade(RelayedCluster cluster, List<ClusterNode> nodes) {
        nodes.forEach(RollingUpgradeIT::startCurrentBuild);
        cluster.nodes.awaitLeaderAmong(nodes);
    }

    private static String checksum(SandboxServer server) {
        return server.queryColumn("CHECKSUM TABLE shop.orders", "Checksum").orElseThrow();
    }

    private static void restart(
            QuorateCluster cluster, CheckedWorkload checkedWorkload, int number, Consumer<ClusterNode> starter) {
        ClusterNode node = cluster.node(number);
        node.terminate();
        checkedWorkload.awaitProgress();
        starter.accept(node);
        cluster.awaitHealthy();
        new LargeWrites(cluster).assertHasKeys(node, "before", 1);
        checkedWorkload.awaitProgress();
    }

    private static void transferLeadership(QuorateCluster cluster, CheckedWorkload checkedWorkload, int number) {
        ClusterNode newLeader = cluster.node(number);
        cluster.await(newLeader + " leads", () -> {
            var _ = newLeader.request("POST", "/api/v2/raft/transfer/" + newLeader.raftAddress(), "", "");
            return newLeader.isLeader();
        });
        checkedWorkload.awaitProgress();
    }

    private static boolean detectsReusedRequestIds(LargeWrites writes) {
        String id = UUID.randomUUID().toString();
        ClusterNode node = writes.nodes().node(0);
        assertThat(writes.putWithRequestId(node, "first", id)).isEqualTo(200);
        return writes.putWithRequestId(node, "second", id) == 409;
    }
}
