package io.quorate.control.act.jobs.rolling;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.control.act.jobs.StepContext;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.rolling.RestartCatchUp;
import io.quorate.control.act.jobs.plan.rolling.RollingOptions;
import io.quorate.control.act.jobs.plan.rolling.RollingSteps;
import io.quorate.control.act.operations.executor.StepOutcome;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Gets a restarted replica and its own replicas replicating, waits until they have caught up, and ends their downtime. */
final class ReturnStep {

    /** Readiness distrusts an acknowledging replica that started up to six seconds before the primary's last probe. */
    private static final Duration UPTIME_OF_ACKNOWLEDGER = Duration.ofSeconds(7);

    private static final Duration ACKNOWLEDGER_TIMEOUT = Duration.ofMinutes(2);

    private final StepContext context;
    private final Servers servers;
    private final RollingOptions options;
    private final OutOfService outOfService;
    private final InstanceKey key;
    private final RestartProgress restart;

    ReturnStep(StepContext context, Servers servers, RollingOptions options) {
        this.context = context;
        this.servers = servers;
        this.options = options;
        this.outOfService = new OutOfService(context);
        this.key = context.step().server();
        this.restart = context.work().steps().stream()
                .filter(step -> step.type().equals(RollingSteps.RESTART)
                        && step.server().equals(key))
                .findFirst()
                .map(RestartProgress::of)
                .orElseThrow();
    }

    String run() throws StepFailed {
        List<Member> affected =
                new ArrayList<>(RollingSteps.withReplicas(servers.cluster().topology(), servers.member(key)));
        Collections.reverse(affected);
        // A replica below the server that an operator has put in downtime or maintenance is left as it is.
        Instant now = context.services().tasks().instant();
        affected.removeIf(server -> !server.key().equals(key)
                && (outOfService.hasOtherDowntime(server.key())
                        || Claims.isInMaintenance(context.services().log().state(), server.key(), now)));
        for (Member server : affected) {
            outOfService.beginDowntime(server.key(), RollingRestart.downtime(options));
        }
        for (Member server : affected) {
            new Replica(server.key()).catchUp();
        }
        // The primary's last probe must be well after the restart before the server acknowledges commits again.
        servers.probe(servers.cluster().primary().key());
        outOfService.downtimedServers().forEach(outOfService::endDowntime);
        outOfService.removeTags();
        awaitAcknowledgers();
        return key + " has caught up, and is in service"
                + (restart.hasStartedWritable() ? ". It had started writable; set read_only in its option file" : "");
    }

    /** The next replica can go down, and the job can end, only when this one acknowledges again. */
    private void awaitAcknowledgers() throws StepFailed {
        servers.await(ACKNOWLEDGER_TIMEOUT, "see the finding durability_degraded", () -> {
            servers.requireHealthyPrimary();
            ClusterSnapshot cluster = servers.cluster();
            if (!cluster.policy().recovery().durability().isLossless()) {
                return new Wait.Over();
            }
            servers.probe(key);
            servers.probe(cluster.primary().key());
            boolean isRestored = !servers.member(key).record().has(PendingRestart.class)
                    && SemiSyncCluster.of(
                                    cluster.topology(),
                                    cluster.policy().recovery().durability())
                            .filter(semiSync -> isRestored(semiSync, cluster.primary()))
                            .isPresent();
            return Wait.overIf(isRestored, "the cluster lacks an acknowledging replica");
        });
    }

    private static boolean isRestored(SemiSyncCluster cluster, Member primary) {
        List<Member> connected = cluster.directReplicas().stream()
                .filter(SemiSyncCluster::isConnected)
                .toList();
        int chosen = cluster.choice().choose(connected).size();
        return cluster.directReplicas().stream()
                        .noneMatch(member -> member.record().has(PendingRestart.class))
                && cluster.readyCount() >= chosen
                && Acknowledgers.of(primary).orElse(Acknowledgers.NONE).count()
                        >= Math.min(chosen, cluster.policy().countFor(cluster.primary()));
    }

    /** One replica's way back. Each attempt starts its threads once, so that an error stops the job. */
    private final class Replica {

        private final InstanceKey replica;
        private final Instant since = context.services().tasks().instant();
        private boolean isStarted;
        private Optional<Instance> source = Optional.empty();

        Replica(InstanceKey replica) {
            this.replica = replica;
        }

