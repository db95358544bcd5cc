package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.health.SemiSyncVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that a takeover can move everything that belongs to the primary role: the replication channel settings,
 * semi-sync and the scheduled events. The target is the replica that becomes the primary.
 */
final class PrimaryRoleHandover {

    private final Instance primary;
    private final Instance target;
    private final EventHandover events;
    private final long semiSyncReplicaCount;
    private final Optional<SemiSyncRoles> roles;
    private final List<Refusal> obstacles = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /**
     * Runs the checks.
     *
     * @param unmovedReplicas replicas that will not follow the target
     * @param roles empty unless the durability policy manages semi-sync
     */
    PrimaryRoleHandover(
            TakeoverPair pair,
            TakeoverRequest request,
            TakeoverProbe takeoverProbe,
            TakeoverPolicy policy,
            Set<InstanceKey> unmovedReplicas,
            Optional<SemiSyncRoles> roles) {
        this.roles = roles;
        this.primary = pair.oldPrimary();
        this.target = pair.newPrimary();
        this.events =
                new EventHandover(primary, target, policy.recovery().promotion().movesScheduledEvents());
        boolean willOldPrimaryAcknowledge = request.startsOldPrimary()
                && (primary.semiSync().replicaEnabled() || TakeoverSteps.becomesSemiSyncReplica(primary, target));
        this.semiSyncReplicaCount = (willOldPrimaryAcknowledge ? 1 : 0)
                + Stream.of(primary, target)
                        .flatMap(source -> takeoverProbe.topology().replicasOf(source.key()).stream())
                        .filter(replica ->
                                !replica.key().equals(target.key()) && !unmovedReplicas.contains(replica.key()))
                        .filter(Member::isLastCheckValid)
                        .flatMap(replica -> replica.instance().stream())
                        .filter(replica ->
                                replica.isReplicating() && replica.semiSync().replicaEnabled())
                        .count();
        checkChannel(takeoverProbe.channelPortability());
        roles.ifPresentOrElse(
                assigned -> checkDurability(assigned, pair, policy.recovery().durability()), this::checkSemiSync);
        events.mayMove()
                .objection()
                .ifPresentOrElse(
                        cause -> refuse(cause, "fix this problem, or turn moveScheduledEvents off for the cluster"),
                        () -> events.warning().ifPresent(notes::add));
    }

    List<Refusal> obstacles() {
        return obstacles;
    }

    List<String> notes() {
        return notes;
    }

    EventHandover scheduledEvents() {
        return events;
    }

    /** The semi-sync settings that the target inherits from the primary; empty if the target keeps its own settings. */
    Optional<SemiSyncSettings> semiSyncSettings() {
        return roles.isPresent()
                ? Optional.empty()
                : SemiSyncSettings.forNewPrimary(primary.semiSync(), target.semiSync(), semiSyncReplicaCount);
    }

    Optional<SemiSyncRoles> semiSyncRoles() {
        return roles;
    }

    private void refuse(String reason, String remedy) {
        obstacles.add(new Refusal(RefusalCode.WRONG_STATE, reason, remedy));
    }

    private void checkChannel(TakeoverProbe.ChannelPortability channel) {
        channel.problem()
                .ifPresent(cause -> refuse(
                        "the replication settings of " + target.key() + " cannot be copied to " + primary.key() + ": "
                                + cause,
                        "check the replication account and ReplicationCredentialsQuery"));
        if (!channel.files().isEmpty()) {
            notes.add(primary.key() + " needs these files on its host to replicate: " + channel.files());
        }
        if (!channel.hostOptions().isEmpty()) {
            notes.add("host-specific channel options of " + target.key() + " are not copied to " + primary.key() + ": "
                    + channel.hostOptions());
        }
    }

    /** A takeover must neither weaken the guarantee that is in force nor leave commits waiting. */
    private void checkDurability(SemiSyncRoles assigned, TakeoverPair pair, DurabilityPolicy durability) {
        if (!durability.isLossless()) {
            return;
        }
        int countInForce =
                Acknowledgers.of(pair.primary()).map(Acknowledgers::count).orElse(0);
        int needed = Math.max(assigned.count(), Math.min(countInForce, durability.countFor(target)));
        int available = assigned.chosen().size();
        if (needed > 0 && !target.semiSync().isAvailable()) {
            refuse(
                    "the cluster is " + durability.mode().word() + ", but " + target.key()
                            + " lacks a semi-sync plugin",
                    "wait until Quorate has loaded the plugins there, or name another target");
        } else if (available < needed) {
            refuse(
                    "the durability " + durability.mode().word() + " needs "
                            + Plurals.of(needed, "acknowledging replica") + ", and " + target.key() + " would have "
                            + available,
                    "name another target, add a replica, or let the takeover start the old primary");
        }
    }

    private void checkSemiSync() {
        SemiSync primarySemiSync = primary.semiSync();
        SemiSync targetSemiSync = target.semiSync();
        if (!primarySemiSync.sourceEnabled()) {
            return;
        }
        if (!targetSemiSync.isAvailable() && !targetSemiSync.sourceEnabled()) {
            refuse(
                    primary.key() + " uses semi-sync, but " + target.key() + " lacks a semi-sync plugin",
                    "install the source and replica plugins there, or name another target");
            return;
        }
        int requiredCount = Math.max(primarySemiSync.waitForReplicas(), targetSemiSync.waitForReplicas());
        if (semiSyncReplicaCount < requiredCount) {
            String message = "semi-sync needs " + Plurals.of(requiredCount, "acknowledging replica") + ", and "
                    + target.key() + " would have " + semiSyncReplicaCount;
            if (!SemiSyncVerdict.asPrimary(targetSemiSync.withSourceEnabled(), semiSyncReplicaCount)
                    .canCommit()) {
                refuse(
                        message + ": its commits would hang",
                        "run enable-semi-sync-replica on more replicas, or let the takeover start the old primary");
            } else {
                notes.add(message);
            }
        }
    }
}
