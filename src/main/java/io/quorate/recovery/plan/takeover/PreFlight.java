package io.quorate.recovery.plan.takeover;

import io.quorate.model.Amount;
import io.quorate.model.BusyClient;
import io.quorate.model.ClusterScope;
import io.quorate.model.Downtime;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PersistedConflicts;
import io.quorate.model.SemiSync;
import io.quorate.model.WallTime;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.ReplicationCompatibility;
import io.quorate.recovery.plan.Objection;
import io.quorate.recovery.plan.Objection.Topic;
import io.quorate.recovery.plan.PlannedChoice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What stands in the way of two servers changing places, each with the value seen and what to do about it; all of it is
 * told at once, before anything is touched. What an operator may accept is a note.
 */
final class PreFlight {

    private final Pair pair;
    private final TakeoverRequest request;
    private final Look look;
    private final TakeoverPolicy policy;
    private final Instance primary;
    private final Instance target;
    private final List<Refusal> obstacles = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    PreFlight(Pair pair, TakeoverRequest request, Look look, TakeoverPolicy policy) {
        this.pair = pair;
        this.request = request;
        this.look = look;
        this.policy = policy;
        this.primary = pair.oldPrimary();
        this.target = pair.newPrimary();
        checkWhoElseActs();
        PlannedChoice choice = new PlannedChoice(look.topology(), primary.key(), policy.recovery());
        checkTarget(choice);
        checkLag();
        checkThePairTurned(choice.forbidding(target.key()));
        checkAccount();
        checkSemiSync();
        checkRestarts();
        look.busy().forEach(this::checkClient);
    }

    List<Refusal> obstacles() {
        return obstacles;
    }

    List<String> notes() {
        return notes;
    }

    private void obstacle(RefusalCode code, String reason, String remedy) {
        obstacles.add(new Refusal(code, reason, remedy));
    }

    private void checkWhoElseActs() {
        look.running()
                .ifPresent(running ->
                        obstacle(RefusalCode.RECOVERY_RUNNING, running, "wait for it to finish, or acknowledge it"));
        look.topology().members().stream()
                .filter(member -> member.annotations().isInMaintenanceAt(look.now()))
                .filter(this::isConcerned)
                .forEach(member -> obstacle(
                        RefusalCode.LOCKED,
                        member.key() + " is in maintenance, or locked by another operation",
                        "run end-maintenance, or wait for the operation to finish"));
        Optional<Downtime> downtime = pair.target().annotations().ownDowntimeAt(look.now());
        downtime.ifPresent(d -> obstacle(
                RefusalCode.WRONG_STATE,
                target.key() + " is downtimed until " + WallTime.text(d.ends()) + ": " + d.reason(),
                "run end-downtime, or choose another target"));
    }

    private boolean isConcerned(Member member) {
        InstanceKey key = member.key();
        return key.equals(primary.key())
                || member.observation().above().map(primary.key()::equals).orElse(false);
    }

