package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.base.text.Plurals;
import io.quorate.model.RecoveryCost.Reason;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * One recovery, running or ended. The component names are part of the stored format.
 *
 * @param id counts up from 1 and is the same on every node
 * @param uid a unique ID that is never reused; hooks and timeline steps refer to it
 * @param node the node that runs the recovery
 * @param epoch the leadership epoch in which the recovery was registered
 * @param activeUntil the end of the block period, in which further automatic recoveries are blocked. A takeover stops
 *     blocking when it ends. The period is cut to {@link #SHORT_BLOCK_PERIOD} if the recovery changed nothing, or
 *     if the failed server was not a primary and no successor was found.
 * @param ended empty while the recovery runs
 * @param result empty while the recovery runs
 * @param acknowledgement empty until the recovery is acknowledged
 * @param intent the intended changes, recorded before they are made; empty while the recovery has only read from
 *     servers
 * @param hasPendingHooks whether the post-recovery hooks are still pending, that is, not yet recorded as run
 */
public record RecoveryRecord(
        long id,
        String uid,
        RecoveryKind kind,
        FailureSummary failure,
        String node,
        long epoch,
        long detectionId,
        Instant startedAt,
        Instant activeUntil,
        Optional<Instant> ended,
        Optional<Result> result,
        Optional<Acknowledgement> acknowledgement,
        @JsonProperty("undertaking") Optional<RecoveryIntent> intent,
        @JsonProperty("owesHooks") boolean hasPendingHooks) {

    /**
     * The intended changes, which a new leader needs if this node fails during the recovery.
     *
     * @param stoppedReplicas the replicas whose running or connecting I/O threads the recovery stops
     * @param successor the replica being promoted; empty until the first irreversible step
     */
    public record RecoveryIntent(
            @JsonProperty("cutOff") List<InstanceKey> stoppedReplicas, Optional<InstanceKey> successor) {

        public RecoveryIntent {
            stoppedReplicas = List.copyOf(stoppedReplicas);
        }
    }

    /**
     * The epoch of a recovery record that was imported from another failover tool, such as orchestrator. No leader has
     * this epoch.
     */
    public static final long IMPORTED_EPOCH = -1;

    /**
     * The block period after a recovery that changed no server, for example because a hook vetoed the recovery or the
     * primary came back. The period is long enough that hooks do not run continuously, and short enough that Quorate
     * soon tries again.
     */
    public static final Duration SHORT_BLOCK_PERIOD = Duration.ofSeconds(30);

    /**
     * How a recovery ended.
     *
     * @param successor the promoted server, if any
     * @param successorAlias the successor's instance alias; may be empty
     * @param method a name such as {@code MasterRecoveryGTID}
     * @param participants the servers that were changed
     * @param lostReplicas the replicas that could not be repointed
     * @param errors one sentence for each error
     * @param loss the transactions that only the failed primary had; empty if no loss is known
     * @param cost empty before log format 8; read {@link RecoveryRecord#cost()} instead, which works in both cases
     * @param awaitedEvidence present while the recovery is unsuccessful only because no commit of its successor was observed
     * @param blockedCommitsIndex present if the successor could not commit at first: the index of the error that says why
     * @param writeOutageMillis how long applications could not commit; empty if unknown, and before log format 11
     */
    public record Result(
            boolean isSuccessful,
            Optional<InstanceKey> successor,
            String successorAlias,
            String method,
            BinlogCoordinates successorCoordinates,
            List<InstanceKey> participants,
            List<InstanceKey> lostReplicas,
            List<String> errors,
            Optional<Loss> loss,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RecoveryCost> cost,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<AwaitedEvidence> awaitedEvidence,
            Optional<Integer> blockedCommitsIndex,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> writeOutageMillis) {

        /** Follows the successor's name in the {@link #blockedCommitsError}. Before log format 10, only this marks that error. */
        public static final String CANNOT_COMMIT = " is promoted but cannot commit: ";

        /** Creates a result without a known loss. */
        public Result(
                boolean isSuccessful,
                Optional<InstanceKey> successor,
                String successorAlias,
                String method,
                BinlogCoordinates successorCoordinates,
                List<InstanceKey> participants,
                List<InstanceKey> lostReplicas,
                List<String> errors) {
            this(
                    isSuccessful,
                    successor,
                    successorAlias,
                    method,
                    successorCoordinates,
                    participants,
                    lostReplicas,
                    errors,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        public Result {
            participants = List.copyOf(participants);
            lostReplicas = List.copyOf(lostReplicas);
            errors = List.copyOf(errors);
            if (blockedCommitsIndex.isPresent()) {
                Objects.checkIndex(blockedCommitsIndex.get(), errors.size());
            }
        }

        /** Returns a failed copy with the reasons added, or this result if there are none. The successor is kept. */
        public Result withFailure(List<String> reasons) {
            if (reasons.isEmpty()) {
                return this;
            }
            List<String> allErrors = new ArrayList<>(errors);
            allErrors.addAll(reasons);
            return with(false, allErrors, cost, Optional.empty(), blockedCommitsIndex);
        }

        public Result withCost(RecoveryCost newCost) {
            return with(isSuccessful, errors, Optional.of(newCost), awaitedEvidence, blockedCommitsIndex);
        }

        /** For a result whose only fault is that no commit of the successor was observed. */
        public Result withBlockedCommits(String error, AwaitedEvidence evidence) {
            return with(
                    false, withFailure(List.of(error)).errors, cost, Optional.of(evidence), Optional.of(errors.size()));
        }

        /** Why the successor could not commit when the recovery ended. */
        public Optional<String> blockedCommitsError() {
            return blockedCommitsIndex.map(errors::get);
        }

        /** The error stays, because writes were unavailable for longer than the steps show. */
        public Result withCommitsConfirmed() {
            List<String> updatedErrors = new ArrayList<>(errors);
            blockedCommitsIndex.ifPresent(index -> updatedErrors.set(
                    index, errors.get(index) + " (resolved: a later probe has shown that it can commit)"));
            return with(true, updatedErrors, cost, Optional.empty(), blockedCommitsIndex);
        }

        /** Whether the result has a field that log format 8 has added. */
        public boolean needsFormat8() {
            return cost.isPresent() || awaitedEvidence.isPresent();
        }

        public Result withoutFormat8() {
            return with(isSuccessful, errors, Optional.empty(), Optional.empty(), blockedCommitsIndex);
        }

        private Result with(
                boolean isNowSuccessful,
                List<String> newErrors,
                Optional<RecoveryCost> newCost,
                Optional<AwaitedEvidence> evidence,
                Optional<Integer> blockedIndex) {
            return new Result(
                    isNowSuccessful,
                    successor,
                    successorAlias,
                    method,
                    successorCoordinates,
                    participants,
                    lostReplicas,
                    newErrors,
                    loss,
                    newCost,
                    evidence,
                    blockedIndex,
                    writeOutageMillis);
        }

        public Result withWriteOutage(Optional<Duration> outage) {
            return new Result(
                    isSuccessful,
                    successor,
                    successorAlias,
                    method,
                    successorCoordinates,
                    participants,
                    lostReplicas,
                    errors,
                    loss,
                    cost,
                    awaitedEvidence,
                    blockedCommitsIndex,
                    outage.map(Duration::toMillis));
        }

        /** The stated cost, or else what follows from the rest of this result. */
        public RecoveryCost costOf(RecoveryKind kind) {
            return cost.orElseGet(() -> new RecoveryCost(
                    impliedReason(kind), loss.filter(found -> successor.isPresent()), Optional.empty()));
        }

        /** A takeover makes its target writable only once that server has the primary's last commit. */
        private Reason impliedReason(RecoveryKind kind) {
            if (!kind.replacesPrimary()) {
                return Reason.PRIMARY_NOT_REPLACED;
            }
            if (successor.isEmpty()) {
                return kind == RecoveryKind.TAKEOVER || hasChangedNothing()
                        ? Reason.PRIMARY_NOT_REPLACED
                        : Reason.PROMOTION_UNFINISHED;
            }
            if (loss.isPresent()) {
                return isSuccessful ? Reason.ACKNOWLEDGEMENT_UNKNOWN : Reason.NOT_REPLICATED;
            }
            return kind == RecoveryKind.TAKEOVER && isSuccessful ? Reason.LAST_COMMIT_RECEIVED : Reason.NOT_RECORDED;
        }

        /** Whether the recovery failed before it changed a server. */
        public boolean hasChangedNothing() {
            return !isSuccessful && participants.isEmpty();
        }

        /** A failed result without a successor. */
        public static Result failed(List<String> errors) {
            return new Result(false, Optional.empty(), "", "", BinlogCoordinates.NONE, List.of(), List.of(), errors);
        }
    }

    /** What a later probe of the successor must show. The constant names are stored. */
    public enum AwaitedEvidence {
        /** The server is writable, and has the semi-sync replicas that it needs. */
        ABLE_TO_COMMIT,
        /** The server has also committed a transaction. Probes do not show the lock that has blocked it. */
        FIRST_COMMIT
    }

    /**
     * Transactions that a failed primary is known to have executed and that no reachable replica received. Later
     * transactions are unknown and may be lost too.
     *
     * @param transactions the GTID set, or a description of the binary log range if the servers do not use GTIDs
     * @param count the number of transactions; empty without GTIDs
     * @param observedAt when the transactions were observed on the primary
     */
    public record Loss(
            String transactions,
            Optional<Long> count,
            @JsonProperty("executedBy") Instant observedAt) {

        /** The transactions of {@code seen} that {@code held} lacks; empty if there are none. */
        public static Optional<Loss> of(GtidSet seen, GtidSet held, Instant at) {
            return Optional.of(seen.subtract(held))
                    .filter(missing -> !missing.isEmpty())
                    .map(missing -> new Loss(missing.toLine(), Optional.of(seen.countNotIn(held)), at));
        }

        public String describe(InstanceKey primary) {
            return count.map(n -> Plurals.of(n, "transaction")).orElse("a binary log range") + " that " + primary
                    + " had written by " + observedAt.truncatedTo(ChronoUnit.MILLIS)
                    + " did not arrive at any reachable replica: " + transactions;
        }
    }

    public record Acknowledgement(String owner, String comment, Instant at) {}

    /** Empty while the recovery runs. A record without a stated cost claims only what its other fields prove. */
    public Optional<RecoveryCost> cost() {
        return result.map(outcome -> {
            if (outcome.cost().isEmpty() && kind.replacesPrimary()) {
                if (isImported()) {
                    return RecoveryCost.of(Reason.NOT_RECORDED);
                }
                // A resumed failover inherits its candidate before it has an intent of its own.
                boolean mayHavePromoted =
                        intent.map(planned -> planned.successor().isPresent()).orElse(true);
                if (wasAbandoned() && outcome.successor().isEmpty() && mayHavePromoted) {
                    return RecoveryCost.of(intent.isPresent() ? Reason.PROMOTION_UNFINISHED : Reason.NOT_RECORDED);
                }
            }
            return outcome.costOf(kind);
        });
    }

    /** As {@link #cost}, but empty if no primary was replaced. "Nothing lost" must not headline a failover that has failed. */
    public Optional<RecoveryCost> costOfReplacement() {
        return cost().filter(cost -> cost.reason() != Reason.PRIMARY_NOT_REPLACED);
    }

    public boolean isRunning() {
        return ended.isEmpty();
    }

    /** Whether the recovery is unacknowledged and within its block period. */
    public boolean isActiveAt(Instant now) {
        return acknowledgement.isEmpty() && now.isBefore(activeUntil);
    }

    /** Whether the recovery can block others: for as long as it runs, and afterwards while it is active. */
    public boolean mayBlockAt(Instant now) {
        return isRunning() || isActiveAt(now);
    }

    /** Whether this is a planned takeover from a healthy primary, and not the response to a failure. */
    public boolean isPlanned() {
        return kind == RecoveryKind.TAKEOVER;
    }

    /**
     * Whether an operator still has to review and acknowledge this recovery. A planned takeover that succeeded needs no
     * review unless it proves to have lost commits, and blocks no other recovery.
     */
    public boolean needsAcknowledgement() {
        return acknowledgement.isEmpty()
                && result.filter(outcome -> !(isPlanned() && outcome.isSuccessful())
                                || outcome.cost()
                                        .filter(RecoveryCost::isAlarming)
                                        .isPresent())
                        .isPresent();
    }

    /**
     * "Planned takeover" or "Forced failover" if an operator replaced a primary that was not diagnosed as failed. The
     * {@link FailureSummary#analysis()} of such a recovery is always {@code DeadMaster}, as hooks expect.
     */
    public Optional<String> requestedKindLabel() {
        if (isPlanned()) {
            return Optional.of("Planned takeover");
        }
        return failure.trigger() == FailureSummary.Trigger.FORCED_FAILOVER
                ? Optional.of("Forced failover")
                : Optional.empty();
    }

    /** Whether another leader ended the recovery, which also acknowledges it. The result then lists no changes. */
    public boolean wasAbandoned() {
        return ended.isPresent() && acknowledgement.map(Acknowledgement::at).equals(ended);
    }

    public boolean isImported() {
        return epoch == IMPORTED_EPOCH;
    }

    /**
     * Returns the successor for display. The record of an imported failover leaves {@code successor} empty, because
     * setting it would make Quorate fence the failed server. The promoted server is stored as the first participant
     * instead.
     */
    public Optional<InstanceKey> reportedSuccessor() {
        return successor()
                .or(() -> result.filter(r -> isImported() && r.isSuccessful())
                        .flatMap(r -> r.participants().stream().findFirst()));
    }

    /** The replica that an operator named for this recovery. */
    public Optional<InstanceKey> designatedSuccessor() {
        return failure.options().flatMap(FailureSummary.Options::successor);
    }

    public Optional<InstanceKey> successor() {
        return result.flatMap(Result::successor);
    }

    /**
     * Whether this recovery blocks another recovery, ignoring the block period; see {@link #mayBlockAt} for that.
     *
     * <ul>
     *   <li>A running recovery blocks all other recoveries in its cluster.
     *   <li>An ended recovery that replaced a primary blocks another primary replacement in the same cluster, and the
     *       replacement of its successor.
     *   <li>Any other ended recovery blocks only recoveries of the same kind, for the same server or its successor. It
     *       therefore cannot prevent a primary failover.
     * </ul>
     *
     * @param otherKind the kind of the other recovery
     * @param failedServer the failed server of the other recovery
     * @param clusterName that server's cluster
     */
    public boolean blocks(RecoveryKind otherKind, InstanceKey failedServer, String clusterName) {
        boolean isSameServer = failure.key().equals(failedServer);
        boolean isSameCluster = isSameServer || failure.clusterName().equals(clusterName);
        if (isRunning()) {
            return isSameCluster;
        }
        boolean isSuccessor = successor().map(failedServer::equals).orElse(false);
        if (kind.replacesPrimary()) {
            return otherKind.replacesPrimary() && (isSameCluster || isSuccessor);
        }
        return kind == otherKind && (isSameServer || isSuccessor);
    }

    public RecoveryRecord withResult(Result newResult, Instant at) {
        Instant end = activeUntil(newResult, at);
        return edited(draft -> {
            draft.activeUntil = end;
            draft.ended = Optional.of(at);
            draft.result = Optional.of(newResult);
        });
    }

    /**
     * Returns the end of the block period, given the recovery's result. A planned takeover stops blocking at once: it
     * is not a failure that could recur, so it must not delay a real failover.
     */
    private Instant activeUntil(Result newResult, Instant at) {
        if (kind == RecoveryKind.TAKEOVER) {
            return at;
        }
        // A recovery that found no successor for a failed server other than a primary is retried soon. Without the
        // retry, orphaned replicas or blocked commits would have to wait for the whole block period.
        boolean shouldRetry = !kind.replacesPrimary() && newResult.successor().isEmpty();
        Instant shortBlockEnd = at.plus(SHORT_BLOCK_PERIOD);
        return (newResult.hasChangedNothing() || shouldRetry) && shortBlockEnd.isBefore(activeUntil)
                ? shortBlockEnd
                : activeUntil;
    }

    /** Whether the block period was shortened to {@link #SHORT_BLOCK_PERIOD}. */
    public boolean hasShortBlockPeriod() {
        return ended.filter(end -> end.plus(SHORT_BLOCK_PERIOD).equals(activeUntil))
                .isPresent();
    }

    /** Has no effect while the recovery runs. */
    public RecoveryRecord withShortBlockPeriod() {
        Instant end = ended.filter(at -> Duration.between(at, activeUntil).compareTo(SHORT_BLOCK_PERIOD) > 0)
                .map(at -> at.plus(SHORT_BLOCK_PERIOD))
                .orElse(activeUntil);
        return edited(draft -> draft.activeUntil = end);
    }

    public RecoveryRecord acknowledged(Acknowledgement newAcknowledgement) {
        return edited(draft -> draft.acknowledgement = Optional.of(newAcknowledgement));
    }

    /** The block period does not begin again. An abandoned recovery keeps its acknowledgement, which marks it as such. */
    public RecoveryRecord unacknowledged() {
        return acknowledgement.isEmpty() || wasAbandoned()
                ? this
                : edited(draft -> {
                    draft.activeUntil = ended.orElse(activeUntil);
                    draft.acknowledgement = Optional.empty();
                });
    }

    /** Returns a copy with the given intent. */
    public RecoveryRecord withIntent(RecoveryIntent newIntent) {
        return edited(draft -> draft.intent = Optional.of(newIntent));
    }

    /** Returns a copy with a failed result. Has no effect without reasons, or while the recovery runs. */
    public RecoveryRecord withFailure(List<String> reasons) {
        return withCorrectedResult(outcome -> outcome.withFailure(reasons));
    }

    /** Leaves the block period as it is. Has no effect while the recovery runs. */
    public RecoveryRecord withCorrectedResult(UnaryOperator<Result> correction) {
        return edited(draft -> draft.result = result.map(correction));
    }

    public RecoveryRecord withPendingHooks(boolean isPending) {
        return edited(draft -> draft.hasPendingHooks = isPending);
    }

    private RecoveryRecord edited(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new RecoveryRecord(
                draft.id,
                draft.uid,
                draft.kind,
                draft.failure,
                draft.node,
                draft.epoch,
                draft.detectionId,
                draft.startedAt,
                draft.activeUntil,
                draft.ended,
                draft.result,
                draft.acknowledgement,
                draft.intent,
                draft.hasPendingHooks);
    }

    private final class Draft {
        long id = RecoveryRecord.this.id;
        String uid = RecoveryRecord.this.uid;
        RecoveryKind kind = RecoveryRecord.this.kind;
        FailureSummary failure = RecoveryRecord.this.failure;
        String node = RecoveryRecord.this.node;
        long epoch = RecoveryRecord.this.epoch;
        long detectionId = RecoveryRecord.this.detectionId;
        Instant startedAt = RecoveryRecord.this.startedAt;
        Instant activeUntil = RecoveryRecord.this.activeUntil;
        Optional<Instant> ended = RecoveryRecord.this.ended;
        Optional<Result> result = RecoveryRecord.this.result;
        Optional<Acknowledgement> acknowledgement = RecoveryRecord.this.acknowledgement;
        Optional<RecoveryIntent> intent = RecoveryRecord.this.intent;
        boolean hasPendingHooks = RecoveryRecord.this.hasPendingHooks;
    }
}
