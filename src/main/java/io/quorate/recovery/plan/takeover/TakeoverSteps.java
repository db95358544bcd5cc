package io.quorate.recovery.plan.takeover;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.gtid.GtidSet;
import io.quorate.operations.plan.EventHandover;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Position;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.SetSemiSync.Side;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The steps of an exchange. Semi-synchronous replication is switched on at the target before it takes writes, and off at
 * the old primary after that: no commit is acknowledged in between that only one server has.
 */
public final class TakeoverSteps {

    private static final Duration OPEN_LIMIT = Duration.ofSeconds(5);

    private final Instance primary;
    private final Instance target;
    private final ReplicationChannel link;
    private final TakeoverPolicy policy;
    private final RoleCheck role;

    TakeoverSteps(Pair pair, TakeoverPolicy policy, RoleCheck role) {
        this.role = role;
        this.primary = pair.oldPrimary();
        this.target = pair.newPrimary();
        this.link = pair.link();
        this.policy = policy;
    }

    EventHandover events() {
        return role.events();
    }

    Duration window() {
        return policy.window();
    }

    Plan closing(Duration limit) {
        return vital(
                "Set " + primary.key() + " read-only",
                primary.key(),
                new Step.SetReadOnly(primary.key(), true, true, limit),
                new Step.ReadPositions(primary.key()));
    }

    Plan catchingUp(GtidSet all, Duration limit) {
        return vital(
                "Apply the remaining transactions on " + target.key(),
                target.key(),
                new Step.AwaitExecuted(target.key(), all, limit));
    }

    Plan catchingUp(BinlogCoordinates end, Duration limit) {
        return vital(
                "Apply the remaining transactions on " + target.key(),
                target.key(),
                new Step.StopReplication(target.key(), link.name(), Step.Threads.BOTH),
                new Step.RunUntil(target.key(), link.name(), new Position.At(end), limit),
                new Step.StopReplication(target.key(), link.name(), Step.Threads.BOTH));
    }

    /** As far as it can be told beforehand. */
    Plan waiting() {
        return link.usesGtid()
                ? vital(
                        "Apply the remaining transactions on " + target.key(),
                        primary.key(),
                        new Step.AwaitSource(primary.key(), target.key(), policy.window()))
                : vital(
                        "Apply the remaining transactions on " + target.key(),
                        target.key(),
                        new Step.StopReplication(target.key(), link.name(), Step.Threads.BOTH),
                        new Step.RunUntil(
                                target.key(), link.name(), new Position.EndOfLog(primary.key()), policy.window()),
                        new Step.StopReplication(target.key(), link.name(), Step.Threads.BOTH));
    }

    Plan opening() {
        List<Step> steps = new ArrayList<>();
        role.semiSyncSettings().map(this::configuring).ifPresent(steps::add);
        if (needsSource()) {
            steps.add(new Step.SetSemiSync(target.key(), Side.SOURCE, true));
        }
        steps.add(new Step.SetReadOnly(target.key(), false, false, OPEN_LIMIT));
        return Plan.of(
                Stage.of("Make " + target.key() + " writable", new Strand(target.key(), IfItFails.ABORT, steps)));
    }

    private Step configuring(SemiSyncSettings settings) {
        return new Step.Perform(target.key(), new ServerAction.ConfigureSemiSync(settings));
    }

    /** The target waits for acknowledgements if it is meant to, or if the primary does. */
    private boolean needsSource() {
        boolean isWanted =
                target.semiSync().priority() > 0 || primary.semiSync().sourceEnabled();
        return isWanted && target.semiSync().isAvailable() && !target.semiSync().sourceEnabled();
    }

    Plan reopening() {
        return primary.isReadOnly()
                ? Plan.NOTHING
                : Plan.of(Stage.of(
                        "Make " + primary.key() + " writable again",
                        Strand.of(
                                primary.key(),
                                IfItFails.NOTE,
                                new Step.SetReadOnly(primary.key(), false, false, OPEN_LIMIT))));
    }

