package io.quorate.app.warmup;

import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Fails over simulated clusters on a {@link WarmUpNode}, so that classes are loaded, lambdas are linked and
 * serializers are built before the first real failover.
 */
public final class FailoverWarmUp {

    private static final int REPLICAS = 3;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);

    private final WarmUpNode node;
    private final BooleanSupplier isCancelled;

    private FailoverWarmUp(WarmUpNode node, BooleanSupplier isCancelled) {
        this.node = node;
        this.isCancelled = isCancelled;
    }

    /**
     * Blocks until the failovers have ended, and returns their records.
     *
     * @param timeBudget counted from the end of the first failover; after it, no further failover begins
     * @throws CancellationException as soon as {@code isCancelled} is true
     */
    public static List<RecoveryRecord> run(int failovers, Duration timeBudget, BooleanSupplier isCancelled)
            throws TimeoutException {
        try (WarmUpNode node = new WarmUpNode()) {
            FailoverWarmUp warmUp = new FailoverWarmUp(node, isCancelled);
            warmUp.await("start", () -> node.log().leadership().isLeader());
            warmUp.failOver();
            long startNanos = System.nanoTime();
            for (int i = 1; i < failovers && System.nanoTime() - startNanos < timeBudget.toNanos(); i++) {
                warmUp.failOver();
            }
            return node.log().state().recoveries().recoveries();
        }
    }

    private void failOver() throws TimeoutException {
        List<InstanceKey> servers = node.network().addCluster(node.domain(), REPLICAS);
        InstanceKey primary = servers.get(0);
        node.log().propose(new FleetChange.Discover(new TreeSet<>(servers)));
        await("discovery", () -> isPrimaryWithReplicas(primary, REPLICAS));
        node.network().kill(primary);
        await(
                "failover",
                () -> successorOf(primary)
                        .filter(successor -> isPrimaryWithReplicas(successor, REPLICAS - 1))
                        .isPresent());
    }

    private Optional<InstanceKey> successorOf(InstanceKey failed) {
        return node.log().state().recoveries().recoveries().stream()
                .filter(recovery -> recovery.failure().key().equals(failed))
                .flatMap(recovery -> recovery.result().flatMap(RecoveryRecord.Result::successor).stream())
                .findFirst();
    }

    private boolean isPrimaryWithReplicas(InstanceKey server, int replicaCount) {
        return node.readModel()
                .view()
                .cluster(server.toString())
                .map(cluster -> cluster.topology().members())
                .filter(members ->
                        members.stream().filter(Member::isLastCheckValid).count() == replicaCount + 1L)
                .isPresent();
    }

    private void await(String step, BooleanSupplier isDone) throws TimeoutException {
        long startNanos = System.nanoTime();
        while (!isCancelled.getAsBoolean()) {
            if (isDone.getAsBoolean()) {
                return;
            }
            if (System.nanoTime() - startNanos > STEP_TIMEOUT.toNanos()) {
                throw new TimeoutException(
                        "the simulated " + step + " did not finish in " + STEP_TIMEOUT.toSeconds() + " s");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        throw new CancellationException();
    }
}
