package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.ReplicationCompatibility;
import io.quorate.control.act.recovery.plan.failover.Objection;
import io.quorate.control.act.recovery.plan.failover.TakeoverCandidates;
import io.quorate.model.BusyClient;
import io.quorate.model.ClusterScope;
import io.quorate.model.Downtime;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PersistedConflicts;
import io.quorate.model.PromotionRule;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerGrant;
import io.quorate.model.WallTime;
import io.quorate.model.health.Condition;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.ServerVerdict.Reason;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks a takeover before any server is changed, and reports all obstacles at once, each with the observed value and a
 * remedy. Risks that an operator may accept become notes.
 */
final class PreFlight {

    private static final Refusal GROUP_MEMBER = new Refusal(
            RefusalCode.GROUP_MEMBER,
            "the primary or the target is a member of a replication group, which elects its own primary",
            "use group_replication_set_as_primary");

    private final TakeoverPair pair;
    private final TakeoverRequest request;
    private final TakeoverProbe takeoverProbe;
    private final TakeoverPolicy policy;
    private final Instance primary;
    private final Instance target;
    private final List<Refusal> obstacles = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    PreFlight(TakeoverPair pair, TakeoverRequest request, TakeoverProbe takeoverProbe, TakeoverPolicy policy) {
        this.pair = pair;
        this.request = request;
        this.takeoverProbe = takeoverProbe;
        this.policy = policy;
        this.primary = pair.oldPrimary();
        this.target = pair.newPrimary();
        checkConcurrentActivity();
        TakeoverCandidates candidates =
                new TakeoverCandidates(takeoverProbe.topology(), primary.key(), policy.recovery());
        checkTarget(candidates);
        checkWritableReplicas();
        TakeoverPlanner.lackOfSpace(primary).ifPresent(obstacles::add);
        checkLocation();
        checkReverseReplication(candidates.blockingObjections(target.key()));
        checkAccount();
        checkSemiSync();
        checkPersistedSettings();
        takeoverProbe.busyClients().forEach(this::checkClient);
    }

    List<Refusal> obstacles() {
        return obstacles;
    }

    List<String> notes() {
        return notes;
    }

    private void addObstacle(RefusalCode code, String reason, String remedy) {
        obstacles.add(new Refusal(code, reason, remedy));
    }

    /** A primary in another place changes the latency of every write, so the operator should know of the move. */
    private void checkLocation() {
        noteMove(
                "data center",
                primary.location().dataCenter(),
                target.location().dataCenter());
        noteMove("region", primary.location().region(), target.location().region());
    }

    private void noteMove(String kindOfLocation, String from, String to) {
        if (!from.isEmpty() && !to.isEmpty() && !from.equals(to)) {
            notes.add("the primary moves from " + kindOfLocation + " " + from + " to " + to);
        }
    }

    private void checkConcurrentActivity() {
        takeoverProbe
                .runningRecovery()
                .ifPresent(recoveryDescription -> addObstacle(
                        RefusalCode.RECOVERY_RUNNING, recoveryDescription, "wait for it to finish, or acknowledge it"));
        takeoverProbe.topology().members().stream()
                .filter(member -> isAffected(member) && !member.key().equals(target.key()))
                .filter(member -> verdict(member).has(Condition.MAINTENANCE))
                .forEach(member -> addObstacle(
                        RefusalCode.LOCKED,
                        member.key() + " is in maintenance, or locked by another operation",
                        Condition.MAINTENANCE.remedy()));
    }

    private ServerVerdict verdict(Member server) {
        return ServerVerdict.of(server, takeoverProbe.topology(), takeoverProbe.now())
                .withPrimary(pair.primary())
                .withMaxLag(policy.operations().thresholds().maintenanceLag());
    }

    private boolean isAffected(Member member) {
        InstanceKey key = member.key();
        return key.equals(primary.key())
                || member.observation().upstream().map(primary.key()::equals).orElse(false);
    }

