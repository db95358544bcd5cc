package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.DetectionRecord;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.RequiredGtids;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Changes to the {@link RecoveryHistory}. */
public sealed interface RecoveryChange extends Change {

    /**
     * Registers a detected failure. Refused while the server has an active detection with the same
     * {@code isActionable}, so that hooks run only once. {@link Outcome.Done} carries the detection ID.
     *
     * @param blockPeriod the minimum time before the same failure can be registered again
     */
    record RegisterDetection(
            FailureSummary failure, boolean isActionable, String node, Instant at, Duration blockPeriod)
            implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryHistory history = state.recoveries();
            Optional<DetectionRecord> active = history.activeDetection(failure.key(), isActionable, at);
            if (active.isPresent()) {
                return Transition.refused(
                        state,
                        "the failure of " + failure.key() + " is already registered as detection "
                                + active.get().id());
            }
            long id = history.nextId();
            DetectionRecord detection =
                    new DetectionRecord(id, failure, isActionable, node, at, at.plus(blockPeriod), Optional.empty());
            return Transition.done(state.with(history.withDetection(detection)), id);
        }
    }

    /**
     * Starts a recovery. It is refused while another recovery runs on the cluster. Unless forced, it is also refused
     * during the block period of an unacknowledged recovery that conflicts with it ({@link RecoveryRecord#blocks}). The
     * refusal names the blocking recovery. A forced recovery also acknowledges the server's finished recoveries.
     * {@link Outcome.Done} carries the recovery ID.
     *
     * @param blockPeriod how long automatic recoveries of the cluster are blocked afterwards
     */
    record RegisterRecovery(
            String uid,
            RecoveryKind kind,
            FailureSummary failure,
            String node,
            long epoch,
            long detectionId,
            boolean isForced,
            Instant at,
            Duration blockPeriod)
            implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryHistory history = state.recoveries();
            Optional<RecoveryRecord> blocker = isForced
                    ? history.recoveries().stream()
                            .filter(r ->
                                    r.isRunning() && r.failure().clusterName().equals(failure.clusterName()))
                            .findFirst()
                    : history.blockerOf(kind, failure.key(), failure.clusterName(), at);
            if (blocker.isPresent()) {
                return Transition.refused(state, describeBlocker(blocker.get()));
            }
            long id = history.nextRecoveryId();
            RecoveryRecord recovery = new RecoveryRecord(
                    id,
                    uid,
                    kind,
                    failure,
                    node,
                    epoch,
                    detectionId,
                    at,
                    at.plus(blockPeriod),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    false);
            RecoveryHistory acknowledgedHistory = isForced ? acknowledgeEnded(history) : history;
            return Transition.done(
                    state.with(acknowledgedHistory
                            .withDetections(d -> d.id() == detectionId, d -> d.withRecoveryUid(uid))
                            .withRecovery(recovery)),
                    id);
        }

        private RecoveryHistory acknowledgeEnded(RecoveryHistory history) {
            RecoveryRecord.Acknowledgement acknowledgement =
                    new RecoveryRecord.Acknowledgement("quorate", "implied by a forced recovery", at);
            return history.withRecoveries(
                    r -> !r.isRunning()
                            && r.acknowledgement().isEmpty()
                            && r.failure().key().equals(failure.key()),
                    r -> r.acknowledged(acknowledgement));
        }

        private String describeBlocker(RecoveryRecord blocker) {
            return "recovery " + blocker.id() + " of " + blocker.failure().key() + " ("
                    + blocker.failure().analysis() + ") "
                    + (blocker.isRunning()
                            ? "is running"
                            : "ended and blocks further recoveries until " + blocker.activeUntil()
                                    + "; acknowledge it to allow a new one");
        }
    }

    /**
     * Records what a recovery is about to change, so that the next leader can resume it. Refused unless the recovery is
     * running in this epoch, so a deposed leader finds out before it changes any server.
     *
     * @param cluster what the recovery adds to its cluster's intent; empty before log format 7
     */
    record RecordIntent(
            String uid,
            long epoch,
            @JsonProperty("undertaking") RecoveryRecord.RecoveryIntent intent,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ClusterIntent> cluster)
            implements RecoveryChange {

        public RecordIntent(String uid, long epoch, RecoveryRecord.RecoveryIntent intent) {
            this(uid, epoch, intent, Optional.empty());
        }

        @Override
        public int format() {
            return cluster.isEmpty() ? Formats.V1 : Formats.V7;
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryHistory history = state.recoveries();
            Predicate<RecoveryRecord> isRunningInEpoch =
                    r -> r.uid().equals(uid) && r.isRunning() && r.epoch() == epoch;
            if (history.recoveries().stream().noneMatch(isRunningInEpoch)) {
                return Transition.refused(state, "recovery " + uid + " is not running in epoch " + epoch);
            }
            RecoveryRecord recovery = history.recovery(uid).orElseThrow();
            return Transition.done(state.with(
                            cluster.map(state.clusterIntents()::with).orElseGet(state::clusterIntents))
                    .with(history.withRecoveries(isRunningInEpoch, r -> r.withIntent(intent))
                            .withStatuses(statuses -> intent.successor()
                                    .filter(candidate -> !isAddition(recovery))
                                    .map(candidate -> statuses.withPromotionStarted(recovery, candidate))
                                    .orElse(statuses))));
        }

        /** An addition to the cluster's intent begins no promotion, and must not end the fence of a candidate that was given up. */
        private boolean isAddition(RecoveryRecord recovery) {
            return cluster.isPresent()
                    && recovery.intent()
                            .flatMap(RecoveryRecord.RecoveryIntent::successor)
                            .equals(intent.successor());
        }
    }

    /**
     * Atomically publishes the successor in the key-value store. Refused once the recovery has ended, because a later
     * recovery may have published another server. {@link Outcome.Done} carries the store's revision.
     *
     * @param deletes the old primary's keys for which the successor has no value
     * @param required what the successor holds; empty to keep the required GTIDs, and before log format 7
     */
    record PublishSuccessor(
            String uid,
            SortedMap<String, String> puts,
            SortedSet<String> deletes,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RequiredGtids> required)
            implements RecoveryChange {

        public PublishSuccessor(String uid, SortedMap<String, String> puts, SortedSet<String> deletes) {
            this(uid, puts, deletes, Optional.empty());
        }

        @Override
        public int format() {
            return required.isEmpty() ? Formats.V1 : Formats.V7;
        }

        private ClusterIntents intentsAfter(RecoveryRecord recovery, ReplicatedState state) {
            ClusterIntents intents = state.clusterIntents();
            return recovery.intent()
                    .flatMap(RecoveryRecord.RecoveryIntent::successor)
                    .map(successor -> intents.changed(
                            intents.of(recovery, state.recoveries()),
                            intent -> intent.withPrimary(successor, uid).withRequired(required.or(intent::required))))
                    .orElse(intents);
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryHistory history = state.recoveries();
            return history.recoveries().stream()
                    .filter(r -> r.uid().equals(uid) && r.isRunning())
                    .findFirst()
                    .map(running -> state.with(intentsAfter(running, state))
                            .with(history.withStatuses(statuses -> statuses.withSuccessorPublished(running))))
                    .map(new KeyValueChange.WriteKeyValues(List.of(), puts, deletes)::applyTo)
                    .orElseGet(() -> Transition.refused(
                            state, "recovery " + uid + " is not running, so its successor was not published"));
        }
    }

    /** Appends steps to a recovery's timeline, in order, and assigns their IDs. */
    record RecordSteps(String recoveryUid, List<Step> steps) implements RecoveryChange {

        /** A step that has no ID yet. */
        public record Step(Instant at, String message) {}

        public RecordSteps {
            steps = List.copyOf(steps);
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryHistory history = state.recoveries();
            for (Step step : steps) {
                history = history.withStep(recoveryUid, step.at(), step.message());
            }
            return Transition.done(state.with(history));
        }
    }

    /**
     * Ends a recovery. Its block period continues, but is shortened if the recovery changed no server. A successful
     * recovery also ends the detections of the failed server.
     *
     * @param settled the servers that leave the cluster's intent; empty before log format 7
     */
    record ResolveRecovery(
            String uid,
            RecoveryRecord.Result result,
            Instant at,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<InstanceKey> settled)
            implements RecoveryChange {

        public ResolveRecovery {
            settled = settled == null ? List.of() : List.copyOf(settled);
        }

        public ResolveRecovery(String uid, RecoveryRecord.Result result, Instant at) {
            this(uid, result, at, List.of());
        }

        @Override
        public int format() {
            return Math.max(Formats.neededBy(result), settled.isEmpty() ? Formats.V1 : Formats.V7);
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryHistory history = state.recoveries();
            Optional<RecoveryRecord> recovery = history.recovery(uid);
            if (recovery.isEmpty() || !recovery.get().isRunning()) {
                return Transition.refused(state, "recovery " + uid + " is not running");
            }
            InstanceKey failedServer = recovery.get().failure().key();
            RecoveryHistory costed = result.cost()
                    .map(cost -> history.withCost(recovery.get(), cost))
                    .orElse(history);
            return Transition.done(
                    state.with(state.clusterIntents()
                                    .withRecoveryEnded(recovery.get().withResult(result, at), settled, history))
                            .with(costed.withRecoveries(r -> r.uid().equals(uid), r -> r.withResult(result, at))
                                    .withStatuses(statuses -> statuses.withRecoveryEnded(
                                            recovery.get().withResult(result, at)))
                                    .withDetections(
                                            d -> result.isSuccessful()
                                                    && d.failure().key().equals(failedServer),
                                            d -> d.withActivePeriodEndedAt(at))),
                    recovery.get().id());
        }
    }

    /**
     * Replaces the cost of an ended recovery after new evidence, and adds that to its timeline. Any leader may do so.
     * Refused unless the cost is the expected one, and if it would deny a stated loss. A worse verdict needs a new
     * acknowledgement.
     */
    record CorrectCost(String uid, RecoveryCost expected, RecoveryCost cost, Instant at) implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryRecord recovery = state.recoveries().recovery(uid).orElse(null);
            if (recovery == null || !recovery.cost().equals(Optional.of(expected))) {
                return Transition.refused(state, "the cost of recovery " + uid + " has changed");
            }
            boolean wasLost = expected.verdict() == RecoveryCost.Verdict.LOST;
            boolean isLost = cost.verdict() == RecoveryCost.Verdict.LOST;
            if (wasLost && !isLost) {
                return Transition.refused(state, "recovery " + uid + " has lost commits, which is final");
            }
            boolean isWorse = (isLost && !wasLost) || (cost.isAlarming() && !expected.isAlarming());
            ReplicatedState corrected = state.with(state.recoveries()
                    .withCost(recovery, cost)
                    .withRecoveries(r -> isWorse && r.uid().equals(uid), RecoveryRecord::unacknowledged)
                    .withStep(uid, at, "the cost is corrected. " + cost.describe()));
            return recovery.successor()
                    .filter(successor -> cost.verdict() == RecoveryCost.Verdict.NOTHING_LOST
                            && state.recordOf(successor)
                                    .get(LostCommits.class)
                                    .filter(loss -> loss.recoveryUid().equals(uid))
                                    .isPresent())
                    .map(successor -> new MetadataChange.DeleteTag(successor, LostCommits.TAG).applyTo(corrected))
                    .orElseGet(() -> Transition.done(corrected));
        }

        @Override
        public int format() {
            return Formats.V8;
        }
    }

    /** Makes a failover successful that has been waiting for evidence that its successor can commit. Refused otherwise. */
    record ConfirmCommits(String uid, Instant at) implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryRecord recovery = state.recoveries().recovery(uid).orElse(null);
            if (recovery == null
                    || recovery.result()
                            .flatMap(RecoveryRecord.Result::awaitedEvidence)
                            .isEmpty()) {
                return Transition.refused(state, "recovery " + uid + " awaits no evidence");
            }
            return Transition.done(state.with(state.recoveries()
                    .withRecoveries(
                            r -> r.uid().equals(uid),
                            r -> r.withCorrectedResult(RecoveryRecord.Result::withCommitsConfirmed))
                    .withDetections(
                            d -> d.failure().key().equals(recovery.failure().key()), d -> d.withActivePeriodEndedAt(at))
                    .withStep(uid, at, "the new primary can commit, so the recovery has succeeded")));
        }

        @Override
        public int format() {
            return Formats.V8;
        }
    }

    /**
     * Ends a recovery whose node died or lost leadership. The recovery is marked as failed and acknowledged, so that it
     * does not block other recoveries. Its steps show how far it got.
     */
    record AbandonRecovery(String uid, String reason, Instant at) implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryHistory history = state.recoveries();
            Predicate<RecoveryRecord> running = r -> r.uid().equals(uid) && r.isRunning();
            if (history.recoveries().stream().noneMatch(running)) {
                return Transition.refused(state, "recovery " + uid + " is not running");
            }
            RecoveryRecord.Acknowledgement acknowledgement = new RecoveryRecord.Acknowledgement("quorate", reason, at);
            return Transition.done(state.with(history.withRecoveries(
                    running,
                    r -> r.withResult(RecoveryRecord.Result.failed(List.of(reason)), at)
                            .acknowledged(acknowledgement)
                            .withPendingHooks(false))));
        }
    }

    /**
     * Marks a recovery's hooks as pending, so that the next leader runs them if this node dies first. Proposed before
     * the recovery's result is recorded. Refused unless the recovery is running.
     */
    record MarkHooksPending(String uid) implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return updateRecovery(state, uid, r -> r.uid().equals(uid) && r.isRunning(), r -> r.withPendingHooks(true));
        }
    }

    /**
     * Records that a recovery's hooks have run, or will never run. Refused unless the hooks are pending.
     *
     * @param failures the hook failures that make the recovery count as failed. By default this list is empty, because
     *     a failed hook does not fail the recovery
     */
    record CompleteHooks(String uid, List<String> failures) implements RecoveryChange {

        public CompleteHooks {
            // Older nodes do not send this field.
            failures = failures == null ? List.of() : List.copyOf(failures);
        }

        /** Completes the hooks without failing the recovery. */
        public CompleteHooks(String uid) {
            this(uid, List.of());
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            return updateRecovery(
                    state,
                    uid,
                    r -> r.uid().equals(uid) && r.hasPendingHooks(),
                    r -> r.withFailure(failures).withPendingHooks(false));
        }
    }

    private static Transition updateRecovery(
            ReplicatedState state, String uid, Predicate<RecoveryRecord> filter, UnaryOperator<RecoveryRecord> change) {
        RecoveryHistory history = state.recoveries();
        if (history.recoveries().stream().noneMatch(filter)) {
            return Transition.refused(
                    state, "recovery " + uid + " does not exist, or its state does not allow this update");
        }
        return Transition.done(state.with(history.withRecoveries(filter, change)));
    }

    /**
     * Atomically abandons another node's interrupted recovery and registers its replacement, so that half-changed
     * servers are never left without a running recovery. Refused if either part is refused.
     */
    record ReplaceRecovery(
            @JsonProperty("broken") AbandonRecovery abandonment,
            @JsonProperty("next") RegisterRecovery replacement) implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            Transition abandoned = abandonment.applyTo(state);
            if (!abandoned.outcome().isDone()) {
                return abandoned;
            }
            Transition registered = replacement.applyTo(abandoned.state());
            return registered.outcome().isDone() ? registered : new Transition(state, registered.outcome());
        }
    }

    /**
     * Acknowledges finished recoveries, so that they no longer block new ones. Acknowledging a server or cluster also
     * ends its detections, so that a persisting failure is detected again. {@link Outcome.Done} carries the number of
     * acknowledged recoveries.
     */
    record Acknowledge(Scope scope, String owner, String comment, Instant at) implements RecoveryChange {

        /**
         * Selects the recoveries to acknowledge.
         *
         * @param text depending on the kind, a recovery ID, a UID, {@code host:port}, or a cluster name or alias; empty
         *     for {@code ALL}
         */
        public record Scope(Kind kind, String text) {

            public enum Kind {
                ID,
                UID,
                INSTANCE,
                CLUSTER,
                ALL
            }

            boolean covers(long id, String uid, FailureSummary failure) {
                return switch (kind) {
                    case ID -> Long.toString(id).equals(text);
                    case UID -> uid.equals(text);
                    case INSTANCE -> failure.key().toString().equals(text);
                    case CLUSTER ->
                        failure.clusterName().equals(text)
                                || (!text.isEmpty() && failure.clusterAlias().equals(text));
                    case ALL -> true;
                };
            }

            boolean endsDetections() {
                return kind == Kind.INSTANCE || kind == Kind.CLUSTER;
            }
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryHistory history = state.recoveries();
            Predicate<RecoveryRecord> needsAcknowledgement =
                    r -> r.acknowledgement().isEmpty() && !r.isRunning() && scope.covers(r.id(), r.uid(), r.failure());
            long count =
                    history.recoveries().stream().filter(needsAcknowledgement).count();
            RecoveryHistory updatedHistory = history.withRecoveries(
                    needsAcknowledgement, r -> r.acknowledged(new RecoveryRecord.Acknowledgement(owner, comment, at)));
            if (scope.endsDetections()) {
                updatedHistory = updatedHistory.withDetections(
                        d -> scope.covers(d.id(), "", d.failure()), d -> d.withActivePeriodEndedAt(at));
            }
            return Transition.done(state.with(updatedHistory), count);
        }
    }

    /**
     * Changes the status of a server on behalf of the recovery {@code uid}. Any leader may do so, during or after that
     * recovery. Refused if a later recovery has set the status, or if the status is {@code REJOINED} or
     * {@code RELEASED}.
     *
     * @param message the text to add to the recovery's timeline; empty to add nothing
     */
    record SetServerStatus(String uid, InstanceKey key, ServerStatus.Event event, Instant at, String message)
            implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            RecoveryHistory history = state.recoveries();
            return history.serverStatuses()
                    .withEvent(uid, history.recovery(uid), key, event, at)
                    .map(history::with)
                    .map(updatedHistory -> Transition.done(
                            state.with(message.isEmpty() ? updatedHistory : updatedHistory.withStep(uid, at, message))))
                    .orElseGet(() -> Transition.refused(
                            state, "the status of " + key + " has changed since recovery " + uid + " set it"));
        }

        @Override
        public int format() {
            return Formats.V2;
        }
    }

    /**
     * Stores the server statuses that {@link StatusMigration} derives from the recovery timelines. From then on,
     * timeline messages no longer affect any status.
     */
    record MigrateServerStatuses(Instant at) implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(
                    state.with(state.recoveries().with(state.recoveries().serverStatuses())));
        }

        @Override
        public int format() {
            return Formats.V2;
        }
    }

    /** The global switch for automatic recoveries. */
    record SetRecoveriesDisabled(boolean areDisabled) implements RecoveryChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(state.with(state.recoveries().withDisabled(areDisabled)));
        }
    }
}