    Plan restoring() {
        List<Step> steps = new ArrayList<>();
        if (needsSource()) {
            steps.add(new Step.SetSemiSync(target.key(), Side.SOURCE, false));
        }
        steps.add(new Step.StartReplication(target.key(), link.name(), Step.Threads.BOTH));
        if (role.semiSyncSettings().isPresent()) {
            steps.add(configuring(SemiSyncSettings.of(target.semiSync())));
        }
        return Plan.of(
                Stage.of("Restore replication on " + target.key(), new Strand(target.key(), IfItFails.NOTE, steps)));
    }

    Plan freeing() {
        return noted(
                "Disconnect " + target.key() + " from " + primary.key(),
                target.key(),
                new Step.StopReplication(target.key(), link.name(), Step.Threads.BOTH));
    }

    /** The old primary gets the target's account while the target still has it. */
    Plan lending() {
        InstanceKey key = primary.key();
        return Plan.of(Stage.of(
                "Prepare " + key + " to replicate",
                Strand.of(
                        key,
                        IfItFails.NOTE,
                        new Step.StopReplication(key, link.name(), Step.Threads.BOTH),
                        new Step.BorrowAccount(key, link.name(), target.key(), link.name()))));
    }

    /** Best effort; from here on the target knows no account for replication any more. */
    Plan forgetting() {
        return Plan.of(Stage.of(
                "Reset replication on " + target.key(),
                Strand.of(target.key(), IfItFails.NOTE, new Step.ResetReplication(target.key(), link.name()))));
    }

    Plan attaching(Optional<BinlogCoordinates> from, boolean isStarted) {
        return link.usesGtid() || from.isPresent()
                ? attachingAt(from.<Position>map(Position.At::new), isStarted)
                : Plan.NOTHING;
    }

    Plan attachingInWords(boolean isStarted) {
        return attachingAt(Optional.of(new Position.EndOfLog(target.key())), isStarted);
    }

    private Plan attachingAt(Optional<Position> from, boolean isStarted) {
        InstanceKey key = primary.key();
        String channel = link.name();
        List<Step> steps = new ArrayList<>();
        if (link.gtidMode() == Positioning.MARIADB_GTID) {
            steps.add(new Step.Perform(key, new ServerAction.ContinueFromOwnLog()));
        }
        steps.add(
                link.usesGtid()
                        ? Step.ChangeSource.byGtid(key, channel, target.key(), link.gtidMode())
                        : Step.ChangeSource.at(key, channel, target.key(), from.orElseThrow()));
        steps.addAll(demotingSemiSync(primary, target));
        if (isStarted) {
            steps.add(new Step.StartReplication(key, channel, Step.Threads.BOTH));
            steps.add(
                    new Step.AwaitReplicating(key, channel, policy.operations().patience()));
        }
        return Plan.of(Stage.of("Place " + key + " below " + target.key(), new Strand(key, IfItFails.NOTE, steps)));
    }

    /** The old primary stops waiting for acknowledgements and takes over the target's part in giving them. */
    static List<Step> demotingSemiSync(Instance primary, Instance target) {
        List<Step> steps = new ArrayList<>();
        if (primary.semiSync().sourceEnabled()) {
            steps.add(new Step.SetSemiSync(primary.key(), Side.SOURCE, false));
        }
        if (becomesAcknowledger(primary, target)) {
            steps.add(new Step.SetSemiSync(primary.key(), Side.REPLICA, true));
        }
        return steps;
    }

    static boolean becomesAcknowledger(Instance primary, Instance target) {
        boolean isWanted =
                primary.semiSync().priority() > 0 || target.semiSync().replicaEnabled();
        return isWanted
                && primary.semiSync().isAvailable()
                && !primary.semiSync().replicaEnabled();
    }

    private static Plan noted(String purpose, InstanceKey key, Step... steps) {
        return Plan.of(Stage.of(purpose, Strand.of(key, IfItFails.NOTE, steps)));
    }

    private static Plan vital(String purpose, InstanceKey key, Step... steps) {
        return Plan.of(Stage.of(purpose, Strand.of(key, IfItFails.ABORT, steps)));
    }
}
