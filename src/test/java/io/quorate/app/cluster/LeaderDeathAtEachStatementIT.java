package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.HeldRequest;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The leader's process is killed as each changing statement of a failover or takeover reaches its server. */
@Tag("long")
class LeaderDeathAtEachStatementIT {

    /** The statements are shared among this many invocations, so that each stays short. */
    private static final int PARTS = Integer.getInteger("quorate.statementParts", 5);

    static Stream<Arguments> parts() {
        return Stream.of(ServerDistribution.MARIADB_11_4, ServerDistribution.MYSQL_8_4)
                .flatMap(version -> Stream.of(true, false)
                        .flatMap(isFailover -> IntStream.rangeClosed(1, PARTS)
                                .mapToObj(first -> Arguments.of(version, isFailover, first))));
    }

    @ParameterizedTest
    @MethodSource("parts")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theNextLeaderMakesTheClusterWhole(ServerDistribution version, boolean isFailover, int firstStatement)
            throws IOException {
        try (RelayedCluster cluster = new RelayedCluster(version, NodeOptions.fromClasspath())) {
            cluster.nodes.start();
            cluster.awaitWhole(cluster.awaitWrites());
            int statement = firstStatement;
            while (killLeaderAt(statement, cluster, isFailover)) {
                statement += PARTS;
            }
            assertThat(statement).isGreaterThan(8);
        }
    }

    /** Returns false if the change of roles has fewer statements. */
    private static boolean killLeaderAt(int statement, RelayedCluster cluster, boolean isFailover) {
        SandboxServer primary = cluster.writableServer().orElseThrow();
        ClusterNode leader = cluster.nodes.leader();
        long earlierRecovery = cluster.lastRecovery();
        HeldRequest held = HeldRequest.ofChange(statement, () -> true);
        cluster.hold(held);
        if (isFailover) {
            cluster.killPrimary(primary);
        } else {
            cluster.request("graceful-master-takeover-auto", primary);
        }
        cluster.await(
                "the statement or the end of the recovery",
                () -> held.text().isDone() || cluster.lastRecovery() > earlierRecovery);
        boolean isInterrupted = held.text().isDone();
        if (isInterrupted) {
            leader.kill();
        }
        held.deliver();
        long killedAt = System.nanoTime();
        SandboxServer successor = cluster.awaitWrites();
        System.out.println("Statement " + statement + ": commits after "
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedAt) + " ms");

        if (isInterrupted) {
            leader.start();
        }
        if (isFailover) {
            primary.start();
        }
        cluster.awaitWhole(successor);
        return isInterrupted;
    }
}
