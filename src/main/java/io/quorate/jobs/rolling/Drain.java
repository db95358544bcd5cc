package io.quorate.jobs.rolling;

import io.quorate.jobs.StepContext;
import io.quorate.jobs.plan.ClusterSnapshot;
import io.quorate.jobs.plan.SpareServerCheck;
import io.quorate.jobs.plan.rolling.RollingSteps;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.proxy.ClusterProxies;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Prepares a replica for its restart. Every part may be repeated. */
final class Drain {

    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration ACKNOWLEDGER_TIMEOUT = Duration.ofMinutes(2);

    private final StepContext context;
    private final Servers servers;
    private final ClusterProxies proxies;
    private final OutOfService outOfService;
    private final InstanceKey key;

    Drain(StepContext context, Servers servers, ClusterProxies proxies) {
        this.context = context;
        this.servers = servers;
        this.proxies = proxies;
        this.outOfService = new OutOfService(context);
        this.key = context.step().server();
    }

    /** Returns once the replica may go down. */
    void run(Duration downtime) throws StepFailed {
        if (outOfService.hasOtherDowntime(key)) {
            throw new StepFailed(key + " is in a downtime that the job did not begin; end it, and resume the job");
        }
        requireSpare();
        outOfService.tag(key);
        leaveAcknowledgers();
        for (Member server : RollingSteps.withReplicas(servers.cluster().topology(), servers.member(key))) {
            outOfService.beginDowntime(server.key(), downtime);
            ClusterProxies.DrainResult result = proxies.drain(server.key(), CONNECTION_TIMEOUT);
            context.checkNotInterrupted();
            if (!result.isDrained()) {
                throw new StepFailed(server.key() + " is not drained: " + String.join("; ", result.problems()));
            }
        }
        // Another replica can fail while connections end.
        servers.probe(servers.cluster().primary().key());
        requireSpare();
        requireLosslessWithoutServer();
    }

    /** The server acknowledges no commits any more, so {@link SpareServerCheck} would let it go in any case. */
    private void requireLosslessWithoutServer() throws StepFailed {
        ClusterSnapshot cluster = servers.cluster();
        DurabilityPolicy policy = cluster.policy().recovery().durability();
        boolean isDegraded = policy.isLossless()
                && SemiSyncCluster.of(cluster.topology(), policy)
                        .filter(semiSync -> semiSync.readyCount() >= policy.countFor(semiSync.primary()))
                        .isEmpty();
        if (isDegraded || isAcknowledger()) {
            throw new StepFailed("the commits of " + cluster.primary().key() + " depend on " + key
                    + " again; check the other replicas, and resume the job");
        }
    }

    private void requireSpare() throws StepFailed {
        servers.requireHealthyPrimary();
        if (!servers.member(key).isReplica()) {
            throw new StepFailed(key + " is not a replica any more; cancel the job, and start a new one");
        }
        Optional<String> objection = SpareServerCheck.obstacle(servers.cluster(), key, Set.of());
        if (objection.isPresent()) {
            throw new StepFailed(objection.get());
        }
    }

    /**
     * The tag makes the reconciler replace the replica. The reconciler removes it from the record once the other
     * replicas have all commits, but changes no server that is in downtime.
     */
    private void leaveAcknowledgers() throws StepFailed {
        if (isAcknowledger()) {
            outOfService.endDowntime(key);
        }
        servers.await(
                ACKNOWLEDGER_TIMEOUT,
                "check that recoveries are enabled, that the cluster is not in downtime, and the finding"
                        + " durability_degraded",
                () -> {
                    servers.requireHealthyPrimary();
                    if (!isAcknowledger()) {
                        return Optional.empty();
                    }
                    // The reconciler runs after each probe.
                    servers.probe(key);
                    return Optional.of(key + " is still one of the acknowledging replicas");
                });
    }

    private boolean isAcknowledger() throws StepFailed {
        InstanceKey primary = servers.cluster().primary().key();
        return Optional.ofNullable(
                        context.services().log().state().metadata().tags().get(primary))
                .flatMap(Acknowledgers::inTags)
                .filter(record -> record.servers().contains(key))
                .isPresent();
    }
}