    private void checkTarget(TakeoverCandidates candidates) {
        for (Objection objection : candidates.blockingObjections(target.key())) {
            Refusal refusal = new Refusal(
                    RefusalCode.CANNOT_REPLICATE,
                    target.key() + " may not be promoted: " + objection.reason(),
                    "choose another target");
            obstacles.add(
                    objection.isAbout(Condition.MUST_NOT, Condition.IGNORED_HOST)
                            ? refusal.because(Cause.TARGET_BANNED.of(target.key()))
                            : refusal);
        }
        candidates.overridableObjections(target.key()).stream()
                .filter(objection -> target.configuredDelay().isZero() || !objection.isAbout(Condition.DELAYED))
                .filter(objection -> !target.gtid().hasErrant() || !objection.isAbout(Condition.ERRANT_TRANSACTIONS))
                .forEach(objection -> notes.add(target.key() + " is accepted although " + objection.reason()));
        TakeoverCandidates.takeoverObstacles(verdict(pair.target())).stream()
                .filter(reason -> reason.condition() != Condition.LAGGING
                        || target.configuredDelay().isZero())
                .forEach(reason -> obstacles.add(refusal(reason)));
        if (primary.group().isPresent() && target.group().isEmpty()) {
            obstacles.add(GROUP_MEMBER);
        }
        if (!pair.primary().observation().otherChannels().isEmpty()) {
            addObstacle(
                    RefusalCode.WRONG_STATE,
                    primary.key() + " also replicates from another cluster, so read_only does not stop its writes",
                    "remove its other channels first");
        }
        if (!target.isReadOnly()) {
            notes.add(target.key() + " is already writable");
        }
        if (ClusterScope.isMultiSource(target)) {
            notes.add(target.key() + " has " + target.channels().size()
                    + " channels; only the channel from the primary is removed");
        }
    }

    /** The takeover would end with two writable servers. A replica that must never be promoted may be writable on purpose. */
    private void checkWritableReplicas() {
        for (Member replica : takeoverProbe.topology().serversBelow(primary.key())) {
            if (replica.key().equals(target.key()) || !replica.isWritableReplica()) {
                continue;
            }
            if (replica.promotionRule() == PromotionRule.MUST_NOT) {
                notes.add("the replica " + replica.key() + " is writable, and stays so");
            } else {
                addObstacle(
                        RefusalCode.WRONG_STATE,
                        "the replica " + replica.key() + " is writable, so two servers would accept writes",
                        "set it read-only, or give it the promotion rule must_not if it is writable on purpose");
            }
        }
    }

    private Refusal refusal(Reason reason) {
        String text = reason.about(target.key());
        String remedy = reason.condition().remedy();
        return switch (reason.condition()) {
            case GROUP_MEMBER -> GROUP_MEMBER;
            case MAINTENANCE -> new Refusal(RefusalCode.LOCKED, text, remedy);
            case DELAYED -> new Refusal(RefusalCode.REPLICATION_LAG, text, remedy);
            case LAGGING ->
                new Refusal(RefusalCode.REPLICATION_LAG, text + " (ReasonableMaintenanceReplicationLagSeconds)", remedy)
                        .because(Cause.TARGET_LAGS.of(target.key()));
            case NOT_REPLICATING ->
                new Refusal(RefusalCode.WRONG_STATE, text, remedy).because(Cause.TARGET_LAGS.of(target.key()));
            case DOWNTIMED -> {
                Downtime downtime =
                        pair.target().downtimeAt(takeoverProbe.now()).orElseThrow();
                yield new Refusal(
                        RefusalCode.WRONG_STATE,
                        target.key() + " is downtimed until " + WallTime.text(downtime.ends()) + ": "
                                + downtime.reason(),
                        remedy + ", or choose another target");
            }
            default -> new Refusal(RefusalCode.WRONG_STATE, text, "choose another target");
        };
    }

    /** Checks that the old primary can replicate from the new one: versions, binary logs and server IDs. */
    private void checkReverseReplication(List<Objection> reportedObjections) {
        policy.recovery().compatibility().check(primary, target).stream()
                .filter(incompatibility -> !isReported(incompatibility.detail().cause(), reportedObjections))
                .forEach(this::checkIncompatibility);
        if (target.gtid().hasErrant()) {
            notes.add(target.key() + " has errant transactions that would replicate to all other servers: "
                    + target.gtid().errant().orElseThrow().toLine());
        }
        if (primary.isReadOnly()) {
            notes.add(primary.key() + " is already read-only; " + target.key() + " will become writable");
        }
    }

    /**
     * An older version or a different binlog format is acceptable if the takeover does not start replication on the
     * old primary, because that server can then be upgraded or reconfigured first. Any other incompatibility blocks
     * the takeover.
     */
    private void checkIncompatibility(ReplicationCompatibility.Reason incompatibility) {
        Cause cause = incompatibility.detail().cause();
        String reason = primary.key() + " could not replicate from " + target.key() + ": " + incompatibility.text();
        String leaveStoppedRemedy = "use graceful-master-takeover, which leaves " + primary.key() + " stopped";
        if (cause != Cause.OLDER_VERSION && cause != Cause.BINLOG_FORMAT) {
            addObstacle(RefusalCode.CANNOT_REPLICATE, reason, "choose another target");
        } else if (!request.startsOldPrimary()) {
            notes.add(reason + "; its replication is left stopped: fix the incompatibility before you start it");
        } else if (cause == Cause.OLDER_VERSION) {
            addObstacle(
                    RefusalCode.CANNOT_REPLICATE, reason, leaveStoppedRemedy + ", or set LowerReplicaVersionAllowed");
        } else {
            addObstacle(RefusalCode.CANNOT_REPLICATE, reason, "change its binlog_format, or " + leaveStoppedRemedy);
        }
    }

