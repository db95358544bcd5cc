package io.quorate.app.cluster;

import io.quorate.demo.sandbox.HeldRequest;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Changes the roles in a {@link RelayedCluster} again and again, each time with a fault at one changing statement. A round
 * fails if it finds two writers or a lost row, or if the cluster does not become whole by itself.
 */
public final class StatementRounds implements AutoCloseable {

    public enum Fault {
        /** The statement does not arrive before the clients commit again. */
        LOST,
        /** The statement arrives a second late. */
        LATE,
        /** The leader's process is killed, and the statement then arrives. */
        LEADER_DEATH
    }

    private final RelayedCluster cluster;

    public StatementRounds(ServerDistribution version, NodeOptions options) throws IOException {
        cluster = new RelayedCluster(version, options);
    }

    public void start() {
        cluster.nodes.start();
        cluster.awaitWhole(cluster.awaitWrites());
    }

    /**
     * Runs one failover or takeover.
     *
     * @param statement the number of the statement, from 1
     * @return the time from the fault until the recovery has ended and the clients commit; empty if there are fewer statements
     */
    public Optional<Duration> run(boolean isFailover, Fault fault, int statement) {
        SandboxServer primary = cluster.writableServer().orElseThrow();
        ClusterNode leader = cluster.nodes.leader();
        long earlierRecovery = cluster.lastRecovery();
        HeldRequest held = HeldRequest.ofChange(statement, () -> true);
        CompletableFuture<Long> heldAt = held.text().thenApply(text -> System.nanoTime());
        cluster.hold(held);

        CompletableFuture<Void> request = CompletableFuture.completedFuture(null);
        if (isFailover) {
            cluster.killPrimary(primary);
        } else {
            request = cluster.request("graceful-master-takeover-auto", primary);
        }
        cluster.await(
                "the statement or the end of the recovery",
                () -> heldAt.isDone() || cluster.lastRecovery() > earlierRecovery);
        boolean isHit = heldAt.isDone();
        boolean killsLeader = isHit && fault == Fault.LEADER_DEATH;
        if (killsLeader) {
            leader.kill();
        }
        if (!isHit || killsLeader) {
            held.deliver();
        } else if (fault == Fault.LATE) {
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(held::deliver);
        }

        if (!killsLeader) {
            // The old primary stays writable while the takeover's first statements wait.
            cluster.await("the answer to the request", request::isDone);
        }
        SandboxServer successor = cluster.awaitWrites();
        long resumedAt = System.nanoTime();
        held.deliver();
        if (killsLeader) {
            leader.start();
        }
        if (isFailover) {
            primary.start();
        }
        cluster.awaitWhole(successor);
        return isHit ? Optional.of(Duration.ofNanos(resumedAt - heldAt.join())) : Optional.empty();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
