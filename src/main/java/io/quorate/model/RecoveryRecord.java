package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.base.text.Plurals;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
            Optional<Loss> loss) {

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
                    Optional.empty());
        }

        public Result {
            participants = List.copyOf(participants);
            lostReplicas = List.copyOf(lostReplicas);
            errors = List.copyOf(errors);
        }

        /** Returns a failed copy with the reasons added, or this result if there are none. The successor is kept. */
        public Result withFailure(List<String> reasons) {
            if (reasons.isEmpty()) {
                return this;
            }
            List<String> allErrors = new ArrayList<>(errors);
            allErrors.addAll(reasons);
            return new Result(
                    false,
                    successor,
                    successorAlias,
                    method,
                    successorCoordinates,
                    participants,
                    lostReplicas,
                    allErrors,
                    loss);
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

        public String describe(InstanceKey primary) {
            return count.map(n -> Plurals.of(n, "transaction")).orElse("a binary log range") + " that " + primary
                    + " had written by " + observedAt.truncatedTo(ChronoUnit.MILLIS)
                    + " did not arrive at any reachable replica: " + transactions;
        }
    }

    public record Acknowledgement(String owner, String comment, Instant at) {}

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
     * review, and blocks no other recovery.
     */
    public boolean needsAcknowledgement() {
        return acknowledgement.isEmpty()
                && result.filter(outcome -> !(isPlanned() && outcome.isSuccessful()))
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
        return failure.commandHint().startsWith("force-") ? Optional.of("Forced failover") : Optional.empty();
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
        return new RecoveryRecord(
                id,
                uid,
                kind,
                failure,
                node,
                epoch,
                detectionId,
                startedAt,
                end,
                Optional.of(at),
                Optional.of(newResult),
                acknowledgement,
                intent,
                hasPendingHooks);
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
        return new RecoveryRecord(
                id,
                uid,
                kind,
                failure,
                node,
                epoch,
                detectionId,
                startedAt,
                end,
                ended,
                result,
                acknowledgement,
                intent,
                hasPendingHooks);
    }

    public RecoveryRecord acknowledged(Acknowledgement newAcknowledgement) {
        return new RecoveryRecord(
                id,
                uid,
                kind,
                failure,
                node,
                epoch,
                detectionId,
                startedAt,
                activeUntil,
                ended,
                result,
                Optional.of(newAcknowledgement),
                intent,
                hasPendingHooks);
    }

    /** The block period does not begin again. An abandoned recovery keeps its acknowledgement, which marks it as such. */
    public RecoveryRecord unacknowledged() {
        return acknowledgement.isEmpty() || wasAbandoned()
                ? this
                : new RecoveryRecord(
                        id,
                        uid,
                        kind,
                        failure,
                        node,
                        epoch,
                        detectionId,
                        startedAt,
                        ended.orElse(activeUntil),
                        ended,
                        result,
                        Optional.empty(),
                        intent,
                        hasPendingHooks);
    }

    /** Returns a copy with the given intent. */
    public RecoveryRecord withIntent(RecoveryIntent newIntent) {
        return new RecoveryRecord(
                id,
                uid,
                kind,
                failure,
                node,
                epoch,
                detectionId,
                startedAt,
                activeUntil,
                ended,
                result,
                acknowledgement,
                Optional.of(newIntent),
                hasPendingHooks);
    }

    /** Returns a copy with a failed result. Has no effect without reasons, or while the recovery runs. */
    public RecoveryRecord withFailure(List<String> reasons) {
        return new RecoveryRecord(
                id,
                uid,
                kind,
                failure,
                node,
                epoch,
                detectionId,
                startedAt,
                activeUntil,
                ended,
                result.map(r -> r.withFailure(reasons)),
                acknowledgement,
                intent,
                hasPendingHooks);
    }

    public RecoveryRecord withPendingHooks(boolean isPending) {
        return new RecoveryRecord(
                id,
                uid,
                kind,
                failure,
                node,
                epoch,
                detectionId,
                startedAt,
                activeUntil,
                ended,
                result,
                acknowledgement,
                intent,
                isPending);
    }
}