    /**
     * Warns about persisted settings that conflict with the servers' new roles. The takeover changes only runtime
     * settings, so a restart would bring the persisted values back.
     */
    private void checkPersistedSettings() {
        notes.addAll(PersistedConflicts.asReplica(primary));
        notes.addAll(PersistedConflicts.asPrimary(
                target,
                primary.semiSync().sourceEnabled(),
                policy.recovery().otherFailures().makesPrimaryWritable()
                        || policy.recovery().durability().reopensPrimary()));
    }

    /**
     * Whether another check already reports this problem. For example, a target without a binary log can neither be
     * promoted nor be replicated from.
     */
    private static boolean isReported(Cause cause, List<Objection> reportedObjections) {
        // checkTarget reports every configured delay.
        if (cause == Cause.DELAYED_SOURCE) {
            return true;
        }
        return (cause == Cause.NO_BINARY_LOG || cause == Cause.NO_REPLICA_UPDATES)
                && reportedObjections.stream()
                        .anyMatch(
                                objection -> objection.isAbout(Condition.NO_BINARY_LOG, Condition.NO_REPLICA_UPDATES));
    }

    private void checkAccount() {
        boolean hasNoChannel = primary.channels().isEmpty();
        if (hasNoChannel && !target.replicationCredentialsAvailable()) {
            String message = "the replication account for " + primary.key() + " is unknown: it cannot be read from "
                    + target.key();
            if (request.startsOldPrimary()) {
                addObstacle(
                        RefusalCode.WRONG_STATE,
                        message,
                        "set ReplicationUser and ReplicationPassword, or ReplicationCredentialsQuery, or use graceful-master-takeover, which leaves "
                                + primary.key() + " stopped");
            } else {
                notes.add(message + "; configure the account manually after the takeover");
            }
        }
        if (takeoverProbe
                .acceptsReplicationAccount()
                .filter(isAllowed -> !isAllowed)
                .isPresent()) {
            addObstacle(
                    RefusalCode.CANNOT_REPLICATE,
                    "the account '" + pair.targetChannel().user() + "' cannot replicate from " + target.key()
                            + ": it does not exist, or lacks " + ServerGrant.REPLICATE.mySqlNames(),
                    "GRANT " + ServerGrant.REPLICATE.mySqlNames() + " to the account on that server");
        }
    }

    private void checkSemiSync() {
        SemiSync semiSync = primary.semiSync();
        if (semiSync.hasTooFewReplicas()) {
            addObstacle(
                    RefusalCode.WRONG_STATE,
                    primary.key() + " waits for " + Plurals.of(semiSync.waitForReplicas(), "acknowledgement")
                            + " and has "
                            + Plurals.of(semiSync.sourceClients(), "replica")
                            + " with semi-sync: its pending commits would block setting read_only",
                    "run enable-semi-sync-replica on more replicas");
        }
    }

    private void checkClient(BusyClient client) {
        String connection = "connection " + client.connectionId() + " (" + client.account() + ")";
        String remedyForClient = "wait for it to finish, or call kill-query/"
                + primary.key().host() + "/" + primary.key().port() + "/" + client.connectionId();
        switch (client.activity()) {
            case TABLE_LOCKS ->
                addObstacle(
                        RefusalCode.LOCKED,
                        connection + " holds table locks, which block setting " + primary.key() + " read-only",
                        remedyForClient);
            case WRITES -> {
                String message = connection + " has had a write transaction open for "
                        + client.minDuration().toSeconds() + " s and is running a statement, which blocks setting "
                        + primary.key() + " read-only";
                if (client.minDuration().compareTo(policy.maxWriteOutage()) >= 0) {
                    addObstacle(RefusalCode.WRONG_STATE, message, remedyForClient);
                } else {
                    notes.add(message);
                }
            }
            case IDLE_TRANSACTION ->
                notes.add(connection
                        + " has uncommitted changes and will not be able to commit: idle in a transaction for "
                        + client.minDuration().toSeconds() + " s");
        }
    }
}
