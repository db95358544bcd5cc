package io.quorate.control.act.recovery.run.control;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecordMigration;
import io.quorate.consensus.statemachine.RecoveryChange.AbandonRecovery;
import io.quorate.consensus.statemachine.RecoveryChange.CompleteHooks;
import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds interrupted recoveries on the leader: those that the Raft log shows as running, but that no task of this node
 * is working on. Each is resumed, and abandoned if that is not possible. Also runs the post-recovery hooks that
 * an earlier leader left pending. Not thread-safe.
 */
public final class InterruptedRecoveries {

    private static final Logger LOG = LoggerFactory.getLogger(InterruptedRecoveries.class);

    /**
     * How long to try to resume a recovery before abandoning it. A node that has just started needs time to probe the
     * servers.
     */
    private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(20);

    /**
     * When to abandon a running recovery that was imported from another failover system. Quorate cannot resume such a
     * recovery, but the other system may still be finishing it.
     */
    private static final Duration ABANDON_IMPORTED_AFTER = Duration.ofMinutes(1);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    /**
     * How long a new leader waits before it runs the pending hooks of another node's recovery. After this time the
     * leader knows whether that node is alive; a live node finishes its own hooks.
     */
    private static final Duration HOOK_DELAY_IF_NODE_DEAD = Duration.ofSeconds(1);

    /**
     * How long a new leader waits for a live node to finish its hooks. The limit is needed because a node that has
     * restarted is alive but never finishes them.
     */
    private static final Duration HOOK_DELAY_IF_NODE_ALIVE = Duration.ofSeconds(30);

    /**
     * Pending hooks are skipped if the recovery ended longer ago than this. Moving an IP address or updating a proxy
     * that late does more harm than good.
     */
    private static final Duration MAX_PENDING_HOOK_AGE = Duration.ofMinutes(10);

    private final ReplicatedLog log;
    private final Tasks tasks;
    private final RecoveryRunner runner;
    private final Consumer<RecoveryRecord> resume;
    private final Predicate<String> isNodeAlive;

    // These collections are keyed by recovery UID, and are cleared when this node becomes the leader again.
    private final Map<String, Instant> firstSeenAt = new HashMap<>();
    private final Map<String, Instant> endProposedAt = new HashMap<>();
    private final Set<String> uidsWithStartedHooks = ConcurrentHashMap.newKeySet();

    private long epoch = -1;
    private Instant leaderSince = Instant.MIN;

    /**
     * The last history that had no running recovery and no pending hooks. Kept so that an idle leader does not scan the
     * same history again.
     */
    private @Nullable RecoveryHistory lastIdleHistory;

    /**
     * @param resume starts a recovery that replaces the interrupted recovery, once the servers have been probed; called
     *     on each check until the replacement is registered
     */
    public InterruptedRecoveries(
            RecoveryServices services,
            RecoveryRunner runner,
            Consumer<RecoveryRecord> resume,
            Predicate<String> isNodeAlive) {
        this.log = services.log();
        this.tasks = services.tasks();
        this.runner = runner;
        this.resume = resume;
        this.isNodeAlive = isNodeAlive;
    }

    /**
     * Resumes or abandons interrupted recoveries, and starts pending hooks. Does not block. Call periodically, after a
     * leader change, and when a recovery has ended.
     */
    @SuppressWarnings("ReferenceEquality") // An unchanged history is the same object.
    public void check(Map<InstanceKey, Observation> observations) {
        Leadership leadership = log.leadership();
        if (!leadership.isLeader()) {
            return;
        }
        Instant now = tasks.instant();
        if (leadership.epoch() != epoch) {
            beginLeadership(leadership.epoch(), now);
        }
        RecoveryHistory history = log.state().recoveries();
        if (history == lastIdleHistory) {
            return;
        }
        List<RecoveryRecord> unfinishedRecoveries = history.recoveries().stream()
                .filter(recovery -> recovery.isRunning() || (recovery.hasPendingHooks() && recovery.epoch() != epoch))
                .toList();
        Set<String> uids =
                unfinishedRecoveries.stream().map(RecoveryRecord::uid).collect(Collectors.toSet());
        firstSeenAt.keySet().retainAll(uids);
        endProposedAt.keySet().retainAll(uids);
        lastIdleHistory = unfinishedRecoveries.isEmpty() ? history : null;
        for (RecoveryRecord unfinishedRecovery : unfinishedRecoveries) {
            if (runner.isRunning(unfinishedRecovery.uid()) || wasEndProposedRecently(unfinishedRecovery, now)) {
                continue;
            }
            // Read the record again, because the recovery may have ended since the history was read.
            RecoveryHistory latestHistory = log.state().recoveries();
            latestHistory.recovery(unfinishedRecovery.uid()).ifPresent(recovery -> {
                if (recovery.isRunning()) {
                    resumeOrAbandon(latestHistory.withInheritedIntent(recovery), observations, now);
                } else if (recovery.hasPendingHooks() && recovery.epoch() != epoch) {
                    runOrSkipHooks(recovery, now);
                }
            });
        }
    }

