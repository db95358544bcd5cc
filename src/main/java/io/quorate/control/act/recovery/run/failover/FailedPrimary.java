package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.hooks.HookContext;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.FailedServerPing;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.ReplicaMoves;
import io.quorate.control.diagnose.analysis.StallPolicy;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.ServerIdentity;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checks and waits that a {@link PrimaryFailover} performs on the failed primary before another server accepts
 * writes: whether the primary is back, whether it is only stalled, and whether it is fenced.
 *
 * <p>Any thread may check for the primary's return. Only the failover's thread may call the other methods.
 */
final class FailedPrimary {

    private static final Logger LOG = LoggerFactory.getLogger(FailedPrimary.class);

    private static final Duration IDENTITY_PROBE_LIMIT = Duration.ofSeconds(2);
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);

    /**
     * The time between checks for the primary's return, and before the first check. An ordinary failover is over before
     * the first check.
     */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The wait for a ping to a primary that cannot acknowledge commits once its replicas are stopped. */
    private static final Duration LOSSLESS_PING_WAIT = Duration.ofMillis(60);

    private final RecoveryContext context;
    private final RecoveryRequest request;
    private final Tasks tasks;
    private final InstanceKey key;
    private final Topology topology;
    private final boolean waitsBrieflyForPing;
    private final long startedNanos;
    private final AtomicBoolean isMissingDataReported = new AtomicBoolean();
    private boolean haveHooksRun;

    /** @param failure as diagnosed, with the primary's committed record of acknowledging replicas */
    FailedPrimary(RecoveryContext context, PrimaryFailure failure) {
        this.topology = failure.topology();
        this.waitsBrieflyForPing = isUnresponsiveLosslessPrimary(context, failure);
        this.context = context;
        this.request = context.request();
        this.tasks = context.tasks();
        this.key = request.failure().key();
        this.startedNanos = tasks.nanoTime();
    }

    /**
     * Whether no commit is lost if the failover notices the primary's return late. A forced or resumed failover is
     * excluded, because its evidence of the failure may be old.
     */
    private static boolean isUnresponsiveLosslessPrimary(RecoveryContext context, PrimaryFailure failure) {
        Topology topology = failure.topology();
        return AcknowledgerQuorum.of(failure, context.policy()).isPresent()
                && !context.request().isForced()
                && context.request().predecessor().isEmpty()
                && topology.member(failure.failed())
                        .filter(ReplicaMoves::isHung)
                        .isPresent()
                && StallPolicy.needsAcknowledgementFrom(
                        context.policy().durability(), topology, failure.failed(), Member::isLastCheckValid);
    }

    // Checks whether the primary is back

    /**
     * Whether any server answers at the primary's address. Always false if the primary is deliberately replaced while
     * it may be running, as in a forced failover.
     */
    boolean isReachable() {
        FailedServerPing ping = context.failedServerPing();
        return !request.primaryMayBeRunning()
                && (waitsBrieflyForPing ? ping.answersWithin(LOSSLESS_PING_WAIT) : ping.isReachable());
    }

    /** False if the server does not answer promptly, because the caller is about to stop its writes. */
    boolean isWritable() {
        try (ServerGateway server = context.gateways().withTimeout(key, STATUS_TIMEOUT)) {
            return !server.readStatus().isReadOnly();
        } catch (ServerException unreachable) {
            return false;
        }
    }

    private boolean ignoresVotes() {
        return request.isForced() || request.primaryMayBeRunning();
    }

    /**
     * Refuses if the primary is back with its data: either the other nodes voted that it is reachable, or it
     * replied to this node's ping. A wiped or restored server at the same address does not count.
     */
    Verdict checkStillDown() {
        // The vote that has admitted this failover stands until another one refutes it, so one that has lapsed is no
        // objection.
        if (!ignoresVotes() && context.services().votes().apply(request.failure()) instanceof Verdict.Refused votes) {
            return refuseIfSameServer(votes.reason());
        }
        return isReachable() ? refuseIfSameServer(key + " is reachable again") : Verdict.allowed();
    }

    /**
     * Like {@code checkStillDown()}, but also accepts a replica's new connection to the primary as evidence.
     *
     * @param reconnectedReplica a replica that has connected to the primary's address since the diagnosis
     */
    Verdict checkStillDown(Optional<InstanceKey> reconnectedReplica) {
        return reconnectedReplica.isPresent() && !request.primaryMayBeRunning()
                ? refuseIfSameServer(reconnectedReplica.get() + " is connected to " + key + " again")
                : checkStillDown();
    }

    /** Forces a reconnect if the replicas' connection errors may be older than the failure. Refuses if the primary is up. */
    Verdict recheckReplicas(Measurement measurement, IntentWriter intent) throws FailoverAborted {
        Optional<InstanceKey> reconnectedReplica = new ConnectionRecheck(context).run(measurement, intent);
        return reconnectedReplica.isPresent() ? checkStillDown(reconnectedReplica) : Verdict.allowed();
    }

    /**
     * Refuses unless the server at the primary's address was wiped, restored or replaced. A server that
     * cannot be probed is assumed to be the same primary.
     */
    private Verdict refuseIfSameServer(String evidence) {
        Optional<ServerIdentity> previousIdentity =
                request.topology().instance(key).map(ServerIdentity::of);
        Optional<Instance> currentInstance = context.probes().probe(key, IDENTITY_PROBE_LIMIT);
        boolean hasSameIdentity = previousIdentity
                .flatMap(identity -> currentInstance.map(identity::matches))
                .orElse(true);
        if (hasSameIdentity && currentInstance.filter(this::hasLostTransactions).isEmpty()) {
            return Verdict.refused(evidence);
        }
        if (!isMissingDataReported.getAndSet(true)) {
            context.record("the server at " + key + " lacks the failed primary's data; the failover continues");
        }
        return Verdict.allowed();
    }

    /**
     * Whether the primary restarted without transactions that a replica had received, so that the failover should
     * continue. False once the primary has assigned all those GTIDs to new transactions: the replicas may then have
     * resumed replicating from it, so the failover must stop, and the analysis reports the divergence.
     */
    private boolean hasLostTransactions(Instance primary) {
        Instant now = tasks.instant();
        return request.topology().replicasOf(key).stream()
                .flatMap(replica -> LostTransactions.ReceivedTransactions.of(replica.observation()).stream())
                .flatMap(received -> received.lostBy(primary, now).stream())
                .anyMatch(lostGtids -> primary.executedGtids()
                        .filter(executedGtids -> executedGtids.contains(lostGtids))
                        .isEmpty());
    }

    /** Checks for the primary's return in the background, during a wait that can take minutes. The caller closes it. */
    ReturnPoll pollForReturn() {
        ReturnPoll poll = new ReturnPoll();
        tasks.schedule(POLL_INTERVAL, poll::pollOnce);
        return poll;
    }

    /**
     * Polls for the primary's return while a failover waits. The replicas' I/O threads are stopped during that time, so
     * a primary that has returned commits without replicas or, with semi-sync, cannot commit at all. The failover must
     * notice that soon.
     *
     * <p>As a {@code StepGuard}, the poll ends waiting steps early but never blocks a step that changes a server, so
     * that no replica is left half repointed.
     */
    final class ReturnPoll implements StepGuard, AutoCloseable {

        private volatile Verdict isStillDown = Verdict.allowed();
        private volatile boolean isClosed;

        private void pollOnce() {
            if (isClosed) {
                return;
            }
            try {
                isStillDown = checkStillDown();
            } catch (RuntimeException e) {
                LOG.warn("Failed to check whether {} is back; retrying", key, e);
            }
            if (isStillDown.isAllowed()) {
                tasks.schedule(POLL_INTERVAL, this::pollOnce);
            }
        }

        @Override
        public Verdict check() {
            return Verdict.allowed();
        }

        /** Refuses for good once the primary is back. */
        @Override
        public Verdict mayWait() {
            return isStillDown;
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    // Waits until the primary can no longer commit

    /**
     * Waits for the rest of {@code PrimaryStallSeconds} if the primary is unresponsive and could still acknowledge
     * commits. The diagnosis may have skipped that wait on the assumption that all semi-sync replicas would be stopped,
     * but stopping some of them may have failed.
     *
     * @return whether this method waited; the replicas' positions must then be read again
     */
    boolean waitIfOnlyStalled(Measurement positionsAfterIoStop) {
        if (request.isForced() || request.primaryMayBeRunning()) {
            return false;
        }
        Set<InstanceKey> stoppedReplicas =
                new HashSet<>(positionsAfterIoStop.positions().keySet());
        stoppedReplicas.removeAll(positionsAfterIoStop.connectingReplicas());
        if (remainingStallWait(stoppedReplicas).isPositive()) {
            // A successor may need its own replicas to acknowledge its commits.
            List<InstanceKey> indirect = stoppedReplicas.stream()
                    .sorted()
                    .flatMap(replica -> topology.replicasOf(replica).stream())
                    .filter(replica ->
                            replica.isLastCheckValid() && !replica.key().equals(key))
                    .map(Member::key)
                    .toList();
            stoppedReplicas.addAll(
                    context.probes().probeAll(indirect, STATUS_TIMEOUT).keySet());
        }
        Duration remaining = remainingStallWait(stoppedReplicas);
        if (!remaining.isPositive()) {
            return false;
        }
        long millis = remaining.toMillis();
        context.record(key + " may only be stalled and could still acknowledge commits; waiting " + millis
                + " ms (PrimaryStallSeconds)");
        tasks.sleep(Duration.ofMillis(millis + 1));
        return true;
    }

    private Duration remainingStallWait(Set<InstanceKey> reached) {
        return StallPolicy.earliestPromotionTime(
                        topology, key, reached, currentPolicy().analysis())
                .map(earliest -> Duration.between(tasks.instant(), earliest))
                .orElse(Duration.ZERO);
    }

    /** Waits until a node in the primary's data center, which may be isolated, has had time to fence the primary. */
    void waitForIsolatedPrimaryToBeFenced(Measurement positionsAfterIoStop) {
        long millis = IsolationWait.of(
                        currentPolicy().values(),
                        request.topology(),
                        key,
                        positionsAfterIoStop.positions().keySet())
                .minusNanos(tasks.nanoTime() - startedNanos)
                .toMillis();
        if (millis > 0) {
            context.record("the data center of " + key + " may be isolated; waiting " + millis
                    + " ms for a node there to set it read-only (FenceIsolatedPrimary)");
            tasks.sleep(Duration.ofMillis(millis));
        }
    }

    /**
     * Runs the fencing hooks, which may refuse. The hooks run only once per failover, even if further
     * candidates are tried.
     */
    Verdict runFencingHooks(InstanceKey successor) {
        if (request.skipsHooks() || haveHooksRun) {
            return Verdict.allowed();
        }
        haveHooksRun = true;
        HookContext values = HookContexts.beforeRecovery(
                        request, context.policy(), context.services().node(), context.startedAt())
                .withSuccessor(new HookContext.Successor(
                        successor, HookContexts.aliasOf(request.topology().member(successor)), Optional.empty()));
        return context.hooks()
                .run(HookPoint.FENCING, values, event -> event.timelineStep().ifPresent(context::record))
                .vetoReason()
                .map(Verdict::refused)
                .orElseGet(Verdict::allowed);
    }

    private ClusterPolicy currentPolicy() {
        return context.services().policies().of(request.failure().clusterName());
    }
}
