package io.quorate.control.act.jobs.rolling;

import io.quorate.control.act.jobs.StepContext;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.SpareServerCheck;
import io.quorate.control.act.jobs.plan.StepCheck;
import io.quorate.control.act.jobs.plan.rolling.RestartCheck;
import io.quorate.control.act.jobs.plan.rolling.RollingOptions;
import io.quorate.control.act.jobs.plan.rolling.RollingSteps;
import io.quorate.control.route.proxy.ClusterProxies;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Duration;
import java.util.Set;

/** Prepares a replica for its restart. Every part may be repeated. */
final class Drain {

    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration ACKNOWLEDGER_TIMEOUT = Duration.ofMinutes(2);

    private final StepContext context;
    private final Servers servers;
    private final RollingOptions options;
    private final ClusterProxies proxies;
    private final OutOfService outOfService;
    private final InstanceKey key;

    Drain(StepContext context, Servers servers, RollingOptions options, ClusterProxies proxies) {
        this.options = options;
        this.context = context;
        this.servers = servers;
        this.proxies = proxies;
        this.outOfService = new OutOfService(context);
        this.key = context.step().server();
    }

    /** Returns once the replica may go down. */
    void run() throws StepFailed {
        if (outOfService.hasOtherDowntime(key)) {
            throw new StepFailed(key + " is in a downtime that the job did not begin; end it, and resume the job");
        }
        requireSpare();
        outOfService.tag(key);
        leaveAcknowledgers();
        for (Member server : RollingSteps.withReplicas(servers.cluster().topology(), servers.member(key))) {
            outOfService.beginDowntime(server.key(), RollingRestart.downtime(options));
            ClusterProxies.DrainResult result = proxies.drain(server.key(), CONNECTION_TIMEOUT);
            context.checkNotInterrupted();
            if (!result.isDrained()) {
                throw new StepFailed(server.key() + " is not drained: " + String.join("; ", result.problems()));
            }
        }
        // Another replica can fail while connections end.
        servers.probe(servers.cluster().primary().key());
        requireSpare();
        // SpareServerCheck lets a server go that acknowledges no commits, but the reconciler may have recorded it
        // again.
        leaveAcknowledgers();
    }

    private void requireSpare() throws StepFailed {
        servers.requireHealthyPrimary();
        if (!servers.member(key).isReplica()) {
            throw new StepFailed(key + " is not a replica any more; cancel the job, and start a new one");
        }
        ClusterSnapshot cluster = servers.cluster();
        StepFailed.unless(
                StepCheck.refuseFirst(new RestartCheck(options, cluster).ofServer(servers.member(key)).stream()));
        StepFailed.unless(new SpareServerCheck(cluster, key, Set.of()).check(context.step()));
    }

    /**
     * The tag makes the reconciler replace the replica, and remove it from the record once the other replicas have all
     * commits. Where the policy allows that, the reconciler makes commits wait for fewer replicas instead.
     */
    private void leaveAcknowledgers() throws StepFailed {
        servers.await(ACKNOWLEDGER_TIMEOUT, "see the finding durability_degraded and the leader's log", () -> {
            servers.requireHealthyPrimary();
            if (!doCommitsDependOnServer()) {
                return new Wait.Over();
            }
            // The reconciler runs after each probe.
            servers.probe(key);
            return new Wait.Pending(key + " is still one of the acknowledging replicas");
        });
    }

    private boolean doCommitsDependOnServer() throws StepFailed {
        ClusterSnapshot cluster = servers.cluster();
        DurabilityPolicy policy = cluster.policy().recovery().durability();
        boolean mayDegrade = new SpareServerCheck(cluster, key, Set.of()).mayDegradeIn(context.step());
        boolean isRecorded = context.services()
                .log()
                .state()
                .recordOf(cluster.primary().key())
                .get(Acknowledgers.class)
                .filter(record -> record.servers().contains(key) && (record.isGuaranteed() || !mayDegrade))
                .isPresent();
        return isRecorded
                || (policy.isLossless()
                        && SemiSyncCluster.of(cluster.topology(), policy)
                                .map(semiSync -> mayDegrade
                                        ? SemiSyncVerdict.without(
                                                Set.of(key), cluster.primary(), semiSync.directReplicas(), false)
                                        : SemiSyncVerdict.forPlannedAbsence(Set.of(key), semiSync))
                                .filter(SemiSyncVerdict::canCommit)
                                .isEmpty());
    }
}
