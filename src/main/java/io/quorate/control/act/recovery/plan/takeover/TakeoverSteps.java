package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the steps of a takeover. Semi-sync is enabled on the target before it takes writes, and disabled on the old
 * primary only afterwards, so that no commit is acknowledged while only one server has it.
 */
public final class TakeoverSteps {

    private static final Duration MAKE_WRITABLE_TIMEOUT = Duration.ofSeconds(5);

    private final Instance primary;
    private final Instance target;
    private final ReplicationChannel targetChannel;
    private final TakeoverPolicy policy;
    private final PrimaryRoleHandover roleHandover;

    TakeoverSteps(TakeoverPair pair, TakeoverPolicy policy, PrimaryRoleHandover roleHandover) {
        this.roleHandover = roleHandover;
        this.primary = pair.oldPrimary();
        this.target = pair.newPrimary();
        this.targetChannel = pair.targetChannel();
        this.policy = policy;
    }

    EventHandover eventHandover() {
        return roleHandover.scheduledEvents();
    }

    Optional<SemiSyncRoles> semiSyncRoles() {
        return roleHandover.semiSyncRoles();
    }

    Duration maxWriteOutage() {
        return policy.maxWriteOutage();
    }

    Plan setPrimaryReadOnly(Duration timeout) {
        return requiredPlan(
                "Set " + primary.key() + " read-only",
                primary.key(),
                new Step.SetReadOnly(primary.key(), true, true, timeout),
                new Step.ReadPositions(primary.key()));
    }

    Plan catchUp(GtidSet gtids, Duration timeout) {
        return requiredPlan(
                "Apply the remaining transactions on " + target.key(),
                target.key(),
                new Step.AwaitExecuted(target.key(), gtids, timeout));
    }

    Plan catchUp(BinlogCoordinates binlogEnd, Duration timeout) {
        return requiredPlan(
                "Apply the remaining transactions on " + target.key(),
                target.key(),
                new Step.StopReplication(target.key(), targetChannel.name(), Step.Threads.BOTH),
                new Step.RunUntil(target.key(), targetChannel.name(), new Position.Fixed(binlogEnd), timeout),
                new Step.StopReplication(target.key(), targetChannel.name(), Step.Threads.BOTH));
    }

    /** The catch-up for a dry run, in which the primary's final position is not known yet. */
    Plan previewCatchUp() {
        return targetChannel.usesGtid()
                ? requiredPlan(
                        "Apply the remaining transactions on " + target.key(),
                        primary.key(),
                        new Step.AwaitSourceCatchUp(primary.key(), target.key(), policy.maxWriteOutage()))
                : requiredPlan(
                        "Apply the remaining transactions on " + target.key(),
                        target.key(),
                        new Step.StopReplication(target.key(), targetChannel.name(), Step.Threads.BOTH),
                        new Step.RunUntil(
                                target.key(),
                                targetChannel.name(),
                                new Position.EndOfLog(primary.key()),
                                policy.maxWriteOutage()),
                        new Step.StopReplication(target.key(), targetChannel.name(), Step.Threads.BOTH));
    }

    Plan makeTargetWritable() {
        List<Step> steps = new ArrayList<>();
        roleHandover.semiSyncSettings().map(this::configureSemiSync).ifPresent(steps::add);
        if (semiSyncRoles().isPresent()) {
            steps.addAll(semiSyncRoles().get().primarySteps());
        } else if (needsSemiSyncSource()) {
            steps.add(new Step.SetSemiSync(target.key(), Side.SOURCE, true));
        }
        steps.add(new Step.SetReadOnly(target.key(), false, false, MAKE_WRITABLE_TIMEOUT));
        return Plan.of("Make " + target.key() + " writable", new ServerSteps(target.key(), FailurePolicy.ABORT, steps));
    }

    private Step configureSemiSync(SemiSyncSettings settings) {
        return new SettingStep.ConfigureSemiSync(target.key(), settings);
    }

    /** The target uses semi-sync as a source if it has a semi-sync priority, or if the primary uses it. */
    private boolean needsSemiSyncSource() {
        boolean wantsSemiSync =
                target.semiSync().priority() > 0 || primary.semiSync().sourceEnabled();
        return wantsSemiSync
                && target.semiSync().isAvailable()
                && !target.semiSync().sourceEnabled();
    }

    Plan restoreWrites() {
        return primary.isReadOnly()
                ? Plan.EMPTY
                : Plan.of(
                        "Make " + primary.key() + " writable again",
                        ServerSteps.of(
                                primary.key(),
                                FailurePolicy.REPORT_ONLY,
                                new Step.SetReadOnly(primary.key(), false, false, MAKE_WRITABLE_TIMEOUT)));
    }

    Plan restoreTarget() {
        List<Step> steps = new ArrayList<>();
        if (semiSyncRoles().isPresent() || needsSemiSyncSource()) {
            steps.add(new Step.SetSemiSync(target.key(), Side.SOURCE, false));
        }
        steps.add(new Step.StartReplication(target.key(), targetChannel.name(), Step.Threads.BOTH));
        if (roleHandover.semiSyncSettings().isPresent()) {
            steps.add(configureSemiSync(SemiSyncSettings.of(target.semiSync())));
        }
        return Plan.of(
                "Restore replication on " + target.key(),
                new ServerSteps(target.key(), FailurePolicy.REPORT_ONLY, steps));
    }