        void catchUp() throws StepFailed {
            servers.await(options.timeout(), "check its replication, and resume the job", this::poll);
        }

        private Wait poll() throws StepFailed {
            Optional<Instance> probed = servers.probeKeepingReadOnly(replica);
            servers.requireHealthyPrimary();
            if (probed.isEmpty()) {
                return new Wait.Pending(replica + " is unreachable, or cannot be set read-only");
            }
            Instance server = probed.get();
            ReplicationChannel channel = server.channel()
                    .orElseThrow(() -> new StepFailed(replica + " has no source; attach it, and resume the job"));
            requireNoNewErrantTransactions();
            if (!isStarted) {
                Step[] steps = stepsToStart(server, channel).toArray(Step[]::new);
                StepOutcome outcome = steps.length == 0 ? StepOutcome.succeeded() : servers.change(steps);
                isStarted = outcome.isSuccessful();
                return isStarted
                        ? new Wait.Pending(replica + " is starting to replicate")
                        : Wait.afterError(outcome.reason());
            }
            requireNoError(channel);
            if (source.isEmpty()) {
                source = servers.probe(channel.source());
            }
            Duration reasonableLag = OperationPolicy.thresholds(
                            servers.cluster().policy().values())
                    .reasonableLag();
            if (source.filter(earlier -> RestartCatchUp.isComplete(server, earlier, reasonableLag))
                    .isEmpty()) {
                return new Wait.Pending(replica + " has not caught up (I/O thread " + channel.ioThread() + ", lag "
                        + server.lag() + ")");
            }
            boolean isTooYoung =
                    servers.cluster().policy().recovery().durability().isLossless()
                            && server.uptime().compareTo(UPTIME_OF_ACKNOWLEDGER) < 0;
            return Wait.overIf(!isTooYoung && isPublished(), replica + " has caught up");
        }

        /** The findings and the next step's checks read the published topology. */
        private boolean isPublished() throws StepFailed {
            Member member = servers.member(replica);
            return member.isLastCheckValid()
                    && member.isReplicating()
                    && member.observation().lastSeen().filter(since::isBefore).isPresent();
        }

        private List<Step> stepsToStart(Instance server, ReplicationChannel channel) throws StepFailed {
            // Without a declared durability, nothing else restores a setting that was made with SET GLOBAL.
            boolean restoresSemiSync = replica.equals(key)
                    && !servers.cluster().policy().recovery().durability().isManaged()
                    && restart.wasSemiSyncReplica()
                    && !server.semiSync().replicaActive();
            if (restoresSemiSync && !server.semiSync().isAvailable()) {
                throw new StepFailed(key + " has lost its semi-sync plugin; install it, and resume the job");
            }
            List<Step> steps = new ArrayList<>();
            if (restoresSemiSync) {
                steps.add(new Step.SetSemiSync(replica, Step.SetSemiSync.Side.REPLICA, /* enabled= */ true));
            }
            // An I/O thread that has lost its source would try again only after a minute.
            boolean reconnects = channel.ioThread() != ThreadState.STOPPED
                    && (restoresSemiSync
                            || (!replica.equals(key) && !channel.ioThread().isRunning()));
            if (reconnects) {
                // A running SQL thread makes MariaDB keep its relay logs.
                steps.add(new Step.StopReplication(replica, channel.name(), Step.Threads.IO));
            }
            if (reconnects || channel.ioThread() == ThreadState.STOPPED || channel.sqlThread() == ThreadState.STOPPED) {
                steps.add(new Step.StartReplication(replica, channel.name(), Step.Threads.BOTH));
            }
            return steps;
        }

        private void requireNoError(ReplicationChannel channel) throws StepFailed {
            String error = channel.sqlThread() == ThreadState.STOPPED
                    ? channel.sqlError().message()
                    : channel.ioThread() == ThreadState.STOPPED
                            ? channel.ioError().message()
                            : "";
            if (!error.isEmpty()) {
                throw new StepFailed(
                        "replication has failed on " + replica + ": " + error + "; repair it, and resume the job");
            }
        }

        private void requireNoNewErrantTransactions() throws StepFailed {
            if (replica.equals(key) && restart.hadNoErrantTransactions() && servers.hasErrantTransactions(key)) {
                throw new StepFailed(key + " has errant transactions since its restart, perhaps because it started"
                        + " writable; resolve them, and resume the job");
            }
        }
    }
}