    private void checkTarget(PlannedChoice choice) {
        for (Objection why : choice.forbidding(target.key())) {
            Refusal refusal = new Refusal(
                    RefusalCode.CANNOT_REPLICATE,
                    target.key() + " may not be promoted: " + why.reason(),
                    "choose another target");
            obstacles.add(
                    why.topic() == Topic.PROMOTION_RULE
                            ? refusal.because(Cause.TARGET_BANNED.of(target.key()))
                            : refusal);
        }
        choice.discouraging(target.key()).stream()
                .filter(why -> target.configuredDelay().isZero() || why.topic() != Topic.DELAY)
                .filter(why -> !target.gtid().hasErrant() || why.topic() != Topic.ERRANT_TRANSACTIONS)
                .forEach(why -> notes.add(target.key() + " is accepted although " + why.reason()));
        if (!pair.link().isReplicating()) {
            obstacles.add(new Refusal(
                            RefusalCode.WRONG_STATE,
                            target.key() + " does not replicate: I/O thread "
                                    + pair.link().ioThread() + ", SQL thread "
                                    + pair.link().sqlThread(),
                            "run start-replica on it")
                    .because(Cause.TARGET_LAGS.of(target.key())));
        }

        if (Stream.of(primary, target).anyMatch(i -> i.group().isPresent())) {
            obstacle(
                    RefusalCode.GROUP_MEMBER,
                    "one of the two is a member of a replication group, which elects its own primary",
                    "use group_replication_set_as_primary");
        }
        if (!pair.primary().observation().otherChannels().isEmpty()) {
            obstacle(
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

    private void checkLag() {
        Duration limit = policy.operations().thresholds().maintenanceLag();
        Duration delay = target.configuredDelay();
        if (!delay.isZero()) {
            obstacle(
                    RefusalCode.LAGS,
                    target.key() + " has a configured delay of " + delay.toSeconds() + " s",
                    "set the delay to 0 with delay-replication first");
        } else if (pair.link().isReplicating() && !pair.target().lagsAtMost(limit)) {
            obstacles.add(new Refusal(
                            RefusalCode.LAGS,
                            target.key() + " lags by " + target.lag() + ", at most " + limit.toSeconds()
                                    + " s are accepted (ReasonableMaintenanceReplicationLagSeconds)",
                            "wait until it has caught up")
                    .because(Cause.TARGET_LAGS.of(target.key())));
        }
    }

    /** The old primary has to follow the new one: versions, logs, ids. */
    private void checkThePairTurned(List<Objection> reported) {
        policy.recovery().compatibility().check(primary, target).stream()
                .filter(why -> !isReported(why.detail().cause(), reported))
                .forEach(this::checkFollowing);
        if (target.gtid().hasErrant()) {
            notes.add(target.key() + " has errant transactions that would replicate to all other servers: "
                    + target.gtid().errant().orElseThrow().toLine());
        }
        if (primary.isReadOnly()) {
            notes.add(primary.key() + " is already read-only; " + target.key() + " will become writable");
        }
    }

    /** A server that is left stopped applies nothing, so it can be upgraded or reconfigured afterwards. */
    private void checkFollowing(ReplicationCompatibility.Reason why) {
        Cause cause = why.detail().cause();
        String reason = primary.key() + " could not replicate from " + target.key() + ": " + why.text();
        String leaveStopped = "use graceful-master-takeover, which leaves " + primary.key() + " stopped";
        if (cause != Cause.OLDER_VERSION && cause != Cause.BINLOG_FORMAT) {
            obstacle(RefusalCode.CANNOT_REPLICATE, reason, "choose another target");
        } else if (!request.startsOldPrimary()) {
            notes.add(reason + "; it is left stopped: fix that before you start it");
        } else if (cause == Cause.OLDER_VERSION) {
            obstacle(RefusalCode.CANNOT_REPLICATE, reason, leaveStopped + ", or set LowerReplicaVersionAllowed");
        } else {
            obstacle(RefusalCode.CANNOT_REPLICATE, reason, "change its binlog_format, or " + leaveStopped);
        }
    }

    /** The takeover changes only runtime settings, so a restart brings the persisted ones back. */
    private void checkRestarts() {
        notes.addAll(PersistedConflicts.asReplica(primary));
        notes.addAll(PersistedConflicts.asPrimary(target, primary.semiSync().sourceEnabled()));
    }

    /** What keeps a replica from being promoted often keeps others from following it, too. */
    private static boolean isReported(Cause cause, List<Objection> reported) {
        // checkLag reports every configured delay.
        if (cause == Cause.DELAYED_SOURCE) {
            return true;
        }
        return (cause == Cause.NO_BINARY_LOG || cause == Cause.NO_REPLICA_UPDATES)
                && reported.stream().anyMatch(why -> why.topic() == Topic.BINARY_LOG);
    }

    private void checkAccount() {
        boolean isNew = primary.channels().isEmpty();
        if (isNew && !target.replicationCredentialsAvailable()) {
            String what = "the replication account for " + primary.key() + " is unknown: it cannot be read from "
                    + target.key();
            if (request.startsOldPrimary()) {
                obstacle(
                        RefusalCode.WRONG_STATE,
                        what,
                        "set ReplicationCredentialsQuery, or use graceful-master-takeover, which leaves "
                                + primary.key() + " stopped");
            } else {
                notes.add(what + "; set it by hand afterwards");
            }
        }
        if (look.mayReplicate().filter(may -> !may).isPresent()) {
            obstacle(
                    RefusalCode.CANNOT_REPLICATE,
                    "the account '" + pair.link().user() + "' cannot replicate from " + target.key()
                            + ": it does not exist, or lacks REPLICATION SLAVE",
                    "GRANT REPLICATION SLAVE to the account on that server");
        }
    }

    private void checkSemiSync() {
        SemiSync waits = primary.semiSync();
        if (waits.isShortOfReplicas()) {
            obstacle(
                    RefusalCode.WRONG_STATE,
                    primary.key() + " waits for " + Amount.of(waits.waitForReplicas(), "acknowledgement") + " and has "
                            + Amount.of(waits.sourceClients(), "replica")
                            + " with semi-sync: its pending commits would block setting read_only",
                    "run enable-semi-sync-replica on more replicas");
        }
    }

    private void checkClient(BusyClient client) {
        String who = "connection " + client.connectionId() + " (" + client.account() + ")";
        String kill = "wait for it to finish, or call kill-query/"
                + primary.key().host() + "/" + primary.key().port() + "/" + client.connectionId();
        switch (client.work()) {
            case TABLE_LOCKS ->
                obstacle(
                        RefusalCode.LOCKED,
                        who + " holds table locks, which block setting " + primary.key() + " read-only",
                        kill);
            case WRITES -> {
                String what = who + " has had a write transaction open for "
                        + client.since().toSeconds() + " s and is running a statement, which blocks setting "
                        + primary.key() + " read-only";
                if (client.since().compareTo(policy.window()) >= 0) {
                    obstacle(RefusalCode.WRONG_STATE, what, kill);
                } else {
                    notes.add(what);
                }
            }
            case IDLE_TRANSACTION ->
                notes.add(who + " has uncommitted changes and will not be able to commit: idle in a transaction for "
                        + client.since().toSeconds() + " s");
        }
    }
}