    Plan stopTargetReplication() {
        return bestEffortPlan(
                "Disconnect " + target.key() + " from " + primary.key(),
                target.key(),
                new Step.StopReplication(target.key(), targetChannel.name(), Step.Threads.BOTH));
    }

    /**
     * Copies the target's replication account to the old primary. The account must be read before the target's
     * replication is reset, which deletes it.
     */
    Plan copyReplicationAccount() {
        InstanceKey key = primary.key();
        return Plan.of(
                "Prepare " + key + " to replicate",
                ServerSteps.of(
                        key,
                        FailurePolicy.REPORT_ONLY,
                        new Step.StopReplication(key, targetChannel.name(), Step.Threads.BOTH),
                        new Step.CopyAccount(key, targetChannel.name(), target.key(), targetChannel.name())));
    }

    Plan saveAccount() {
        return bestEffortPlan(
                "Store the replication account on " + primary.key(),
                primary.key(),
                new Step.CopyAccount(
                        primary.key(),
                        targetChannel.name(),
                        target.key(),
                        targetChannel.name(),
                        /* copiesOptions= */ false));
    }

    /**
     * Resets the target's replication, which also deletes its stored replication account. A failure is only reported.
     */
    Plan resetTargetReplication() {
        return Plan.of(
                "Reset replication on " + target.key(),
                ServerSteps.of(
                        target.key(),
                        FailurePolicy.REPORT_ONLY,
                        new Step.ResetReplication(target.key(), targetChannel.name())));
    }

    Plan attachOldPrimary(Optional<BinlogCoordinates> startPosition, boolean startsReplication) {
        return targetChannel.usesGtid() || startPosition.isPresent()
                ? attachOldPrimaryAt(startPosition.<Position>map(Position.Fixed::new), startsReplication)
                : Plan.EMPTY;
    }

    Plan previewAttachOldPrimary(boolean startsReplication) {
        return attachOldPrimaryAt(Optional.of(new Position.EndOfLog(target.key())), startsReplication);
    }

    private Plan attachOldPrimaryAt(Optional<Position> startPosition, boolean startsReplication) {
        InstanceKey key = primary.key();
        String channel = targetChannel.name();
        List<Step> steps = new ArrayList<>();
        if (targetChannel.gtidMode() == Positioning.MARIADB_GTID) {
            steps.add(new BinlogStep.SetSlavePosFromBinlog(key));
        }
        steps.add(
                targetChannel.usesGtid()
                        ? Step.ChangeSource.byGtid(key, channel, target.key(), targetChannel.gtidMode())
                        : Step.ChangeSource.at(key, channel, target.key(), startPosition.orElseThrow()));
        steps.addAll(semiSyncRoles()
                .map(roles -> managedDemotionSteps(primary, roles.chosen().contains(key)))
                .orElseGet(() -> semiSyncDemotionSteps(primary, target)));
        if (startsReplication) {
            steps.add(new Step.StartReplication(key, channel, Step.Threads.BOTH));
            steps.add(
                    new Step.AwaitReplicating(key, channel, policy.operations().replicaTimeout()));
        }
        return withStoppableStarts(
                Plan.of(
                        "Place " + key + " below " + target.key(),
                        new ServerSteps(key, FailurePolicy.REPORT_ONLY, steps)),
                target);
    }

    /** If the target hangs, a MariaDB replica that is connecting to it would hold up the failover for a minute. */
    static Plan withStoppableStarts(Plan plan, Instance target) {
        return target.version().isMariaDb() ? plan.withShortNetTimeouts() : plan;
    }

    /**
     * Disables the source side of semi-sync on the old primary. Also enables the replica side if the old primary has a
     * semi-sync priority or the target was a semi-sync replica.
     */
    public static List<Step> semiSyncDemotionSteps(Instance primary, Instance target) {
        List<Step> steps = new ArrayList<>();
        if (primary.semiSync().sourceEnabled()) {
            steps.add(new Step.SetSemiSync(primary.key(), Side.SOURCE, false));
        }
        if (becomesSemiSyncReplica(primary, target)) {
            steps.add(new Step.SetSemiSync(primary.key(), Side.REPLICA, true));
        }
        return steps;
    }

    /** As {@link #semiSyncDemotionSteps}, if the durability policy chooses the acknowledging replicas. */
    public static List<Step> managedDemotionSteps(Instance primary, boolean acknowledges) {
        return List.of(
                new Step.SetSemiSync(primary.key(), Side.SOURCE, false),
                new Step.SetSemiSync(primary.key(), Side.REPLICA, acknowledges));
    }

    static boolean becomesSemiSyncReplica(Instance primary, Instance target) {
        boolean wantsSemiSync =
                primary.semiSync().priority() > 0 || target.semiSync().replicaEnabled();
        return wantsSemiSync
                && primary.semiSync().isAvailable()
                && !primary.semiSync().replicaEnabled();
    }

    private static Plan bestEffortPlan(String purpose, InstanceKey key, Step... steps) {
        return Plan.of(purpose, ServerSteps.of(key, FailurePolicy.REPORT_ONLY, steps));
    }

    private static Plan requiredPlan(String purpose, InstanceKey key, Step... steps) {
        return Plan.of(purpose, ServerSteps.of(key, FailurePolicy.ABORT, steps));
    }
}
