package io.quorate.recovery.plan.takeover;

import io.quorate.model.Amount;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.operations.plan.EventHandover;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the parts of the primary role that a takeover could not move: channel, semi-sync and scheduled events. */
final class RoleCheck {

    /** MySQL's default semi-sync timeout. A longer wait for an acknowledgement is an outage. */
    private static final Duration TOLERATED_STALL = Duration.ofSeconds(10);

    private final Instance primary;
    private final Instance target;
    private final EventHandover events;
    private final long acknowledgers;
    private final List<Refusal> obstacles = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** @param leftBehind replicas that will not follow the target */
    RoleCheck(Pair pair, TakeoverRequest request, Look look, TakeoverPolicy policy, Set<InstanceKey> leftBehind) {
        this.primary = pair.oldPrimary();
        this.target = pair.newPrimary();
        this.events =
                new EventHandover(primary, target, policy.recovery().promotion().movesEvents());
        boolean oldAcknowledges = request.startsOldPrimary()
                && (primary.semiSync().replicaEnabled() || TakeoverSteps.becomesAcknowledger(primary, target));
        this.acknowledgers = (oldAcknowledges ? 1 : 0)
                + Stream.of(primary, target)
                        .flatMap(source -> look.topology().replicasOf(source.key()).stream())
                        .filter(replica -> !replica.key().equals(target.key()) && !leftBehind.contains(replica.key()))
                        .filter(Member::isLastCheckValid)
                        .flatMap(replica -> replica.instance().stream())
                        .filter(replica ->
                                replica.isReplicating() && replica.semiSync().replicaEnabled())
                        .count();
        checkChannel(look.channel());
        checkSemiSync();
        events.obstacle()
                .ifPresentOrElse(
                        why -> refuse(why, "fix that, or turn moveScheduledEvents off for the cluster"),
                        () -> events.warning().ifPresent(notes::add));
    }

    List<Refusal> obstacles() {
        return obstacles;
    }

    List<String> notes() {
        return notes;
    }

    EventHandover events() {
        return events;
    }

    /** Empty if the target's settings stay. */
    Optional<SemiSyncSettings> semiSyncSettings() {
        return SemiSyncSettings.inherited(primary.semiSync(), target.semiSync(), acknowledgers);
    }

    private void refuse(String reason, String remedy) {
        obstacles.add(new Refusal(RefusalCode.WRONG_STATE, reason, remedy));
    }

    private void checkChannel(Look.Channel channel) {
        channel.problem()
                .ifPresent(why -> refuse(
                        "the replication settings of " + target.key() + " cannot be copied to " + primary.key() + ": "
                                + why,
                        "check the replication account and ReplicationCredentialsQuery"));
        if (!channel.files().isEmpty()) {
            notes.add(primary.key() + " needs these files on its host to replicate: " + channel.files());
        }
        if (!channel.hostOptions().isEmpty()) {
            notes.add("host-specific channel options of " + target.key() + " are not copied to " + primary.key() + ": "
                    + channel.hostOptions());
        }
    }

    private void checkSemiSync() {
        SemiSync old = primary.semiSync();
        SemiSync next = target.semiSync();
        if (!old.sourceEnabled()) {
            return;
        }
        if (!next.isAvailable() && !next.sourceEnabled()) {
            refuse(
                    primary.key() + " uses semi-sync, but " + target.key() + " lacks a semi-sync plugin",
                    "install the source and replica plugins there, or name another target");
            return;
        }
        int needed = Math.max(old.waitForReplicas(), next.waitForReplicas());
        if (acknowledgers < needed) {
            String what = "semi-sync needs " + Amount.of(needed, "acknowledging replica") + ", and " + target.key()
                    + " would have " + acknowledgers;
            if (acknowledgers < next.waitForReplicas()
                    && next.waitsAlone()
                    && next.sourceTimeout().compareTo(TOLERATED_STALL) > 0) {
                refuse(
                        what + ": its commits would hang",
                        "run enable-semi-sync-replica on more replicas, or let the takeover start the old primary");
            } else {
                notes.add(what);
            }
        }
    }
}