    private void beginLeadership(long newEpoch, Instant now) {
        epoch = newEpoch;
        leaderSince = now;
        lastIdleHistory = null;
        firstSeenAt.clear();
        endProposedAt.clear();
        uidsWithStartedHooks.clear();
    }

    private boolean wasEndProposedRecently(RecoveryRecord recovery, Instant now) {
        return now.isBefore(
                endProposedAt.getOrDefault(recovery.uid(), Instant.MIN).plus(RETRY_DELAY));
    }

    private void resumeOrAbandon(RecoveryRecord recovery, Map<InstanceKey, Observation> observations, Instant now) {
        if (firstSeenAt.putIfAbsent(recovery.uid(), now) == null && recovery.epoch() == epoch) {
            LOG.warn(
                    "Recovery {} of {} exited without recording a result",
                    recovery.id(),
                    recovery.failure().key());
        }
        RecordMigration.writesToRestore(log.state(), recovery).ifPresent(log::propose);
        Duration elapsed = Duration.between(firstSeenAt.getOrDefault(recovery.uid(), now), now);
        if (recovery.isImported()) {
            if (elapsed.compareTo(ABANDON_IMPORTED_AFTER) >= 0) {
                abandon(recovery, List.of(), now);
            }
        } else if (!runner.mayResume(recovery)) {
            abandon(recovery, List.of(), now);
        } else if (elapsed.compareTo(RESUME_TIMEOUT) < 0) {
            resume.accept(recovery);
        } else {
            List<String> steps = new ArrayList<>();
            steps.add("abandoned because no other node could resume it within " + RESUME_TIMEOUT.toSeconds() + " s: "
                    + Abandonment.of(recovery, now).reason());
            Abandonment.serverStates(recovery, observations).forEach(state -> steps.add("last known state: " + state));
            abandon(recovery, steps, now);
        }
    }

    /**
     * Marks the recovery as abandoned. The reconciler then restores its replicas, and the writes that a takeover has stopped.
     */
    private void abandon(RecoveryRecord recovery, List<String> steps, Instant now) {
        AbandonRecovery change = Abandonment.of(recovery, now);
        LOG.warn("Recovery {} was interrupted and will not be resumed: {}", recovery.id(), change.reason());
        proposeEnd(recovery, steps, change, now);
    }

    private void runOrSkipHooks(RecoveryRecord recovery, Instant now) {
        if (now.isAfter(recovery.ended().orElse(now).plus(MAX_PENDING_HOOK_AGE))) {
            String message = "the post-recovery hooks may not have run: node " + recovery.node()
                    + " stopped, and there was no other leader within " + MAX_PENDING_HOOK_AGE.toMinutes() + " minutes";
            LOG.warn("Recovery {}: {}", recovery.id(), message);
            proposeEnd(recovery, List.of(message), new CompleteHooks(recovery.uid()), now);
            return;
        }
        Duration delay = isNodeAlive.test(recovery.node()) ? HOOK_DELAY_IF_NODE_ALIVE : HOOK_DELAY_IF_NODE_DEAD;
        if (!now.isBefore(leaderSince.plus(delay)) && uidsWithStartedHooks.add(recovery.uid())) {
            runner.runPendingHooks(recovery, () -> uidsWithStartedHooks.remove(recovery.uid()));
        }
    }

    /** Proposes the change that ends the recovery or its hooks. If the proposal is lost, a later check repeats it. */
    private void proposeEnd(RecoveryRecord recovery, List<String> steps, Change change, Instant now) {
        if (endProposedAt.put(recovery.uid(), now) == null && !steps.isEmpty()) {
            var _ = log.propose(new RecordSteps(
                    recovery.uid(),
                    steps.stream().map(step -> new RecordSteps.Step(now, step)).toList()));
        }
        var _ = log.propose(change);
    }
}
